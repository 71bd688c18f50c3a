import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { messageOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import type { ProxiedPort } from "../overlay/balancers.ts";
import { proxyHeader } from "../overlay/proxy-header.ts";
import { BackendPicker } from "./backend-picker.ts";
import { relay } from "./relay.ts";

/** Limit per port and address family. Further connections are dropped. */
const MAX_CONNECTIONS = 4_096;
const CONNECT_MS = 3_000;
/** The client's connection is reset after this many backends have failed. */
const MAX_TRIES = 3;

interface PortListener {
  port: ProxiedPort;
  readonly picker: BackendPicker;
  readonly servers: Server[];
}

/**
 * TCP proxy for published ports that use the PROXY protocol. Forwards each connection to a task,
 * preceded by a header with the client's address. Connections survive service changes, but close
 * when the daemon exits.
 */
export class ProxyProtocolMesh {
  readonly #log: Log;
  readonly #clock: Clock;
  readonly #listeners = new Map<number, PortListener>();
  readonly #sockets = new Set<Socket>();
  /** Address of each socket that is connected to a backend. */
  readonly #backends = new WeakMap<Socket, string>();

  constructor({ clock, log }: { readonly clock: Clock; readonly log: Log }) {
    this.#clock = clock;
    this.#log = log.child("mesh");
  }

  /**
   * Opens these ports or updates their backends, leaving other ports unchanged. Returns a message
   * for each failure.
   */
  async open(ports: readonly ProxiedPort[]): Promise<readonly string[]> {
    const failures: string[] = [];
    for (const port of ports) {
      const listener = this.#listeners.get(port.published);
      if (listener) {
        listener.port = port;
        continue;
      }
      try {
        await this.#listen(port);
      } catch (error) {
        failures.push(`published port ${port.published} is not served: ${messageOf(error)}`);
      }
    }
    return failures;
  }

  /** Stops listening on all other ports. Established connections stay open. */
  closeOthers(ports: readonly ProxiedPort[]): void {
    const wanted = new Set(ports.map(({ published }) => published));
    for (const [published, { servers }] of this.#listeners) {
      if (wanted.has(published)) continue;
      this.#listeners.delete(published);
      for (const server of servers) server.close();
    }
  }

  /** Resets the connections to these backends, and with them their clients. */
  reset(backends: readonly string[]): void {
    const dead = new Set(backends);
    for (const socket of this.#sockets) {
      if (dead.has(this.#backends.get(socket) ?? "")) socket.destroy(new Error("The task is dead"));
    }
  }

  close(): void {
    this.closeOthers([]);
    for (const socket of this.#sockets) socket.destroy();
  }

  async #listen(port: ProxiedPort): Promise<void> {
    const listener: PortListener = { port, picker: new BackendPicker(this.#clock), servers: [] };
    const { published } = port;
    listener.servers.push(await this.#server(listener, { host: "0.0.0.0", port: published }));
    this.#listeners.set(published, listener);
    try {
      const ipv6 = { host: "::", port: published, ipv6Only: true };
      listener.servers.push(await this.#server(listener, ipv6));
    } catch (error) {
      this.#log.debug("cannot listen on a published port over IPv6", {
        count: published,
        reason: messageOf(error),
      });
    }
  }

  async #server(
    listener: PortListener,
    address: { readonly host: string; readonly port: number; readonly ipv6Only?: boolean },
  ): Promise<Server> {
    const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true });
    server.maxConnections = MAX_CONNECTIONS;
    server.on("connection", (caller) => {
      this.#accept(caller, listener).catch((error: unknown) => {
        this.#log.warn("PROXY protocol connection failed", { error });
        caller.destroy();
      });
    });
    server.listen(address);
    await once(server, "listening");
    server.on("error", (error) =>
      this.#log.warn("PROXY protocol listener failed", { reason: error.message }),
    );
    return server;
  }

  async #accept(caller: Socket, listener: PortListener): Promise<void> {
    this.#sockets.add(caller);
    caller.once("close", () => this.#sockets.delete(caller));
    caller.once("error", () => caller.destroy());
    const { remoteAddress, remotePort, localAddress, localPort } = caller;
    const task = remoteAddress && (await this.#connectToBackend(remoteAddress, listener));
    if (!task || caller.destroyed || !remotePort || !localAddress || !localPort) {
      if (task) task.destroy();
      caller.resetAndDestroy();
      return;
    }
    const client = { address: withoutZone(remoteAddress), port: remotePort };
    const server = { address: withoutZone(localAddress), port: localPort };
    task.write(proxyHeader({ version: listener.port.version, client, server }));
    relay(caller, task, this.#sockets);
  }

  /** Returns undefined if no backend accepts the connection. */
  async #connectToBackend(client: string, listener: PortListener): Promise<Socket | undefined> {
    const tried = new Set<string>();
    while (tried.size < MAX_TRIES) {
      const { backends, affinitySeconds, target } = listener.port;
      const candidates = backends.filter((each) => !tried.has(each));
      const backend = listener.picker.pick(client, candidates, affinitySeconds);
      if (backend === undefined) return undefined;
      tried.add(backend);
      const socket = await tryConnect(backend, target, this.#clock, this.#sockets);
      if (socket) {
        this.#backends.set(socket, backend);
        return socket;
      }
      listener.picker.forget(client);
    }
    return undefined;
  }
}

/** Returns undefined on failure or timeout. */
function tryConnect(
  host: string,
  port: number,
  clock: Clock,
  open: Set<Socket>,
): Promise<Socket | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
    open.add(socket);
    const cancel = clock.after(CONNECT_MS, () => void socket.destroy());
    // "close" follows every error.
    socket.on("error", () => undefined);
    socket.once("close", () => {
      cancel();
      open.delete(socket);
      resolve(undefined);
    });
    socket.once("connect", () => {
      cancel();
      resolve(socket);
    });
  });
}

/** Link-local addresses have a `%interface` suffix. */
function withoutZone(address: string): string {
  return address.split("%", 1)[0] ?? address;
}
