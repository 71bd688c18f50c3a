import { setMaxListeners } from "node:events";
import { Agent, type IncomingMessage } from "node:http";
import { availableParallelism } from "node:os";
import type { Readable } from "node:stream";
import { OperationalError, errorCodeOf, messageOf, type ErrorCode } from "../../../base/errors.ts";
import {
  errorMessageIn,
  readText,
  send,
  transportTo,
} from "../../../rpc/engine-api/http-client.ts";
import { NEWEST, OLDEST_FOR_TASKS, isOlder, olderOf } from "../../../rpc/engine-api/version.ts";
import type { Clock } from "../../../system/clock.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import { Semaphore } from "../../../system/async/semaphore.ts";
import { JsonView } from "../json-view.ts";

/** The text is Docker's. A ping does not report the oldest version. */
const VERSION_TOO_OLD = /is too old\. Minimum supported API version is (\d+\.\d+)/;

/**
 * After this the engine is considered hung. Creating a container on a busy machine can take
 * seconds.
 */
const RESPONSE_TIMEOUT_MS = 120_000;
/** More concurrent requests would only queue inside the engine. */
const MAX_QUICK_CALLS = 32;
/**
 * Limit of concurrent mutations. They are CPU-bound, and contention makes each one slower: on two
 * CPUs, 40 containers cost 15 % more CPU time with eight at a time than with two.
 */
export const MAX_CHANGES = Math.max(2, availableParallelism());
/** A mutation that takes longer is probably waiting, as for a volume plugin, and frees its permit. */
const CHANGE_HOLD_MS = 5_000;
const PING_TIMEOUT_MS = 10_000;
const MAX_LINE_CHARS = 4 * 1024 * 1024;
/** Callers remove or recreate what these responses omit. */
const LIST_ROUTES = ["/containers/json", "/networks"];
const STREAM = "a line of the Docker Engine's response";

export interface DockerRequest {
  readonly method?: "GET" | "POST" | "PUT" | "DELETE";
  /** URL-encoded path and query, without the version prefix. */
  readonly path: string;
  /** Replaces the negotiated API version. */
  readonly version?: string;
  readonly body?: unknown;
  /** Sent as it is, instead of `body`. */
  readonly bytes?: Readable;
  readonly headers?: Readonly<Record<string, string>>;
  /** Added to the timeout of requests that wait for a container to stop. */
  readonly extraMs?: number;
  /** Bypasses open connections, on which an engine that is shutting down still responds. */
  readonly needsNewConnection?: boolean;
}

/** The worker's requests to its engine: version negotiation, timeouts, concurrency and error codes. */
export class DockerHttp {
  readonly socketPath: string;
  readonly #clock: Clock;
  readonly #quickAgent = new Agent({ keepAlive: true, maxSockets: MAX_QUICK_CALLS });
  /** Separate pool, so that mutations that hang cannot block inspects. */
  readonly #changeAgent = new Agent({ keepAlive: true });
  /** Separate pool for long polls and streams, so that they cannot block short requests. */
  readonly #slowAgent = new Agent({ keepAlive: false });
  readonly #lifetime = new AbortController();
  readonly #changes: Semaphore;
  #changeCount = 0;
  #negotiation: Promise<string> | undefined;

  constructor({ socketPath, clock }: { socketPath: string; clock: Clock }) {
    this.socketPath = socketPath;
    this.#clock = clock;
    this.#changes = new Semaphore(MAX_CHANGES, { clock, holdMs: CHANGE_HOLD_MS });
    setMaxListeners(0, this.#lifetime.signal); // One listener per call is not a leak.
  }

  /** True while a mutation is queued or in flight. */
  get isChanging(): boolean {
    return this.#changeCount > 0;
  }

  /**
   * Sends a request and parses the response. Throws an `OperationalError` with the engine's
   * message.
   */
  call(dockerRequest: DockerRequest, signal: AbortSignal): Promise<JsonView> {
    const { extraMs, needsNewConnection = false } = dockerRequest;
    const agent = extraMs === undefined && !needsNewConnection ? this.#quickAgent : this.#slowAgent;
    return this.#callWith(agent, dockerRequest, signal);
  }

  async #callWith(
    agent: Agent,
    dockerRequest: DockerRequest,
    signal: AbortSignal,
  ): Promise<JsonView> {
    const timeoutMs = RESPONSE_TIMEOUT_MS + (dockerRequest.extraMs ?? 0);
    const text = await this.#withTimeout(timeoutMs, signal, async (deadline) =>
      readAll(await this.#send(dockerRequest, agent, deadline)),
    );
    const { method = "GET", path } = dockerRequest;
    // Many mutations have no response body.
    if (method !== "GET" && text.trim() === "") return new JsonView(undefined);
    const [route = ""] = path.split("?", 1);
    const source = `the Docker Engine's response to ${method} ${route}`;
    const json = JsonView.parseStrict(text, source);
    // Go encodes some empty lists as null.
    if (LIST_ROUTES.includes(route) && json.exists) json.requireList(source);
    return json;
  }

