import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { ApiError, errorResponseOf } from "../../../api/api-error.ts";
import { admit, callerAt } from "../../../api/access/admit.ts";
import { OperationalError, errnoOf, messageOf } from "../../../base/errors.ts";
import { SerialQueue } from "../../../system/async/serial-queue.ts";
import type { Log } from "../../../system/log.ts";

/** Source: OCI distribution specification, "Endpoints". */
const ROUTE = /^\/v2\/(.+)\/(blobs\/uploads|blobs|manifests)\/([^/]*)$/;
const USER = "skein";

export interface RegistryRequest {
  /** Such as `GET blobs`. */
  readonly route: string;
  readonly name: string;
  /** A digest, tag or upload id. */
  readonly reference: string;
  readonly query: URLSearchParams;
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** Aborts when the engine disconnects. */
  readonly signal: AbortSignal;
}

export type RegistryHandler = (request: RegistryRequest) => Promise<void>;

/** Permission for the engine to use one handler. */
export interface Grant {
  /** Value for the engine's `X-Registry-Auth` header. */
  readonly auth: string;
  readonly revoke: () => Promise<void>;
}

/**
 * Serves the OCI distribution API to this node's engine. The port is open only while a grant
 * exists, and each grant has its own token, because any local user can connect.
 */
export class LoopbackRegistry {
  readonly #port: number;
  readonly #log: Log;
  /** Keyed by the hash of the `Authorization` header, so that a lookup's timing reveals nothing. */
  readonly #handlers = new Map<string, RegistryHandler>();
  readonly #changes = new SerialQueue();
  #server: Server | undefined;

  constructor(port: number, log: Log) {
    this.#port = port;
    this.#log = log;
  }

  /** Throws if another process has the port, which must never receive a token. */
  grant(handler: RegistryHandler): Promise<Grant> {
    const password = randomBytes(24).toString("hex");
    const key = hashOf(`Basic ${Buffer.from(`${USER}:${password}`).toString("base64")}`);
    const login = { username: USER, password, serveraddress: `127.0.0.1:${this.#port}` };
    const auth = Buffer.from(JSON.stringify(login)).toString("base64");
    return this.#changes.run(async () => {
      this.#server ??= await this.#listen();
      this.#handlers.set(key, handler);
      return {
        auth: auth.replaceAll("+", "-").replaceAll("/", "_"),
        revoke: () => this.#changes.run(() => this.#revoke(key)),
      };
    });
  }

  async #revoke(key: string): Promise<void> {
    this.#handlers.delete(key);
    const server = this.#server;
    if (!server || this.#handlers.size > 0) return;
    this.#server = undefined;
    const closed = new Promise((resolve) => server.close(resolve));
    server.closeAllConnections();
    await closed;
  }

  async #listen(): Promise<Server> {
    const server = createServer({ requestTimeout: 0 }, (request, response) => {
      const controller = new AbortController();
      response.on("close", () => controller.abort(new OperationalError("cancelled", "Closed")));
      this.#serve(request, response, controller.signal).catch((error: unknown) => {
        if (!controller.signal.aborted) this.#sendError(response, error);
      });
    });
    server.keepAliveTimeout = 0; // The engine could reuse a connection just as it is closed.
    try {
      await once(server.listen(this.#port, "127.0.0.1"), "listening");
    } catch (cause) {
      const problem =
        errnoOf(cause) === "EADDRINUSE" ? "another program uses it" : messageOf(cause);
      const message = `The image store needs port ${this.#port} on 127.0.0.1 of this node: ${problem}`;
      throw new OperationalError("failedPrecondition", message, { cause });
    }
    server.on("error", (error) => this.#log.warn("cannot accept a connection", { error }));
    return server;
  }

  async #serve(
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    const { method = "", url = "" } = request;
    response.setHeader("Docker-Distribution-Api-Version", "registry/2.0");
    const handler = this.#handlers.get(hashOf(request.headers.authorization ?? ""));
    if (!handler) {
      response.setHeader("WWW-Authenticate", 'Basic realm="skein"');
      throw new ApiError(401, 'Only skeind can use the image store: run "skein image push"');
    }
    admit(request, ["GET", "HEAD"].includes(method) ? "read image" : "create image", {
      name: "registry",
      identify: ({ socket }) => callerAt(socket),
      log: this.#log,
    });
    const [path = "", query = ""] = url.split("?", 2);
    if (path === "/v2/") return void response.end();
    const [, name, kind, reference = ""] = ROUTE.exec(path) ?? [];
    if (name === undefined) throw new ApiError(404, "page not found");
    await handler({
      route: `${method} ${kind}`,
      name,
      reference,
      query: new URLSearchParams(query),
      request,
      response,
      signal,
    });
  }

  #sendError(response: ServerResponse, error: unknown): void {
    if (!(error instanceof OperationalError || error instanceof ApiError))
      this.#log.error("a request failed for an unexpected reason", { error });
    if (response.headersSent) return void response.destroy();
    const { status, message } = errorResponseOf(error);
    const code = status === 401 ? "UNAUTHORIZED" : status === 404 ? "BLOB_UNKNOWN" : "UNKNOWN";
    response.writeHead(status, { "Content-Type": "application/json" });
    response.end(JSON.stringify({ errors: [{ code, message }] }));
  }
}

function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
