import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import {
  createServer as createTlsServer,
  type Server as TlsServer,
  type ServerOptions,
} from "node:https";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { must } from "../base/assert.ts";
import { OperationalError, messageOf, reasonOf } from "../base/errors.ts";
import { engineAccess, type Access } from "./access/access.ts";
import { admit, type Client } from "./access/admit.ts";
import { splitVersion } from "../rpc/engine-api/version.ts";
import { ApiError, errorResponseOf } from "./api-error.ts";
import { requestedVersion } from "./http/api-version.ts";
import { SETTINGS } from "./http/body-limits.ts";
import {
  TooLargeError,
  controlOf,
  bindCaller,
  withElectionRetry,
  type ControlCall,
} from "./control-client.ts";
import { LocalEngine } from "./engine/local-engine.ts";
import { refuseUpgrade } from "./engine/upgrade.ts";
import { parseContainerRoute } from "./engine/remote/endpoints.ts";
import { EventRing } from "./events/event-ring.ts";
import { listenOn } from "./http/listen.ts";
import type { ApiRequest } from "./http/request.ts";
import { readJson } from "./http/request-body.ts";
import { clientErrorListener } from "./http/client-error.ts";
import { largestField } from "./json/codec/largest-field.ts";
import { Router } from "./http/router.ts";
import { apiRoutes, isClusterPath, type ApiDeps, dependsOnRole } from "./routes.ts";
import { writeResponse, writeError, writeVersionHeaders } from "./http/write-response.ts";
import { listenersOf, type Listener } from "./access/listener.ts";
import { controlFor } from "./access/viewer-control.ts";
import { arrivalsAt, type Arrival } from "./access/arrival.ts";
import { createTokenServer } from "./access/token-server.ts";
import { audited } from "./access/audited-control.ts";
import { textBefore } from "../base/text.ts";
import { EngineProxy } from "./engine/engine-proxy.ts";
import { asksForTunnel, serveTunnel } from "./http/serve-tunnel.ts";
import type { Tunnel } from "../rpc/engine-api/tunnel.ts";

/** As in Docker: `service ps` of many services names all of them in the query. */
const MAX_HEADER_BYTES = 1024 * 1024;
/** Grace period for in-flight requests on shutdown. */
const DRAIN_MS = 3_000;
/** Longer than the clients' idle timeouts, so that they close first. */
const KEEP_ALIVE_MS = 5 * 60_000;
/** Status recorded for a request that ends before its response starts, as in nginx. */
const CLIENT_CLOSED = 499;
const SWITCHING_PROTOCOLS = 101;

const BOARD_PATH = /^\/board(\/|$)/;
/** BuildKit's endpoints, the only ones on which the engine switches to HTTP/2. */
const H2C_PATH = /^\/(session|grpc)$/;

type AnyServer = Server | TlsServer;

/** Docker-compatible HTTP API. An unexpected exception fails only the request that caused it. */
export class ApiServer {
  readonly #deps: ApiDeps;
  readonly #router: Router;
  readonly #control: ControlCall;
  readonly #engine: LocalEngine | undefined;
  readonly #proxy: EngineProxy;
  readonly #events: EventRing;
  readonly #servers = new Set<AnyServer>();
  /** Tracked separately, because the HTTP server sees a TLS socket only after the handshake. */
  readonly #tlsSockets = new Map<Socket, AnyServer>();
  /** Streaming requests, which are aborted on shutdown without a grace period. */
  readonly #streams = new Set<AbortController>();
  readonly #tunnels = new Set<Tunnel>();
  #closing = false;

  private constructor(deps: ApiDeps, routes: typeof apiRoutes) {
    this.#deps = deps;
    const socket = deps.node.engineSocket();
    this.#engine = socket === undefined ? undefined : new LocalEngine(socket, deps.clock);
    const control = controlOf(deps.node, deps.clock);
    this.#control = withElectionRetry(control, deps.clock);
    this.#proxy = new EngineProxy(deps, this.#engine, control);
    this.#events = new EventRing(deps.node, deps.clock);
    this.#router = new Router(routes(deps, this.#engine, this.#events));
  }

  /**
   * Listens on all `hosts` (`unix:///path` or `tcp://host:port`), or closes them all if one fails.
   * Without `tls`, TCP is limited to loopback.
   */
  static async open(
    deps: ApiDeps,
    hosts: readonly string[],
    tls?: ServerOptions,
    routes = apiRoutes,
  ): Promise<ApiServer> {
    const api = new ApiServer(deps, routes);
    try {
      for (const listener of listenersOf(hosts)) await api.#listen(listener, tls);
      return api;
    } catch (error) {
      await api.close();
      throw error;
    }
  }