  /**
   * Like `call`, for mutations. Once sent, the request completes even if `signal` aborts, so that
   * it cannot take effect after the caller has moved on. The abort reason is thrown afterwards.
   */
  async change(dockerRequest: DockerRequest, signal: AbortSignal): Promise<JsonView> {
    this.#changeCount++;
    const answer = await this.#changes
      .run(signal, () => this.#callWith(this.#changeAgent, dockerRequest, this.#lifetime.signal))
      .finally(() => this.#changeCount--);
    signal.throwIfAborted();
    return answer;
  }

  /**
   * Sends a request and streams the response as newline-delimited JSON. Resolves when the headers
   * arrive.
   */
  async stream(
    dockerRequest: DockerRequest,
    signal: AbortSignal,
  ): Promise<AsyncIterable<JsonView>> {
    const response = await this.#send(dockerRequest, this.#slowAgent, signal);
    return readLines(response, signal);
  }

  /** Sends a request and streams the response body, with backpressure. */
  async bytes(
    dockerRequest: DockerRequest,
    signal: AbortSignal,
  ): Promise<AsyncIterable<Uint8Array>> {
    const response = await this.#withTimeout(RESPONSE_TIMEOUT_MS, signal, (deadline) =>
      this.#send(dockerRequest, this.#slowAgent, deadline),
    );
    return readChunks(response, signal);
  }

  /** Clears the negotiated API version, because the engine may have been upgraded. */
  forgetVersion(): void {
    this.#negotiation = undefined;
  }

  /** True if the negotiated API version is `version` or newer. */
  async supports(version: string): Promise<boolean> {
    return !isOlder(await this.#version(), version);
  }

  close(): void {
    this.#lifetime.abort(new OperationalError("cancelled", "The engine's connection is closed"));
    this.#quickAgent.destroy();
    this.#changeAgent.destroy();
    this.#slowAgent.destroy();
  }

  async #send(
    dockerRequest: DockerRequest,
    agent: Agent,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const version = dockerRequest.version ?? (await this.#version());
    const response = await this.#exchange(
      { ...dockerRequest, path: `/v${version}${dockerRequest.path}` },
      agent,
      signal,
    );
    const status = response.statusCode ?? 500;
    if (status < 400) return response;
    const message = errorMessageIn(await readAll(response)) || `HTTP status ${status}`;
    const oldest = status === 400 ? VERSION_TOO_OLD.exec(message)?.[1] : undefined;
    if (oldest !== undefined && !dockerRequest.version && isOlder(version, oldest)) {
      this.#negotiation = Promise.resolve(oldest);
      return this.#send(dockerRequest, agent, signal);
    }
    throw new OperationalError(codeOf(status, message), message);
  }

  async #withTimeout<T>(
    ms: number,
    signal: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    try {
      return await withDeadline(this.#clock, ms, signal, work);
    } catch (error) {
      if (errorCodeOf(error) !== "deadlineExceeded") throw error;
      const text = `The Docker Engine at "${this.socketPath}" has not answered within ${ms} ms`;
      throw new OperationalError("deadlineExceeded", text, { cause: error });
    }
  }

  /** Returns the newest version that both sides support. All callers share one negotiation. */
  async #version(): Promise<string> {
    const negotiation = (this.#negotiation ??= this.#withTimeout(
      PING_TIMEOUT_MS,
      this.#lifetime.signal,
      (deadline) => this.#negotiate(deadline),
    ));
    try {
      return await negotiation;
    } catch (error) {
      if (this.#negotiation === negotiation) this.#negotiation = undefined; // The next call negotiates again.
      throw error;
    }
  }

