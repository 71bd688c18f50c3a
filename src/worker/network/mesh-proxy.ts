import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { messageOf } from "../../base/errors.ts";
import type { Log } from "../../system/log.ts";
import { relay } from "./relay.ts";

/** Limit per port. Further connections are dropped. */
const MAX_CONNECTIONS = 4_096;

/**
 * Relays the IPv6 TCP connections that the mesh's rules leave alone to the same port on 127.0.0.1,
 * because the kernel cannot translate between the families. They close when the daemon exits.
 */
export class MeshProxy {
  readonly #log: Log;
  readonly #servers = new Map<number, Server>();
  readonly #sockets = new Set<Socket>();

  constructor(log: Log) {
    this.#log = log.child("mesh");
  }

  /** Listens on exactly these ports. Established connections stay open. */
  async serve(ports: readonly number[]): Promise<void> {
    const wanted = new Set(ports);
    for (const [port, server] of this.#servers) {
      if (wanted.has(port)) continue;
      this.#servers.delete(port);
      server.close();
    }
    for (const port of wanted) {
      if (this.#servers.has(port)) continue;
      try {
        this.#servers.set(port, await this.#listen(port));
      } catch (error) {
        // The port is in use, or the host has no IPv6.
        this.#log.debug("cannot listen on a published port over IPv6", {
          port,
          reason: messageOf(error),
        });
      }
    }
  }

  async close(): Promise<void> {
    await this.serve([]);
    for (const socket of this.#sockets) socket.destroy();
  }

  async #listen(port: number): Promise<Server> {
    const server = createServer({ allowHalfOpen: true, noDelay: true }, (socket) =>
      this.#relay(socket, port),
    );
    server.maxConnections = MAX_CONNECTIONS;
    server.listen({ host: "::", port, ipv6Only: true });
    await once(server, "listening");
    server.on("error", (error) =>
      this.#log.warn("IPv6 mesh listener failed", { reason: error.message }),
    );
    return server;
  }

  #relay(caller: Socket, port: number): void {
    const task = connect({ host: "127.0.0.1", port, allowHalfOpen: true, noDelay: true });
    relay(caller, task, this.#sockets);
  }
}
