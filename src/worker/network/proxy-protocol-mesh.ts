import { once } from "node:events";
import { connect, createServer, type Server, type Socket } from "node:net";
import { messageOf } from "../../base/errors.ts";
import { listenAddresses } from "../../model/labels/schema/host-subnets.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import type { ProxiedPort } from "../overlay/balancers.ts";
import { proxyHeader } from "../overlay/proxy-header.ts";
import { BackendPicker } from "./backend-picker.ts";
import { relay } from "./relay.ts";
import { ownAddresses } from "../engine/create/host-ports.ts";

/** Limit per port and address family. Further connections are dropped. */
const MAX_CONNECTIONS = 4_096;
const CONNECT_MS = 3_000;
/** The client's connection is reset after this many backends have failed. */
const MAX_TRIES = 3;
const ALL_HOSTS = ["0.0.0.0", "::"];

interface Route {
  readonly port: ProxiedPort;
  readonly picker: BackendPicker;
}

/** Both maps are keyed by host address, because services can share a port. */
interface PortListener {
  routes: ReadonlyMap<string, Route>;
  readonly servers: Map<string, Server>;
}

/**
 * TCP proxy for published ports that use the PROXY protocol. Forwards each connection to a task,
 * preceded by a header with the client's address. Restricted ports use it without a header for the
 * IPv6 connections that no rule translates. Connections survive service changes, but close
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
    const own = ports.some(({ addresses }) => addresses) ? ownAddresses() : [];
    const wanted = new Map<number, Map<string, Route>>();
    for (const port of ports) {
      const hosts = port.addresses ? listenAddresses(port.addresses, own) : ALL_HOSTS;
      const before = this.#listeners.get(port.published)?.routes.get(hosts[0] ?? "");
      const picker = before?.picker ?? new BackendPicker(this.#clock);
      const routes = wanted.get(port.published) ?? new Map<string, Route>();
      for (const host of hosts) routes.set(host, { port, picker });
      wanted.set(port.published, routes);
    }
    for (const [published, routes] of wanted) {
      const failure = await this.#listen(published, routes);
      if (failure !== undefined)
        failures.push(`published port ${published} is not served: ${failure}`);
    }
    return failures;
  }

  /** Stops listening on all other ports. Established connections stay open. */
  closeOthers(ports: readonly ProxiedPort[]): void {
    const wanted = new Set(ports.map(({ published }) => published));
    for (const [published, { servers }] of this.#listeners) {
      if (wanted.has(published)) continue;
      this.#listeners.delete(published);
      for (const server of servers.values()) server.close();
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

  /** Listens on exactly these addresses. Returns the first failure. */
  async #listen(published: number, routes: PortListener["routes"]): Promise<string | undefined> {
    const hosts = [...routes.keys()];
    const listener = this.#listeners.get(published) ?? {
      routes,
      servers: new Map<string, Server>(),
    };
    listener.routes = routes;
    this.#listeners.set(published, listener);
    for (const [host, server] of listener.servers) {
      if (hosts.includes(host)) continue;
      listener.servers.delete(host);
      server.close();
    }
    let failure: string | undefined;
    for (const host of hosts.filter((each) => !listener.servers.has(each))) {
      try {
        const address = { host, port: published, ipv6Only: host === "::" };
        listener.servers.set(host, await this.#server(listener, address));
      } catch (error) {
        const reason = messageOf(error);
        if (host === "0.0.0.0") return reason;
        // The host may have no IPv6.
        if (host !== "::") failure ??= reason;
        else
          this.#log.debug("cannot listen on a published port over IPv6", {
            port: published,
            reason,
          });
      }
    }
    return failure;
  }

  async #server(
    listener: PortListener,
    address: { readonly host: string; readonly port: number; readonly ipv6Only?: boolean },
  ): Promise<Server> {
    const server = createServer({ allowHalfOpen: true, noDelay: true, pauseOnConnect: true });
    server.maxConnections = MAX_CONNECTIONS;
    server.on("connection", (caller) => {
      this.#accept(caller, () => listener.routes.get(address.host)).catch((error: unknown) => {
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

  async #accept(caller: Socket, route: () => Route | undefined): Promise<void> {
    this.#sockets.add(caller);
    caller.once("close", () => this.#sockets.delete(caller));
    caller.once("error", () => caller.destroy());
    const { remoteAddress, remotePort, localAddress, localPort } = caller;
    const version = route()?.port.version ?? 0;
    const task = remoteAddress && (await this.#connectToBackend(remoteAddress, route));
    if (!task || caller.destroyed || !remotePort || !localAddress || !localPort) {
      if (task) task.destroy();
      caller.resetAndDestroy();
      return;
    }
    const client = { address: withoutZone(remoteAddress), port: remotePort };
    const server = { address: withoutZone(localAddress), port: localPort };
    if (version !== 0) task.write(proxyHeader({ version, client, server }));
    relay(caller, task, this.#sockets);
  }

  /** Returns undefined if no backend accepts the connection. */
  async #connectToBackend(
    client: string,
    route: () => Route | undefined,
  ): Promise<Socket | undefined> {
    const tried = new Set<string>();
    while (tried.size < MAX_TRIES) {
      const { port, picker } = route() ?? {};
      if (!port || !picker) break;
      const { backends, affinitySeconds, target } = port;
      const candidates = backends.filter((each) => !tried.has(each));
      const backend = picker.pick(client, candidates, affinitySeconds);
      if (backend === undefined) return undefined;
      tried.add(backend);
      const socket = await tryConnect(backend, target, this.#clock, this.#sockets);
      if (socket) {
        this.#backends.set(socket, backend);
        return socket;
      }
      picker.forget(client);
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