  async #negotiate(signal: AbortSignal): Promise<string> {
    const response = await this.#exchange({ path: "/_ping" }, this.#quickAgent, signal);
    await readAll(response);
    const engineVersion = response.headers["api-version"];
    if (response.statusCode !== 200 || typeof engineVersion !== "string") {
      throw protocolError(`its ping was answered with HTTP status ${response.statusCode ?? 0}`);
    }
    if (isOlder(engineVersion, OLDEST_FOR_TASKS)) {
      const remedy = "install Docker Engine 20.10 or newer";
      throw new OperationalError(
        "failedPrecondition",
        `The Docker Engine at "${this.socketPath}" speaks API ${engineVersion}, and ${OLDEST_FOR_TASKS} is needed: ${remedy}`,
      );
    }
    return olderOf(engineVersion, NEWEST);
  }

  async #exchange(
    { headers, ...request }: DockerRequest,
    agent: Agent,
    signal: AbortSignal,
  ): Promise<IncomingMessage> {
    const transport = transportTo({ socketPath: this.socketPath, agent });
    try {
      return await send(transport, { ...request, headers: { host: "docker", ...headers }, signal });
    } catch (error) {
      throw signal.aborted ? abortError(signal) : asOperational(error, this.socketPath);
    }
  }
}

/** Appends a query string to `path`, omitting undefined parameters. */
export function pathOf(
  path: string,
  query: Readonly<Record<string, string | undefined>> = {},
): string {
  const parameters = Object.entries(query).filter(
    (entry): entry is [string, string] => entry[1] !== undefined,
  );
  return parameters.length === 0 ? path : `${path}?${new URLSearchParams(parameters).toString()}`;
}

async function* readLines(
  response: IncomingMessage,
  signal: AbortSignal,
): AsyncGenerator<JsonView> {
  let rest = "";
  try {
    response.setEncoding("utf8");
    for await (const chunk of response) {
      rest += String(chunk);
      const lines = rest.split("\n");
      rest = lines.pop() ?? "";
      if (rest.length > MAX_LINE_CHARS) throw protocolError("a response line is too long");
      for (const line of lines) if (line.trim() !== "") yield JsonView.parseStrict(line, STREAM);
    }
    if (rest.trim() !== "") yield JsonView.parseStrict(rest, STREAM);
  } catch (error) {
    throw signal.aborted ? abortError(signal) : asOperational(error);
  } finally {
    response.destroy();
  }
}

async function* readChunks(
  response: IncomingMessage,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  const end = (): void => void response.destroy();
  signal.addEventListener("abort", end, { once: true });
  try {
    signal.throwIfAborted();
    // The response is not decoded, so its chunks are buffers.
    for await (const chunk of response) yield chunk as Buffer;
    signal.throwIfAborted();
  } catch (error) {
    throw signal.aborted ? abortError(signal) : asOperational(error);
  } finally {
    signal.removeEventListener("abort", end);
    response.destroy();
  }
}

function readAll(response: IncomingMessage): Promise<string> {
  return readText(response).catch((error: unknown) => {
    throw asOperational(error);
  });
}

/** A shutdown of the engine or containerd is a plain HTTP 500. Only the message identifies it. */
const SHUTTING_DOWN =
  /daemon is shutting down|context canceled|transport is closing|connection error: desc|ttrpc: closed|containerd.*(unavailable|refused)/i;

function codeOf(status: number, message: string): ErrorCode {
  switch (status) {
    case 400:
      return "invalidArgument";
    case 401:
    case 403:
      return "permissionDenied";
    case 404:
      return "notFound";
    case 409:
      return "alreadyExists";
    case 429:
      return "resourceExhausted";
    case 502:
    case 503:
    case 504:
      return "unavailable";
    default:
      return SHUTTING_DOWN.test(message) ? "unavailable" : "internal";
  }
}

function asOperational(error: unknown, socketPath?: string): OperationalError {
  if (error instanceof OperationalError) return error;
  const location = socketPath === undefined ? "" : ` at "${socketPath}"`;
  return new OperationalError(
    "unavailable",
    `Cannot reach the Docker Engine${location}: ${messageOf(error)}`,
    { cause: error },
  );
}

function protocolError(reason: string): OperationalError {
  return new OperationalError("unavailable", `Cannot understand the Docker Engine: ${reason}`);
}

function abortError(signal: AbortSignal): Error {
  const reason: unknown = signal.reason;
  return reason instanceof Error ? reason : new OperationalError("cancelled", String(reason));
}
