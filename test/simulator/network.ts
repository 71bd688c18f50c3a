import { OperationalError } from "../../src/base/errors.ts";
import { NodeRole } from "../../src/model/generated/types.ts";
import type { CertificateInfo } from "../../src/system/certificates.ts";
import type { Channel, Dialer, Identity, Route } from "../../src/system/rpc.ts";
import type { AuthorizationRule } from "../../src/rpc/authorize.ts";
import type { RpcTransport } from "../../src/rpc/rpc-transport.ts";
import type { NodeCredentials } from "../../src/rpc/credentials.ts";
import { credentialsFor, inspectText } from "./certificates.ts";
import { SimChannel } from "./channel.ts";
import { Endpoint } from "./connection.ts";
import { CALM_LINKS, Links, type LinkOptions } from "./links.ts";
import type { SimProcess } from "./process.ts";
import { ServedConnection, type ServingOptions } from "./server.ts";
import type { Simulation } from "./simulation.ts";

export interface ServerOptions extends AuthorizationRule {
  readonly routes: readonly Route[];
  /** Called for every handshake, so that new connections use a renewed certificate. */
  readonly credentials: () => NodeCredentials;
}

/** Server options for tests without a CA. Credentials are derived from `identity`. */
export interface IdentifiedServerOptions {
  readonly routes: readonly Route[];
  readonly identity: () => Identity | undefined;
}

interface Server extends ServingOptions {
  readonly credentials: () => NodeCredentials;
  readonly process: SimProcess;
  readonly connections: Set<ServedConnection>;
}

export interface NetworkOptions {
  readonly links?: LinkOptions;
  /** Time until a server closes the connection to an unreachable client. */
  readonly serverKeepaliveMs?: number;
  /** Time until a client closes the connection to an unreachable server. */
  readonly clientKeepaliveMs?: number;
  readonly connectTimeoutMs?: number;
}

// TCP's keepalive as Node.js sets it: 10 s of silence, then ten probes a second apart.
const SERVER_KEEPALIVE_MS = 20_000;
// HTTP/2 pings, as in src/rpc/dialer.ts: TCP's keepalive does not run while bytes are unacknowledged.
const CLIENT_KEEPALIVE_MS = 320_000;
// As in src/rpc/client/connecting.ts.
const CONNECT_TIMEOUT_MS = 3_000;

const EPHEMERAL_PORT = 40_000;

/**
 * The network of a simulation. In `host:port`, `host` is the host of a SimProcess. Messages go
 * through their real codecs.
 */
export class SimNetwork {
  readonly sim: Simulation;
  readonly links: Links;
  readonly #serverKeepaliveMs: number;
  readonly #clientKeepaliveMs: number;
  readonly #connectTimeoutMs: number;
  readonly #servers = new Map<string, Server>();
  readonly #endpoints = new Set<Endpoint>();
  /** Endpoints without connectivity, each with the function that cancels its keepalive timer. */
  readonly #keepaliveTimers = new Map<Endpoint, () => void>();
  readonly #watched = new WeakSet<SimProcess>();
  /** Verified client certificates, kept for rechecking after a root change. */
  readonly #clientCertificates = new WeakMap<ServedConnection, string>();
  #nextPort = EPHEMERAL_PORT;

