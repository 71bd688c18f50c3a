import type { Agent, IncomingMessage } from "node:http";
import { Readable, type Duplex } from "node:stream";
import { must } from "../../base/assert.ts";
import {
  OperationalError,
  errnoOf,
  messageOf,
  type ErrorCode,
  REASON_HEADER,
  parseReason,
  reasonOf,
  type Reason,
} from "../../base/errors.ts";
import { parseJson } from "../../base/json.ts";
import {
  errorMessageIn,
  readText,
  send,
  transportTo,
  type HttpTransport,
} from "../../rpc/engine-api/http-client.ts";
import { NEWEST_FOR_CLI, OLDEST, olderOf } from "../../rpc/engine-api/version.ts";
import { Semaphore } from "../../system/async/semaphore.ts";
import { isReset, isTlsError, withUnknownOutcome } from "./connection-errors.ts";
import type { DaemonAddress } from "./host.ts";
import type { ClusterLogin } from "./remote/cluster-login.ts";
import { socketAgent, tlsOptions } from "./socket-agent.ts";
import type { ClientTls } from "./tls.ts";

const MAX_RESPONSE_BYTES = 512 * 1024 * 1024;
/** Each connection to an older daemon is an SSH login, and sshd accepts 10 pending ones. */
const MAX_OPENING_STREAMS = 4;

export type Query = Readonly<Record<string, string | number | boolean | undefined>>;

type AgentFactory = (keepAlive: boolean) => Agent;

interface ApiRequest {
  readonly method: "GET" | "POST" | "DELETE" | "HEAD";
  readonly path: string;
  readonly query?: Query;
  readonly body?: unknown;
  /** Streamed instead of a JSON body. */
  readonly upload?: AsyncIterable<Uint8Array>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly isUpgrade?: boolean;
  readonly ignoresInterrupt?: boolean;
  readonly signal?: AbortSignal | undefined;
}

interface ApiResponse {
  readonly status: number;
  readonly apiVersion: string | undefined;
  readonly isDeployer: boolean;
  readonly stacks: readonly string[];
  readonly isSkein: boolean;
  readonly reason: Reason | undefined;
  readonly text: string;
}

/**
 * The `skein` command's requests to a daemon. Uses the newest version that both sides support.
 *
 * Failed requests reject with an OperationalError that carries the daemon's message or describes
 * the connection failure.
 */
export class EngineClient {
  readonly #address: DaemonAddress;
  readonly #signal: AbortSignal;
  readonly #tls: ClientTls | undefined;
  readonly #agent: Agent;
  readonly #newAgent: AgentFactory;
  readonly #authorization: { readonly Authorization: string } | undefined;
  /** Unlimited: a stream keeps its connection, and would block the requests that queue behind it. */
  readonly #streamAgent: Agent;
  readonly #openingStreams = new Semaphore(MAX_OPENING_STREAMS);
  #pingResponse: Promise<ApiResponse> | undefined;
  /** Added to every request. */
  headers: Readonly<Record<string, string>> = {};
  /** Set if the client may use any manager of its context. */
  cluster: ClusterLogin | undefined;

  /** `signal` aborts all requests in flight. `tls` applies only to TCP addresses. With `token`, `newAgent` must provide TLS. */
  constructor(
    address: DaemonAddress,
    signal: AbortSignal,
    tls?: ClientTls,
    newAgent?: AgentFactory,
    token = "",
  ) {
    this.#authorization = token === "" ? undefined : { Authorization: `Bearer ${token}` };
    this.#address = address;
    this.#signal = signal;
    this.#tls = address.kind === "tcp" ? tls : undefined;
    this.#newAgent = newAgent ?? ((keepAlive) => socketAgent(keepAlive, this.#tls));
    this.#agent = this.#newAgent(true);
    this.#streamAgent = Object.assign(this.#newAgent(true), { maxSockets: Infinity });
  }

  /** The address as the user wrote it, or that of the manager in use. */
  get host(): string {
    return this.cluster?.host ?? this.#address.text;
  }

  /** True once any request has begun. */
  get wasUsed(): boolean {
    return this.#pingResponse !== undefined;
  }

  /** If true, `connect` is not available: other programs would not send the token. */
  get hasToken(): boolean {
    return this.#authorization !== undefined;
  }

  /** True if the address alone lets another program connect. */
  get isDirect(): boolean {
    return /^(unix:\/\/\/|tcp:\/\/)/.test(this.host) && !this.#tls && !this.hasToken;
  }