  /** Adds a token listener. Returns a function that closes it, and its connections after a grace period. */
  async add(listener: Listener & { readonly needsToken: true }): Promise<() => void> {
    const server = await this.#listen(listener, undefined);
    return () => {
      const cancel = this.#deps.clock.after(DRAIN_MS, () => {
        for (const [socket, owner] of this.#tlsSockets) if (owner === server) socket.destroy();
      });
      this.#servers.delete(server);
      void closeServer(server).then(cancel);
      this.#deps.log.info("API no longer listening", { address: listener.address });
    };
  }

  /** Stops accepting connections, aborts streams and drains other requests. */
  async close(): Promise<void> {
    this.#closing = true;
    for (const stream of this.#streams) stream.abort(new OperationalError("cancelled", "Closing"));
    for (const tunnel of this.#tunnels) tunnel.drain();
    const drained = new AbortController();
    const closed = Promise.all([...this.#servers].map(closeServer)).then(() => drained.abort());
    await this.#deps.clock.sleep(DRAIN_MS, drained.signal);
    for (const server of this.#servers) server.closeAllConnections();
    for (const each of [...this.#tlsSockets.keys(), ...this.#tunnels]) each.destroy();
    this.#events.close();
    this.#engine?.close();
    await closed;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  async #listen(settings: Listener, tls: ServerOptions | undefined): Promise<AnyServer> {
    const { log } = this.#deps;
    const { address: host, needsToken } = settings;
    const tokens = needsToken && must(this.#deps.tokens, "auth=token needs the node's tokens");
    const secured = needsToken ?? (tls !== undefined && !host.startsWith("unix:"));
    const arrive = arrivalsAt(settings, { ...this.#deps, tokens, secured });
    const listener = (request: IncomingMessage, response: ServerResponse): void => {
      // After a declined upgrade, Node.js would drop a pipelined request.
      if (request.headers.upgrade !== undefined) response.shouldKeepAlive = false;
      arrive(request, (arrival) => this.#serve(request, response, arrival)).catch(
        (error: unknown) => {
          log.error("cannot send a response", { path: request.url, error });
          response.destroy();
        },
      );
    };
    const options = {
      maxHeaderSize: MAX_HEADER_BYTES,
      // Other offers become regular requests. This runs in the parser, and must not throw.
      shouldUpgradeCallback: (request: IncomingMessage) =>
        asksForTunnel(host, request) || this.#acceptsUpgrade(request),
    };
    let server: AnyServer;
    if (tokens) server = createTokenServer(tokens, options, listener, log);
    else if (secured) server = createTlsServer({ ...tls, ...options }, listener);
    else server = createServer(options, listener);
    if (secured) this.#trackTlsSockets(server, host);
    // Streams may stay open indefinitely.
    server.requestTimeout = 0;
    server.keepAliveTimeout = KEEP_ALIVE_MS;
    server.on("clientError", clientErrorListener(this.#deps.clock));
    server.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
      socket.on("error", () => undefined); // Node.js has just removed its own listener. "close" follows.
      if (asksForTunnel(host, request)) {
        const tunnel = serveTunnel(server, socket, head);
        this.#tunnels.add(tunnel);
        socket.once("close", () => this.#tunnels.delete(tunnel));
        return;
      }
      arrive(request, (arrival) => this.#upgrade(request, socket, head, arrival)).catch(
        (error: unknown) => {
          this.#deps.log.error("cannot forward a stream", { path: request.url, error });
          socket.destroy();
        },
      );
    });
    const { socketGroup: group, inheritedSockets } = this.#deps;
    await listenOn(server, host, { log, secured, group, inheritedSockets });
    // For example, accept fails when file descriptors run out.
    server.on("error", ({ message: reason }: Error) =>
      log.warn("API server", { address: host, reason }),
    );
    this.#servers.add(server);
    return server;
  }

  #trackTlsSockets(server: AnyServer, host: string): void {
    server.on("tlsClientError", (error: Error) =>
      this.#deps.log.warn("a client was refused", { address: host, reason: error.message }),
    );
    server.on("connection", (socket: Socket) => {
      this.#tlsSockets.set(socket, server);
      socket.once("close", () => this.#tlsSockets.delete(socket));
    });
  }

  async #serve(
    request: IncomingMessage,
    response: ServerResponse,
    arrival: Arrival,
  ): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    response.on("close", () => {
      // A completed response needs no abort.
      if (!response.writableFinished) {
        controller.abort(new OperationalError("cancelled", "The client disconnected"));
      }
      if (this.#closing) closeIdle(this.#servers);
    });
    response.on("error", () => undefined); // Handled by the "close" event that follows.
    try {
      await this.#dispatch(request, response, arrival, controller);
      arrival.record.answered(response.statusCode);
    } catch (error) {
      // The change may have been made although its client has gone.
      if (signal.aborted) {
        arrival.record.answered(CLIENT_CLOSED);
        return;
      }
      arrival.record.failed(error);
      this.#reportError(request, response, error);
    } finally {
      this.#streams.delete(controller);
    }
  }

  async #dispatch(
    request: IncomingMessage,
    response: ServerResponse,
    { entrance, record }: Arrival,
    controller: AbortController,
  ): Promise<void> {
    const { signal } = controller;
    const url = request.url ?? "/";
    const queryAt = url.indexOf("?");
    const path = queryAt < 0 ? url : url.slice(0, queryAt);
    const match = this.#router.find(request.method ?? "", path);
    // The board admits its requests again, with the access of its own routes.
    const otherAccess = (): Access => (isBoardPath(path) ? "read board" : engineAccess(request));
    const caller = admit(request, match ? match.route.access : otherAccess(), entrance, record);
    await this.#deps.started;
    if (dependsOnRole(path)) await this.#deps.node.ready(signal);
    this.#countRequest(response, match ? `${match.route.method} ${match.route.path}` : "other");
    if (!match) {
      this.#streams.add(controller);
      await this.#forward(request, response, caller, signal);
      return;
    }
    writeVersionHeaders(response);
    let body: unknown;
    const control = controlFor(caller, bindCaller(caller, this.#control));
    const apiRequest: ApiRequest = {
      caller,
      control: request.method === "GET" ? control : audited(record, control),
      engine: this.#engine,
      version: requestedVersion(match.version),
      url,
      params: match.params,
      query: new URLSearchParams(queryAt < 0 ? "" : url.slice(queryAt + 1)),
      headers: request.headers,
      bytes: () => request.iterator({ destroyOnReturn: false }),
      json: async () => (body = await readJson(request, match.route.body ?? SETTINGS)),
      signal,
    };
    response.setHeader("Docker-Experimental", "false");
    const result = await match.route.handle(apiRequest).catch((error: unknown) => {
      throw withLargestField(error, body);
    });
    if (result.kind === "lines" || result.kind === "bytes") this.#streams.add(controller);
    await writeResponse(response, result, signal);
  }

  #countRequest(response: ServerResponse, route: string): void {
    const { metrics, clock } = this.#deps;
    const startMs = clock.monotonicMs();
    response.once("close", () => {
      const status = response.headersSent ? response.statusCode : CLIENT_CLOSED;
      metrics?.countRequest(route, status, clock.monotonicMs() - startMs);
    });
  }

  /** Handles requests that match no route. */
  #forward(
    request: IncomingMessage,
    response: ServerResponse,
    caller: Client,
    signal: AbortSignal,
  ): Promise<void> {
    const path = textBefore(request.url ?? "/", "?");
    if (this.#deps.board && isBoardPath(path))
      return this.#deps.board(request, response, signal, caller);
    if (isClusterPath(path)) throw new ApiError(404, "page not found", { reason: "unknownRoute" });
    return this.#proxy.pass(request, response, caller, signal);
  }

  /** Only engines upgrade. Clients such as `curl --http2` offer h2c with every request. */
  #acceptsUpgrade(request: IncomingMessage): boolean {
    const { method = "", url = "/", headers } = request;
    const [path = "/"] = url.split("?");
    if (headers.upgrade?.toLowerCase() === "h2c" && !H2C_PATH.test(splitVersion(path).rest))
      return false;
    try {
      if (this.#router.find(method, path) || isClusterPath(path)) return false;
      return this.#engine !== undefined || parseContainerRoute(method, url) !== undefined;
    } catch {
      return false; // `#serve` sends the error of a malformed path.
    }
  }

  /** Forwards an upgrade request to an engine. */
  async #upgrade(
    request: IncomingMessage,
    socket: Duplex,
    head: Buffer,
    { entrance, record }: Arrival,
  ): Promise<void> {
    const controller = new AbortController();
    const { signal } = controller;
    try {
      const caller = admit(request, engineAccess(request), entrance, record);
      await this.#deps.started;
      await this.#proxy.confine(request, caller, signal);
      // Now, because the stream may stay open for days.
      record.answered(SWITCHING_PROTOCOLS);
    } catch (error) {
      record.failed(error);
      refuseUpgrade(socket, error);
      return;
    }
    this.#streams.add(controller);
    try {
      await this.#proxy.upgrade(request, socket, head, signal);
    } finally {
      this.#streams.delete(controller);
    }
  }

  #reportError(request: IncomingMessage, response: ServerResponse, error: unknown): void {
    const { log } = this.#deps;
    const path = request.url;
    if (response.headersSent) {
      log.warn("response stream failed", { path, error });
      response.destroy();
      return;
    }
    const { status, message } = errorResponseOf(error);
    if (!(error instanceof ApiError || error instanceof OperationalError)) {
      log.error("a request failed for an unexpected reason", { path, error });
    } else if (status >= 500) {
      log.debug("a request failed", { path, error: messageOf(error) });
    }
    // A client without a valid token must not keep one of the listener's connections.
    if (status === 401) response.shouldKeepAlive = false;
    writeError(response, status, message, reasonOf(error));
  }
}

function isBoardPath(path: string): boolean {
  return BOARD_PATH.test(splitVersion(path).rest);
}

function withLargestField(error: unknown, body: unknown): unknown {
  if (!(error instanceof TooLargeError)) return error;
  const message = `${error.message}. The largest field is ${largestField(body)}`;
  return new ApiError(error.status, message, { reason: error.reason, cause: error });
}

function closeServer(server: AnyServer): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeIdleConnections();
  });
}

/** Idle keep-alive connections would delay shutdown. */
function closeIdle(servers: Iterable<AnyServer>): void {
  for (const server of servers) server.closeIdleConnections();
}