  constructor(
    sim: Simulation,
    {
      links = CALM_LINKS,
      serverKeepaliveMs = SERVER_KEEPALIVE_MS,
      clientKeepaliveMs = CLIENT_KEEPALIVE_MS,
      connectTimeoutMs = CONNECT_TIMEOUT_MS,
    }: NetworkOptions = {},
  ) {
    this.sim = sim;
    this.#serverKeepaliveMs = serverKeepaliveMs;
    this.#clientKeepaliveMs = clientKeepaliveMs;
    this.#connectTimeoutMs = connectTimeoutMs;
    this.links = new Links(sim, links);
    this.links.onChange(() => this.#onLinksChanged());
  }

  /** Serves `routes` at `address` until the returned function is called or the process dies. */
  listen(
    process: SimProcess,
    address: string,
    options: ServerOptions | IdentifiedServerOptions,
  ): () => void {
    const { routes, ...rest } = withDefaults(options);
    const byPath = new Map(routes.map((route) => [route.method.path, route]));
    return this.#serve(process, address, { ...rest, routeOf: (path) => byPath.get(path) });
  }

  /** Returns the simulated `RpcTransport` of `process`. */
  carrier(process: SimProcess): RpcTransport {
    return {
      listen: async (address, options) => {
        const byPath = new Map<string, Route>();
        const addRoutes = (routes: readonly Route[]): void => {
          for (const route of routes) {
            if (!byPath.has(route.method.path)) byPath.set(route.method.path, route);
          }
        };
        addRoutes(options.routes);
        let { credentials } = options;
        const stop = this.#serve(process, address, {
          ...options,
          credentials: () => credentials,
          routeOf: (path) => byPath.get(path),
        });
        const setCredentials = (renewed: NodeCredentials): void => {
          const { root } = credentials;
          credentials = renewed;
          if (renewed.root !== root) this.#closeUntrusted(process, address, renewed.root);
        };
        const recheckCalls = (): void => {
          for (const connection of [...(this.#servers.get(address)?.connections ?? [])]) {
            connection.recheck();
          }
        };
        return { addRoutes, setCredentials, recheckCalls, close: async () => stop() };
      },
      dialer: (credentials) => this.dialer(process, credentials),
    };
  }

  /**
   * Closes connections whose client certificate the new root does not verify, like the real server.
   */
  #closeUntrusted(process: SimProcess, address: string, root: string): void {
    for (const connection of [...(this.#servers.get(address)?.connections ?? [])]) {
      const presented = this.#clientCertificates.get(connection);
      if (presented === undefined || verifyCertificate(process, presented, root)) continue;
      connection.stop();
    }
  }

  /** Returns a dialer for `process` that calls `credentials` for each new connection. */
  dialer(process: SimProcess, credentials: () => NodeCredentials | Identity | undefined): Dialer {
    this.#watch(process);
    return {
      certified: (address) => this.#channel(process, address, () => credentialsOf(credentials())),
      anonymous: (address, root) => this.#channel(process, address, () => ({ root })),
    };
  }

  /** Resets all connections of `host`, or only those to `other`. */
  reset(host: string, other?: string): void {
    this.sim.note(`reset connections of ${host} ${other ?? ""}`);
    for (const endpoint of [...this.#endpoints]) {
      const peerHost = endpoint.peer?.process.host;
      if (endpoint.process.host !== host || (other !== undefined && peerHost !== other)) continue;
      const { process } = endpoint;
      const error = new OperationalError("unavailable", "The connection was reset");
      process.post(() => endpoint.close(error));
    }
  }

  #serve(
    process: SimProcess,
    address: string,
    options: Omit<Server, "process" | "connections">,
  ): () => void {
    if (this.#servers.get(address)?.process.isAlive === true) {
      throw new OperationalError("unavailable", `Address already in use: ${address}`);
    }
    this.#watch(process);
    const server: Server = { ...options, process, connections: new Set() };
    this.#servers.set(address, server);
    return () => {
      if (this.#servers.get(address) === server) this.#servers.delete(address);
      for (const connection of [...server.connections]) connection.stop();
      server.connections.clear();
    };
  }

  #channel(process: SimProcess, address: string, handshake: () => Handshake): Channel {
    return new SimChannel(process.clock, () => this.#connect(process, address, handshake()));
  }

  /** Simulates the TCP and TLS handshakes as one round trip and returns the client's endpoint. */
  #connect(process: SimProcess, address: string, handshake: Handshake): Promise<Endpoint> {
    const host = hostOf(address);
    return new Promise((resolve, reject) => {
      let settled = false;
      const settle = (outcome: () => void): void => {
        process.post(() => {
          if (settled) return;
          settled = true;
          cancelTimeout();
          outcome();
        });
      };
      const refuse = (problem: string): void => settle(() => reject(unavailable(address, problem)));
      const cancelTimeout = this.sim.schedule(this.#connectTimeoutMs, () => refuse("no answer"));
      this.#sendPacket(process.host, host, () => {
        const server = this.#servers.get(address);
        if (server?.process.isAlive !== true) {
          this.#sendPacket(host, process.host, () => refuse("connection refused"));
          return;
        }
        server.process.post(() =>
          this.#sendPacket(host, process.host, () =>
            settle(() => resolve(this.#establish(process, address, handshake))),
          ),
        );
      });
    });
  }

  async #establish(
    process: SimProcess,
    address: string,
    { root, certificate }: Handshake,
  ): Promise<Endpoint> {
    const server = this.#servers.get(address);
    if (server?.process.isAlive !== true) throw unavailable(address, "connection reset");
    const presented = server.credentials();
    // Without a root, the server's certificate is not verified.
    if (root !== undefined) {
      const manager = verifyCertificate(process, presented.certificate, root);
      if (manager?.role !== NodeRole.MANAGER) {
        throw unavailable(address, "the server's certificate is not that of a manager");
      }
    }
    // A client with an invalid certificate is treated as anonymous.
    const client =
      certificate === undefined
        ? undefined
        : verifyCertificate(server.process, certificate, presented.root);
    const clientAddress = `${process.host}:${this.#nextPort++}`;
    const clientEnd = new Endpoint(process, this.links, {
      address,
      peerIdentity: undefined,
      keepaliveMs: this.#clientKeepaliveMs,
    });
    const serverEnd = new Endpoint(server.process, this.links, {
      address: clientAddress,
      peerIdentity: client,
      keepaliveMs: this.#serverKeepaliveMs,
    });
    Endpoint.connect(clientEnd, serverEnd);
    const served = new ServedConnection(serverEnd, server);
    server.connections.add(served);
    if (client && certificate !== undefined) this.#clientCertificates.set(served, certificate);
    serverEnd.onEnd = () => server.connections.delete(served);
    this.#prune();
    this.#endpoints.add(clientEnd).add(serverEnd);
    return clientEnd;
  }

  #sendPacket(from: string, to: string, arrive: () => void): void {
    this.sim.schedule(this.links.latencyMs(from, to), () => {
      if (this.links.passes(from, to)) arrive();
    });
  }

