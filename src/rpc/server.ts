import { constants } from "node:crypto";
import type { AddressInfo, Socket } from "node:net";
import type { Duplex } from "node:stream";
import {
  createServer,
  type SecureContextOptions,
  type Server as TlsServer,
  type TLSSocket,
} from "node:tls";
import grpc from "@grpc/grpc-js";
import { OperationalError, errnoOf, messageOf } from "../base/errors.ts";
import { parseHostPort, type HostPort } from "../base/notation/host-port.ts";
import type { Clock } from "../system/clock.ts";
import type { Log } from "../system/log.ts";
import type { Route } from "../system/rpc.ts";
import type { AuthorizationRule } from "./authorize.ts";
import type { NodeCredentials } from "./credentials.ts";
import { ignoreEndedStreams } from "./server/intercept-streams.ts";
import { addMultiplexing } from "./multiplex/multiplex-server.ts";
import { Peers } from "./server/peers.ts";
import { addRoute, type ServeDeps } from "./server/serve.ts";
import { AnonymousLimit } from "./server/anonymous-limit.ts";
import { OpenCalls, callLimitsOf } from "./server/open-calls.ts";
import { widenWindows } from "./server/widen-windows.ts";

export interface RpcServerOptions extends AuthorizationRule {
  readonly credentials: NodeCredentials;
  readonly routes: readonly Route[];
  readonly log: Log;
  readonly clock: Clock;
}

/** Requests larger than this are refused. Source: swarmkit, gRPC's default. */
const MAX_REQUEST_BYTES = 4 * 1024 * 1024;
/** Anonymous peers only request certificates, so they get tight limits. */
const MAX_ANONYMOUS_REQUEST_BYTES = 256 * 1024;
const MAX_ANONYMOUS_CALLS = 16;
const MAX_ANONYMOUS_IDLE_MS = 60_000;
/** Peers that take longer are disconnected. */
const HANDSHAKE_MS = 10_000;
/** Connections that send nothing for this long after the handshake are closed. */
const FIRST_BYTES_MS = 15_000;
/** Further connections without a valid certificate are closed. */
const MAX_ANONYMOUS_PER_ADDRESS = 256;
/** Limit for all addresses together, since one host can have many. */
const MAX_ANONYMOUS = 8_192;
/** Grace period for in-flight calls on shutdown. */
const DRAIN_MS = 1000;

const GRPC_OPTIONS: grpc.ServerOptions = {
  "grpc.max_send_message_length": -1,
  "grpc.enable_channelz": 0,
  // Detects dead peers while data is unacknowledged, when TCP keepalive does not apply.
  "grpc.keepalive_time_ms": 20_000,
  "grpc.keepalive_timeout_ms": 10_000,
};

/**
 * Serves authenticated and anonymous peers on one port. grpc-js does not support optional client
 * certificates, so Node.js terminates TLS. Anonymous peers go to a second gRPC server with tight
 * limits, so that they cannot exhaust memory.
 */
export class RpcServer {
  readonly #tls: TlsServer;
  /** Includes connections that have not completed the handshake. */
  readonly #connections = new Set<Socket>();
  readonly #anonymousLimit = new AnonymousLimit(MAX_ANONYMOUS_PER_ADDRESS, MAX_ANONYMOUS);
  readonly #servers: readonly grpc.Server[];
  readonly #peers: Peers;
  readonly #clock: Clock;
  readonly #stop = new AbortController();
  readonly #deps: ServeDeps;
  readonly #routes = new Map<string, Route>();
  #root: string;

  private constructor(tls: TlsServer, options: RpcServerOptions) {
    const { log, clock, routes, credentials } = options;
    this.#tls = tls;
    this.#clock = clock;
    this.#root = credentials.root;
    this.#peers = new Peers(clock);
    const calls = new OpenCalls(options, callLimitsOf(clock), this.#stop.signal);
    this.#deps = { calls, peers: this.#peers, log };
    const members = createGrpc(
      { "grpc.max_receive_message_length": MAX_REQUEST_BYTES },
      widenWindows,
    );
    const anonymous = createGrpc({
      "grpc.max_receive_message_length": MAX_ANONYMOUS_REQUEST_BYTES,
      "grpc.max_concurrent_streams": MAX_ANONYMOUS_CALLS,
      "grpc.max_connection_idle_ms": MAX_ANONYMOUS_IDLE_MS,
    });
    addMultiplexing(members.server, this.#routes, this.#deps);
    this.#servers = [members.server, anonymous.server];
    this.addRoutes(routes);
    tls.on("secureConnection", (socket) => {
      const { identity, refusal } = this.#peers.add(socket);
      if (refusal !== undefined) {
        log.info("rejected a peer's certificate", {
          address: socket.remoteAddress,
          reason: refusal,
        });
      }
      // Docker Engines omit ALPN after renewing their certificate, and node:http2 would treat them
      // as HTTP/1.1 clients.
      if (socket.alpnProtocol === false) socket.alpnProtocol = "h2";
      if (identity) this.#anonymousLimit.markAuthenticated(socket);
      this.#closeIfSilent(socket);
      (identity ? members : anonymous).inject(socket);
    });
    tls.on("tlsClientError", (error, socket) => {
      log.debug("TLS handshake failed", { address: socket.remoteAddress, error });
      socket.destroy(); // Node.js leaves it open.
    });
    tls.on("error", (error) => log.warn("cannot accept a connection", { error }));
    tls.on("connection", (socket: Socket) => {
      if (!this.#anonymousLimit.admit(socket)) {
        log.debug("too many connections without a certificate", { address: socket.remoteAddress });
        socket.destroy();
        return;
      }
      this.#connections.add(socket);
      socket.once("close", () => this.#connections.delete(socket));
    });
  }

  #closeIfSilent(socket: TLSSocket): void {
    const received = socket.bytesRead;
    const cancel = this.#clock.after(FIRST_BYTES_MS, () => {
      if (socket.bytesRead === received) socket.destroy();
    });
    socket.once("close", cancel);
  }