  /** Returns the negotiated API version. */
  async version(): Promise<string> {
    // Source of the fallback: docker client, NegotiateAPIVersion.
    return olderOf((await this.#ping()).apiVersion ?? OLDEST, NEWEST_FOR_CLI);
  }

  /** True if the daemon limits this client to some stacks, without access to its engine. */
  async isDeployer(): Promise<boolean> {
    return (await this.#ping()).isDeployer;
  }

  /** A deployer's stacks and patterns. Empty for other roles, and before 0.7.0. */
  async stacks(): Promise<readonly string[]> {
    return (await this.#ping()).stacks;
  }

  /** Also false behind a proxy that replaces the header `Server`. */
  async identifiesAsSkein(): Promise<boolean> {
    return (await this.#ping()).isSkein;
  }

  /** Sends a GET and parses the JSON response. The result is not validated against `T`. */
  async get<T>(
    path: string,
    query: Query = {},
    headers: ApiRequest["headers"] = {},
    signal?: AbortSignal,
  ): Promise<T> {
    return this.#json<T>({ method: "GET", path, query, headers, signal });
  }

  /** Sends `body` as JSON. Returns the parsed response, or undefined if it is empty. */
  async post<T = undefined>(
    path: string,
    body: unknown,
    options: Pick<ApiRequest, "query" | "headers" | "upload"> = {},
  ): Promise<T> {
    return this.#json<T>({ method: "POST", path, body, ...options });
  }

  async delete<T = void>(path: string, query: Query = {}): Promise<T> {
    return this.#json<T>({ method: "DELETE", path, query });
  }

  /** Like `get` and `delete`, but also after Ctrl-C. */
  sendAnyway<T>(method: "GET" | "DELETE", path: string, signal?: AbortSignal): Promise<T> {
    return this.#json<T>({ method, path, signal, ignoresInterrupt: true });
  }

  /** Sends a GET and streams the response body. `signal` aborts only this request. */
  stream(path: string, query: Query = {}, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    return this.#stream({ method: "GET", path, query, signal });
  }

  /** Sends a POST and streams the response body. */
  download(
    path: string,
    options: Pick<ApiRequest, "query" | "headers" | "upload" | "body">,
  ): AsyncGenerator<Uint8Array> {
    return this.#stream({ method: "POST", path, ...options });
  }

  async *#stream(call: ApiRequest): AsyncGenerator<Uint8Array> {
    const path = `/v${await this.version()}${call.path}`;
    const incoming = await this.#openingStreams
      .run(call.signal ?? this.#signal, () => this.#open({ ...call, path }, this.#streamAgent))
      .catch((cause: unknown) => Promise.reject(this.#connectionError(cause)));
    try {
      if ((incoming.statusCode ?? 0) >= 400)
        throw responseError(await readResponse(incoming), call);
      yield* incoming as AsyncIterable<Buffer>;
    } catch (error) {
      throw this.#connectionError(error);
    } finally {
      incoming.destroy();
    }
  }

  /** Sends a POST after which the response's socket is a raw stream. */
  async upgrade(path: string, body: unknown, more: object): Promise<IncomingMessage> {
    const headers = { Connection: "Upgrade", Upgrade: "tcp", ...more };
    const call = { method: "POST", path, body, headers, isUpgrade: true } as const;
    const incoming = await this.#open(
      { ...call, path: `/v${await this.version()}${path}` },
      this.#agent,
    );
    if (incoming.statusCode !== 101) throw responseError(await readResponse(incoming), call);
    return incoming;
  }

  /** Returns the raw response. */
  forward(call: ApiRequest): Promise<IncomingMessage> {
    return this.#openOn(this.#streamAgent, call);
  }

  /** Opens a raw connection to the daemon, for a program that has its own client. */
  connect(): Duplex {
    const address = this.#address;
    const target =
      address.kind === "unix"
        ? { path: address.path }
        : { host: address.hostname, port: address.port, ...(this.#tls && tlsOptions(this.#tls)) };
    const options = { ...target, allowHalfOpen: true };
    return must(this.#agent.createConnection(options), "the agent returns its socket");
  }

  /** Closes idle connections so that the process can exit. */
  close(): void {
    this.#agent.destroy();
    this.#streamAgent.destroy();
  }

  async #json<T>(call: ApiRequest): Promise<T> {
    const { text } = await this.#sendVersioned(call);
    if (text.trim() === "") return undefined as T; // T is undefined for empty responses.
    try {
      return parseJson(text) as T; // The type that the API documents for this path.
    } catch (cause) {
      throw new OperationalError(
        "internal",
        `Cannot read the daemon's response to ${call.method} ${call.path}: it is not JSON. Is ${this.host} a Skein or Docker daemon?`,
        { cause },
      );
    }
  }

  async #sendVersioned(call: ApiRequest): Promise<ApiResponse> {
    const version = await this.version();
    const response = await this.#send({ ...call, path: `/v${version}${call.path}` });
    if (response.status >= 400) throw responseError(response, call);
    return response;
  }

  #ping(): Promise<ApiResponse> {
    return (this.#pingResponse ??= this.#send({ method: "HEAD", path: "/_ping" }));
  }

  async #send(call: ApiRequest): Promise<ApiResponse> {
    const incoming = await this.#open(call, this.#agent);
    return readResponse(incoming).catch((cause: unknown) => {
      throw this.#requestError(call, cause);
    });
  }

  /**
   * Sends a request and resolves when the response headers arrive. The daemon may close an idle
   * connection just as it is reused, so reads are retried once and writes always use a new
   * connection.
   */
  #open(call: ApiRequest, pool: Agent): Promise<IncomingMessage> {
    const unpooled = this.#newAgent(false);
    return isRead(call) ? this.#openOn(pool, call, unpooled) : this.#openOn(unpooled, call);
  }

  async #openOn(agent: Agent, call: ApiRequest, retryAgent?: Agent): Promise<IncomingMessage> {
    const address = this.#address;
    const host = address.kind === "unix" ? "api.skein.localhost" : address.hostname;
    try {
      return await send(this.#transport(agent), {
        method: call.method,
        path: call.path + queryText(call.query),
        headers: {
          Host: host,
          "User-Agent": "skein",
          ...this.#authorization,
          ...this.headers,
          ...call.headers,
        },
        body: call.body,
        isUpgrade: call.isUpgrade,
        bytes: call.upload && Readable.from(call.upload),
        signal: [call.ignoresInterrupt ? [] : this.#signal, call.signal ?? []].flat(),
        retryOn: retryAgent && this.#transport(retryAgent),
      });
    } catch (cause) {
      throw this.#requestError(call, cause);
    }
  }

  #transport(agent: Agent): HttpTransport {
    const address = this.#address;
    if (address.kind === "unix") return transportTo({ socketPath: address.path, agent });
    const protocol = this.#tls ? "https:" : "http:";
    return transportTo({ protocol, host: address.hostname, port: address.port, agent });
  }

  /** For a request without a complete response. */
  #requestError(call: ApiRequest, cause: unknown): OperationalError {
    const error = this.#connectionError(cause);
    return isRead(call) ? error : withUnknownOutcome(error, cause);
  }

  #connectionError(cause: unknown): OperationalError {
    if (this.#signal.aborted) return new OperationalError("cancelled", "Interrupted", { cause });
    const code = errnoOf(cause);
    if (code === "EACCES" || code === "EPERM") {
      return new OperationalError(
        "permissionDenied",
        `permission denied while trying to connect to the Skein daemon at ${this.host}: run as a user who may open this socket, or with sudo`,
        { cause },
      );
    }
    if (cause instanceof OperationalError) return cause;
    if (this.#tls && isTlsError(cause)) {
      return new OperationalError(
        "unauthenticated",
        `TLS verification between this client and the daemon at ${this.host} failed: ${messageOf(cause)}. Check --tlscacert, --tlscert and --tlskey`,
        { cause },
      );
    }
    return new OperationalError(
      "unavailable",
      isReset(cause)
        ? `The connection to the Skein daemon at ${this.host} was lost. Did skeind stop?`
        : `Cannot connect to the Skein daemon at ${this.host}. Is skeind running?`,
      { cause, reason: "unreachable" },
    );
  }
}

function isRead({ method }: ApiRequest): boolean {
  return method === "GET" || method === "HEAD";
}

async function readResponse(incoming: IncomingMessage): Promise<ApiResponse> {
  const text = await readText(incoming, MAX_RESPONSE_BYTES);
  const version = incoming.headers["api-version"];
  return {
    status: incoming.statusCode ?? 0,
    isDeployer: incoming.headers["skein-role"] === "deployer",
    stacks: incoming.headers["skein-stacks"]?.toString().split(",") ?? [],
    isSkein: String(incoming.headers["server"]).startsWith("Skein/"),
    apiVersion: typeof version === "string" && /^\d+\.\d+$/.test(version) ? version : undefined,
    reason: parseReason(incoming.headers[REASON_HEADER]),
    text,
  };
}

function responseError({ status, reason, text }: ApiResponse, call: ApiRequest): OperationalError {
  const message = errorMessageIn(text) || `${call.method} ${call.path} returned status ${status}`;
  const cause = new OperationalError(
    codeOfStatus(status),
    `Error response from daemon: ${message.trim()}`,
    { reason },
  );
  // Older daemons send no reason, so it must be inferred from the original text.
  return new OperationalError(cause.code, reword(cause.message), { reason: reasonOf(cause) });
}

/** The API uses Docker's texts, because other clients match on them. */
function reword(message: string): string {
  return message
    .replace(/rpc error: code = \w+ desc = /g, "")
    .replace(/(?<=["'`])docker (?=(swarm|service|node|stack|secret|config) )/g, "skein ");
}

const CODES: Readonly<Record<number, ErrorCode>> = {
  400: "invalidArgument",
  401: "unauthenticated",
  403: "permissionDenied",
  404: "notFound",
  409: "alreadyExists",
  501: "unimplemented",
  503: "unavailable",
};

function codeOfStatus(status: number): ErrorCode {
  return CODES[status] ?? "unknown";
}

function queryText(query: Query = {}): string {
  const parts = Object.entries(query)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => `${encodeURIComponent(key)}=${encodeURIComponent(String(value))}`);
  return parts.length === 0 ? "" : `?${parts.join("&")}`;
}