  /** Drops closed endpoints that have nothing left to retransmit. */
  #prune(): void {
    for (const endpoint of this.#endpoints) {
      if (endpoint.isOpen || endpoint.lostPackets > 0) continue;
      this.#endpoints.delete(endpoint);
      this.#keepaliveTimers.delete(endpoint);
    }
  }

  #watch(process: SimProcess): void {
    if (this.#watched.has(process)) return;
    this.#watched.add(process);
    process.onState((state) => {
      if (state === "dead") {
        for (const endpoint of this.#endpoints) {
          if (endpoint.process === process) endpoint.abandon();
        }
      }
      this.#watchHealth();
    });
  }

  #onLinksChanged(): void {
    for (const endpoint of this.#endpoints) endpoint.retransmit();
    this.#prune();
    this.#watchHealth();
  }

  /**
   * Starts the keepalive timer of endpoints without connectivity, and cancels it for the others.
   */
  #watchHealth(): void {
    for (const endpoint of this.#endpoints) {
      if (!endpoint.isOpen) continue;
      const cancel = this.#keepaliveTimers.get(endpoint);
      if (endpoint.isHealthy) {
        cancel?.();
        this.#keepaliveTimers.delete(endpoint);
      } else if (cancel === undefined) {
        const onTimeout = (): void => {
          this.#keepaliveTimers.delete(endpoint);
          endpoint.process.post(() =>
            endpoint.close(new OperationalError("unavailable", "Keepalive timed out")),
          );
        };
        this.#keepaliveTimers.set(endpoint, this.sim.schedule(endpoint.keepaliveMs, onTimeout));
      }
    }
  }
}

/** The client's trusted root and certificate, both optional. */
interface Handshake {
  readonly root: string | undefined;
  readonly certificate?: string;
}

const NO_CREDENTIALS: NodeCredentials = { root: "", certificate: "", key: "" };

function credentialsOf(presented: NodeCredentials | Identity | undefined): NodeCredentials {
  if (presented === undefined) return NO_CREDENTIALS;
  return "certificate" in presented ? presented : credentialsFor(presented);
}

function withDefaults(options: ServerOptions | IdentifiedServerOptions): ServerOptions {
  if ("credentials" in options) return options;
  return {
    routes: options.routes,
    credentials: () => credentialsOf(options.identity()),
    organization: options.identity()?.organization ?? "",
    isRemoved: () => false,
    isDemoted: () => false,
  };
}

/**
 * Verifies a certificate against `root` and the process's clock. Returns undefined if it is
 * invalid.
 */
function verifyCertificate(
  process: SimProcess,
  certificate: string,
  root: string,
): CertificateInfo | undefined {
  try {
    return inspectText(process.clock.wallMs(), certificate, root);
  } catch {
    return undefined; // TLS does not report the reason to the peer.
  }
}

function unavailable(address: string, problem: string): OperationalError {
  return new OperationalError("unavailable", `${address}: ${problem}`);
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}