  /** Listens on `host:port`. Throws `unavailable` if the port is in use. */
  static async listen(address: string, options: RpcServerOptions): Promise<RpcServer> {
    const tls = createServer({
      ...secureContext(options.credentials),
      requestCert: true,
      rejectUnauthorized: false,
      ALPNProtocols: ["h2"],
      handshakeTimeout: HANDSHAKE_MS,
    });
    const { host, port } = splitAddress(address);
    await new Promise<void>((resolve, reject) => {
      const refuse = (error: Error): void => reject(describeListenError(error, address));
      tls.once("error", refuse);
      // As in Go, 0.0.0.0 includes IPv6. Without a host, Node.js binds :: if the kernel supports it.
      tls.listen(host === "0.0.0.0" ? { port } : { host, port }, () => {
        tls.off("error", refuse);
        resolve();
      });
    });
    return new RpcServer(tls, options);
  }

  /** Bound port, useful after listening on port 0. */
  get port(): number {
    const address = this.#tls.address() as AddressInfo;
    return address.port;
  }

  /** Ignores methods that are already registered. */
  addRoutes(routes: readonly Route[]): void {
    for (const route of routes) {
      if (this.#routes.has(route.method.path)) continue;
      this.#routes.set(route.method.path, route);
      for (const server of this.#servers) addRoute(server, route, this.#deps);
    }
  }

  /**
   * Applies to new connections. If the root changed, also closes connections that it does not
   * verify.
   */
  setCredentials(credentials: NodeCredentials): void {
    this.#tls.setSecureContext(secureContext(credentials));
    if (credentials.root === this.#root) return;
    this.#root = credentials.root;
    this.#peers.closeUntrusted(credentials.root);
  }

  recheckCalls(): void {
    this.#deps.calls.recheck();
  }

  /** Stops accepting connections, ends streams, and drains unary calls for up to `DRAIN_MS`. */
  async close(): Promise<void> {
    const closed = new Promise<void>((resolve) => this.#tls.close(() => resolve()));
    this.#stop.abort(new OperationalError("unavailable", "The manager is stopping"));
    const drained = this.#servers.map(
      (server) => new Promise<void>((resolve) => server.tryShutdown(() => resolve())),
    );
    await new Promise<void>((resolve) => {
      const cancel = this.#clock.after(DRAIN_MS, () => {
        for (const server of this.#servers) server.forceShutdown();
        for (const connection of this.#connections) connection.destroy();
        // gRPC never reports the end of a session that its keepalive has destroyed.
        resolve();
      });
      void Promise.all([closed, ...drained])
        .then(cancel)
        .then(resolve);
    });
    // Node.js reports the streams of a closed connection as cancelled only in a later turn.
    this.#deps.calls.abortAll();
  }
}

/** Creates a gRPC server that serves injected sockets instead of listening. */
function createGrpc(
  options: grpc.ServerOptions,
  customize?: (server: grpc.Server) => void,
): {
  readonly server: grpc.Server;
  readonly inject: (socket: Duplex) => void;
} {
  const server = new grpc.Server({ ...GRPC_OPTIONS, ...options });
  ignoreEndedStreams(server);
  customize?.(server);
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  return { server, inject: (socket) => injector.injectConnection(socket) };
}

/** Must return every option, because `setSecureContext` resets omitted ones. */
function secureContext({ root, certificate, key }: NodeCredentials): SecureContextOptions {
  return {
    ca: root,
    cert: certificate,
    key,
    minVersion: "TLSv1.2",
    // Session resumption would skip certificate verification.
    secureOptions: constants.SSL_OP_NO_TICKET,
  };
}

/** Parses `host:port` or `[IPv6]:port`. */
export function splitAddress(address: string): HostPort {
  const parsed = parseHostPort(address);
  if (!parsed) {
    throw new OperationalError(
      "invalidArgument",
      `Address "${address}" must have the form HOST:PORT, such as 192.0.2.1:2377`,
    );
  }
  return { host: parsed.host, port: parsed.port };
}

function describeListenError(error: Error, address: string): OperationalError {
  const code = errnoOf(error);
  const advice =
    code === "EADDRINUSE"
      ? `the port is in use by another program (address already in use): stop that (ss -ltnp shows it), or choose another with --listen-addr`
      : code === "EADDRNOTAVAIL"
        ? `this machine has no such address: choose one of its own with --listen-addr`
        : code === "EACCES"
          ? "this user may not use the port: choose one above 1023 with --listen-addr"
          : messageOf(error);
  return new OperationalError("unavailable", `Cannot listen on ${address}: ${advice}`, {
    cause: error,
  });
}
