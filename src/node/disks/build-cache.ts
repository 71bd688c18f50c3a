import { messageOf } from "../../base/errors.ts";
import { ownCacheByBuild, type Build, type CacheRecord } from "../../model/disks/build-cache.ts";
import { SerialQueue } from "../../system/async/serial-queue.ts";
import { readFileIfExists, writeFileAtomically } from "../../system/real/files.ts";
import { pathOf } from "../../worker/engine/docker/docker-http.ts";
import { JsonView } from "../../worker/engine/json-view.ts";
import type { RemovalDeps } from "./remove-images.ts";

/** The cache of earlier builds counts as the user's. */
const MAX_BUILDS = 2000;
/** Covers the delay of the client's report. */
const REPORT_MS = 1000;
/** To list its cache, an engine before 23.0 measures all volumes. */
const RETRY_MS = 3_600_000;
/** Later versions of the API deprecate, and then omit, the list `BuildCache`. */
const USAGE_VERSION = "1.51";
const SLOW_CALL = { extraMs: 600_000 };

type CacheDeps = Pick<RemovalDeps, "clock" | "log" | "http" | "isShortOfSpace">;

/** Records when Skein has built images on this node's engine, and frees the cache of those builds. */
export class BuildCache {
  readonly loaded: Promise<void>;
  readonly #deps: CacheDeps;
  readonly #path: string;
  readonly #writes = new SerialQueue();
  #builds: readonly Build[] = [];
  #dueMs = -Infinity;

  constructor(deps: CacheDeps, path: string) {
    this.#deps = deps;
    this.#path = path;
    this.loaded = this.#load().catch(this.#warn);
  }

  get isEmpty(): boolean {
    return this.#builds.length === 0;
  }

  /** Records a build that has just ended. Never fails, because it may have filled the disk. */
  async record(durationMs: number): Promise<void> {
    const endMs = Math.ceil(this.#deps.clock.wallMs());
    await this.loaded;
    const build = { startMs: endMs - durationMs - REPORT_MS, endMs };
    this.#builds = [...this.#builds, build].slice(-MAX_BUILDS);
    this.#dueMs = -Infinity;
    await this.#writes
      .run(() => writeFileAtomically(this.#path, JSON.stringify(this.#builds), "secret"))
      .catch(this.#warn);
  }

  /** Spares the latest builds if it can: without its cache, unchanged code gets a new image. */
  async freeIfShort(signal: AbortSignal): Promise<void> {
    const { clock, log, http, isShortOfSpace } = this.#deps;
    if (this.isEmpty || clock.monotonicMs() < this.#dueMs || !(await isShortOfSpace())) return;
    this.#dueMs = clock.monotonicMs() + RETRY_MS;
    // A record can only go after its children, which a later build may have used.
    const ids: string[] = [];
    for (const group of ownCacheByBuild(await this.#list(signal), this.#builds)) {
      ids.push(...group);
      const filters = JSON.stringify({ id: [`^(${ids.join("|")})$`] });
      const path = pathOf("/build/prune", { all: "true", filters });
      const pruned = await http.call({ method: "POST", path, ...SLOW_CALL }, signal);
      log.info("removed build cache", { bytes: pruned.at("SpaceReclaimed").number() });
      if (await isShortOfSpace()) continue;
      this.#dueMs = -Infinity;
      return;
    }
  }

  async #list(signal: AbortSignal): Promise<readonly CacheRecord[]> {
    const { http } = this.#deps;
    const version = (await http.supports(USAGE_VERSION)) && { version: USAGE_VERSION };
    const request = { path: "/system/df?type=build-cache", ...version, ...SLOW_CALL };
    const usage = await http.call(request, signal);
    return usage
      .at("BuildCache")
      .items()
      .map((each) => ({
        id: each.at("ID").text(),
        createdMs: Date.parse(each.at("CreatedAt").text()),
        usedMs: Date.parse(each.at("LastUsedAt").text() || each.at("CreatedAt").text()),
        isHeld: each.at("InUse").isTrue() || each.at("Shared").isTrue(),
      }));
  }

  async #load(): Promise<void> {
    const text = (await readFileIfExists(this.#path)) ?? "[]";
    this.#builds = JsonView.parseStrict(text, this.#path)
      .items()
      .map((each) => ({ startMs: each.at("startMs").number(), endMs: each.at("endMs").number() }));
  }

  readonly #warn = (error: unknown): void =>
    this.#deps.log.warn("cannot keep the list of builds", { reason: messageOf(error) });
}
