import type { RequestListener } from "node:http";
import { createServer, type Server, type ServerOptions } from "node:https";
import type { Socket } from "node:net";
import { messageOf } from "../../base/errors.ts";
import type { Log } from "../../system/log.ts";
import { RepeatedWarning } from "../../system/repeated-warning.ts";
import { SERVER_TLS } from "../http/tls.ts";
import type { TokenAccess } from "./token-access.ts";

/** Clients without a token can connect, and must not use up file descriptors or memory. */
const MAX_CONNECTIONS = 1024;
const MAX_HEADER_BYTES = 64 * 1024;

/** Creates an HTTPS server whose certificate comes from the cluster's API CA. */
export function createTokenServer(
  tokens: TokenAccess,
  options: ServerOptions,
  listener: RequestListener,
  log: Log,
): Server {
  const server = createServer(
    { ...options, ...SERVER_TLS, maxHeaderSize: MAX_HEADER_BYTES },
    listener,
  );
  server.maxConnections = MAX_CONNECTIONS;
  const warning = new RepeatedWarning(log, "a token listener has no certificate");
  let current: object | undefined;
  // The CA can appear or change at any time, so each handshake waits for the current certificate.
  // `SNICallback` cannot do that: clients that connect to an IP address send no name.
  const handshakes = server.listeners("connection") as ((socket: Socket) => void)[];
  const accept = async (socket: Socket): Promise<void> => {
    const pair = await tokens.keyPair();
    if (pair !== current) server.setSecureContext({ ...SERVER_TLS, ...pair });
    current = pair;
    warning.succeeded();
    if (!socket.destroyed) for (const start of handshakes) start.call(server, socket);
  };
  return server.removeAllListeners("connection").on("connection", (socket: Socket) => {
    socket.on("error", () => undefined); // "close" follows.
    accept(socket).catch((error: unknown) => {
      warning.failed(messageOf(error));
      socket.destroy();
    });
  });
}
