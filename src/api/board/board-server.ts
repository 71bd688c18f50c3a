import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer, type ServerOptions } from "node:https";
import type { AddressInfo, Socket } from "node:net";
import { ErrorWithReason, reasonOf } from "../../base/errors.ts";
import { isUnspecified } from "../../base/notation/host-port.ts";
import type { BoardLink } from "../../model/board/details.ts";
import { ADMIN, type Grant } from "../../model/access/rules/role.ts";
import { controlOf, bindCaller } from "../control-client.ts";
import type { Access } from "../access/access.ts";
import { admit, callerAt, type Entrance, type Identity } from "../access/admit.ts";
import { splitVersion } from "../../rpc/engine-api/version.ts";
import { ApiError, badRequest, errorResponseOf } from "../api-error.ts";
import { SETTINGS } from "../http/body-limits.ts";
import { requestedVersion } from "../http/api-version.ts";
import { listenOn } from "../http/listen.ts";
import { readJson } from "../http/request-body.ts";
import { Router } from "../http/router.ts";
import { writeError, writeResponse } from "../http/write-response.ts";
import { clientName } from "../engine/remote/client-name.ts";
import { PAGE, assetName, writeAsset, writeSecurityHeaders } from "./assets.ts";
import { boardRoutes } from "./board-routes.ts";
import type { BoardApiDeps } from "./board-source.ts";
import { LINK_LIFETIME_MS, isValidToken, linkHost, signToken } from "./links.ts";
import { Shells } from "./shells.ts";
import { controlFor } from "../access/viewer-control.ts";
import { AuditRecord } from "../access/audit.ts";

/** Open streams end this soon after their link expires or is revoked. */
const RECHECK_MS = 2000;
/** Unauthenticated clients can connect, and must not use up the daemon's file descriptors. */
const MAX_CONNECTIONS = 512;

/** Serves the board, both behind the API server and on an HTTPS address of its own. */
export class BoardServer {
  readonly #deps: BoardApiDeps;
  readonly #shells: Shells;
  readonly #behindApi: Omit<Entrance, "identify">;
  readonly #ownAddress: Entrance;
  #listening: (AddressInfo & { readonly certificate: string }) | undefined;

