import { Agent, request, type ClientRequest, type RequestOptions } from "node:http";
import { connect } from "node:net";
import type { Clock } from "../../system/clock.ts";
import { NEWEST, isOlder, parseApiVersion } from "../http/api-version.ts";
import type { EngineVersions, EngineTransport } from "./engine-transport.ts";

/** Short, because a restarted engine may have a different version. */
const PING_CACHE_MS = 5_000;
const PING_TIMEOUT_MS = 2_000;
/** Size of the keep-alive connection pool. */
const MAX_IDLE = 64;

/** HTTP client for this node's Docker Engine. */
export class LocalEngine implements EngineTransport {
  readonly owner = "this node";
  readonly #socketPath: string;
  readonly clock: Clock;
  readonly #agent = new Agent({ keepAlive: true, maxFreeSockets: MAX_IDLE });
  #cachedPing:
    { readonly untilMs: number; readonly facts: Promise<EngineVersions | undefined> } | undefined;

  constructor(socketPath: string, clock: Clock) {
    this.#socketPath = socketPath;
    this.clock = clock;
  }

  request(options: RequestOptions): ClientRequest {
    return request({ ...options, socketPath: this.#socketPath, agent: this.#agent });
  }

  requestAlone(options: RequestOptions): ClientRequest {
    const createConnection = (): ReturnType<typeof connect> =>
      connect({ path: this.#socketPath, allowHalfOpen: true });
    return request({ ...options, createConnection });
  }

  facts(): Promise<EngineVersions | undefined> {
    const nowMs = this.clock.monotonicMs();
    if (this.#cachedPing === undefined || nowMs >= this.#cachedPing.untilMs) {
      this.#cachedPing = { untilMs: nowMs + PING_CACHE_MS, facts: this.#ping() };
    }
    return this.#cachedPing.facts;
  }

  close(): void {
    this.#agent.destroy();
  }

  #ping(): Promise<EngineVersions | undefined> {
    return new Promise((resolve) => {
      const call = this.request({ method: "HEAD", path: "/_ping", timeout: PING_TIMEOUT_MS });
      call.on("response", (response) => {
        response.resume();
        const { "api-version": apiVersion, "builder-version": builder } = response.headers;
        if (typeof apiVersion !== "string") resolve(undefined);
        else
          resolve({
            apiVersion,
            builderVersion: typeof builder === "string" ? builder : undefined,
          });
      });
      call.on("timeout", () => call.destroy());
      call.on("error", () => {
        this.#cachedPing = undefined; // Do not cache failures.
        resolve(undefined);
      });
      call.end();
    });
  }
}

/** Returns the newest API version that both the daemon and the engine support. */
export function commonVersion(engine: EngineVersions | undefined): string {
  if (engine === undefined) return NEWEST;
  return isOlder(parseApiVersion(engine.apiVersion), NEWEST) ? engine.apiVersion : NEWEST;
}
