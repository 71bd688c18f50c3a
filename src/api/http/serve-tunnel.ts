import type { IncomingMessage } from "node:http";
import type { Server } from "node:net";
import type { Duplex } from "node:stream";
import { TUNNEL_PROTOCOL, Tunnel } from "../../rpc/engine-api/tunnel.ts";

const tunnelled = new WeakSet<Duplex>();

/** Only for a Unix socket: on other listeners, the caller's identity belongs to the connection. */
export function asksForTunnel(address: string, request: IncomingMessage): boolean {
  const { method, url, headers, socket } = request;
  return (
    headers.upgrade === TUNNEL_PROTOCOL &&
    `${method} ${url}` === "GET /_ping" &&
    address.startsWith("unix:") &&
    !tunnelled.has(socket)
  );
}

/** Hands each of the tunnel's connections to `server`, which admits their requests like any other. */
export function serveTunnel(server: Server, socket: Duplex, head: Buffer): Tunnel {
  socket.write(
    `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: ${TUNNEL_PROTOCOL}\r\n\r\n`,
  );
  if (head.length > 0) socket.unshift(head);
  return new Tunnel(socket, (connection) => {
    tunnelled.add(connection);
    server.emit("connection", connection);
  });
}