  constructor(deps: BoardApiDeps) {
    this.#deps = deps;
    this.#shells = new Shells(deps);
    const common = { isReadOnly: !deps.isWritable, log: deps.log };
    this.#behindApi = { ...common, name: "api" };
    this.#ownAddress = {
      ...common,
      name: "board",
      identify: (request) => this.#identify(request),
      guard: { secured: true, allowedHosts: [] },
    };
  }

  /** Serves a client that the API server has admitted. */
  async serve(
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
    client: Identity & Grant = { ...callerAt(request.socket), ...ADMIN },
  ): Promise<void> {
    const entrance = { ...this.#behindApi, identify: () => client, grant: client };
    await this.#respond(request, response, entrance, signal);
  }

  /** Accepts clients with a certificate or a link on `host:port`, until `signal` aborts. */
  async listen(address: string, tls: ServerOptions, signal: AbortSignal): Promise<void> {
    const { log } = this.#deps;
    const options = { ...tls, rejectUnauthorized: false, allowHalfOpen: false };
    const server = createServer(
      options,
      (request, response) => void this.#serveRemote(request, response),
    );
    server.maxConnections = MAX_CONNECTIONS;
    const sockets = new Set<Socket>();
    server.on("connection", (socket: Socket) => {
      sockets.add(socket.once("close", () => sockets.delete(socket)));
    });
    await listenOn(server, `tcp://${address}`, { log, secured: true });
    server.on("error", (error) => log.warn("the board's listener failed", { address, error }));
    this.#listening = { ...(server.address() as AddressInfo), certificate: String(tls.cert) };
    signal.addEventListener("abort", () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    });
  }

  async #serveRemote(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const closed = new AbortController();
    response.on("close", () => closed.abort()).on("error", () => undefined);
    const { path } = partsOf(request);
    const record = new AuditRecord(this.#deps.log.child("audit"), request, "");
    try {
      await this.#respond(request, response, this.#ownAddress, closed.signal, record);
    } catch (error) {
      if (closed.signal.aborted) return;
      record.failed(error);
      if (!(error instanceof ErrorWithReason))
        this.#deps.log.error("a request failed for an unexpected reason", { path, error });
      const { status, message } = errorResponseOf(error);
      if (response.headersSent) response.destroy();
      else writeError(response, status, message, reasonOf(error));
    }
  }

  async #respond(
    request: IncomingMessage,
    response: ServerResponse,
    entrance: Entrance,
    signal: AbortSignal,
    record?: AuditRecord,
  ): Promise<void> {
    const { path, query } = partsOf(request);
    const { method = "", headers } = request;
    const { source, clock } = this.#deps;
    writeSecurityHeaders(response);
    const routes = boardRoutes({
      ...this.#deps,
      shells: this.#shells,
      createLink: () => this.createLink(),
      client: clientName(request.socket),
    });
    const match = new Router(routes).find(method, path);
    const asset = assetName(path);
    const caller = admit(request, match ? match.route.access : fileAccess(asset), entrance, record);
    if (caller.kind === "link") void this.#closeWhenRevoked(request, signal);
    if (asset !== undefined && (method === "GET" || method === "HEAD"))
      return writeAsset(response, asset);
    if (!match) throw new ApiError(404, "page not found", { reason: "unknownRoute" });
    const json = (): Promise<unknown> => readJson(request, SETTINGS);
    const version = requestedVersion(match.version);
    const result = await match.route.handle({
      caller,
      control: controlFor(
        caller,
        bindCaller(caller, controlOf({ control: () => source().control() }, clock)),
      ),
      version,
      url: path,
      params: match.params,
      query,
      headers,
      json,
      signal,
    });
    await writeResponse(response, result, signal);
  }

  /** Cookies are not used, because browsers also send them to the ports that services publish. */
  #identify(request: IncomingMessage): Identity {
    const connected = callerAt(request.socket);
    const token =
      request.headers.authorization?.replace(/^Bearer /, "") ?? partsOf(request).query.get("token");
    if (connected.kind === "certificate" || token === null) return connected;
    try {
      const isValid = isValidToken(this.#deps.source().linkKey(), token, this.#deps.clock.wallMs());
      return isValid ? { kind: "link", name: String(Number.parseInt(token, 10)) } : connected;
    } catch (cause) {
      // The cause describes this node, and the client is not authenticated yet.
      throw new ApiError(503, "This node is not a running manager: try another one", { cause });
    }
  }

  async #closeWhenRevoked(request: IncomingMessage, signal: AbortSignal): Promise<void> {
    try {
      do await this.#deps.clock.sleep(RECHECK_MS, signal);
      while (!signal.aborted && this.#identify(request).kind === "link");
    } catch {
      // The manager has stopped, so the link cannot be verified.
    }
    if (!signal.aborted) request.socket.destroy();
  }

  createLink(): BoardLink {
    const { source, clock, nodeAddress } = this.#deps;
    const expiresMs = Math.floor(clock.wallMs()) + LINK_LIFETIME_MS;
    const token = signToken(source().linkKey(), expiresMs);
    const { address, port, certificate } =
      this.#listening ??
      badRequest(
        "The board has no address for other devices: start skeind with --board-listen HOST:PORT",
      );
    const host = linkHost(certificate, isUnspecified(address) ? nodeAddress() : address);
    return { url: `https://${host}:${port}/board?token=${token}`, expiresMs };
  }
}

function fileAccess(asset: string | undefined): Access {
  if (asset === undefined) return "read board";
  return asset === PAGE ? "read page" : "read asset";
}

function partsOf({ url = "" }: IncomingMessage): { path: string; query: URLSearchParams } {
  const [path = ""] = url.split("?");
  return {
    path: splitVersion(path).rest,
    query: new URLSearchParams(url.slice(path.length)),
  };
}
