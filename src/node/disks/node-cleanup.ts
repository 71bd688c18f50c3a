import { join } from "node:path";
import { messageOf } from "../../base/errors.ts";
import type { Task } from "../../model/generated/types.ts";
import type { Member } from "../membership/member.ts";
import { BUILDS, type StateDirectory } from "../state/state-directory.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { BlobsService } from "../../wire/generated/services.ts";
import { DockerHttp } from "../../worker/engine/docker/docker-http.ts";
import type { Cleanup } from "../../worker/engine/disks/cleanup.ts";
import { LogLimiter } from "../../worker/engine/disks/log-limiter.ts";
import { imageIdentity } from "../../model/disks/pulled-images.ts";
import { LEVELS, shortageOf } from "../../model/disks/space.ts";
import { BuildCache } from "./build-cache.ts";
import { PullLedger } from "./pull-ledger.ts";
import { removeOldImages, type RemovalDeps } from "./remove-images.ts";

/** Interval of the check for space, which also follows each pull and build. */
const POLL_MS = 30_000;
/** Interval of the search for old images while there is space. */
const SEARCH_MS = 3_600_000;
/** Time for a client to inspect an image that it has pulled. No spec names the image yet. */
const HOLD_MS = 10_000;
const RECONNECT_MS = 10_000;
const MANAGER_TIMEOUT_MS = 15_000;

interface CleanupDeps extends Pick<Context, "clock" | "log"> {
  readonly nodeId: string;
  readonly socketPath: string;
  readonly ledgerPath: string;
  readonly directory: Pick<StateDirectory, "path">;
  readonly member: () => Member;
}

/** Acts on `skein.cleanup`. Pulls are recorded also while it is off, for the day it is turned on. */
export class NodeCleanup implements Cleanup {
  readonly logs: LogLimiter;
  readonly #member: () => Member;
  readonly #deps: RemovalDeps;
  readonly #buildCache: BuildCache;
  /** Set after each pull and build. */
  readonly #added = new Wake();
  #holds: readonly { readonly identity: string; untilMs: number }[] = [];

  constructor({ clock, log, nodeId, socketPath, ledgerPath, directory, member }: CleanupDeps) {
    const http = new DockerHttp({ socketPath, clock });
    this.logs = new LogLimiter(http, log, nodeId);
    this.#member = member;
    this.#deps = {
      clock,
      log,
      http,
      ledger: new PullLedger({ clock, log, http, path: ledgerPath }),
      needed: (references, signal) => this.#needed(references, signal),
      tasks: () => member().assignedTasks(),
      isShortOfSpace: async () =>
        (await member().disks()).some(
          (disk) => disk.use === "engine" && shortageOf(disk, LEVELS.removeImages) !== undefined,
        ),
    };
    this.#buildCache = new BuildCache(this.#deps, join(directory.path, BUILDS));
  }

  recordPull(image: string, pull: () => Promise<void>, signal: AbortSignal): Promise<void> {
    return this.#deps.ledger.recordPull(image, pull, signal).finally(() => this.#added.set());
  }

  recordClientPull(image: string, pull: () => Promise<void>): Promise<void> {
    const { clock } = this.#deps;
    const hold = { identity: imageIdentity(image), untilMs: Infinity };
    this.#holds = [...this.#holds.filter(({ untilMs }) => untilMs > clock.monotonicMs()), hold];
    // `pull` ends with the request. The record is still written after that.
    return this.recordPull(image, pull, new AbortController().signal).finally(() => {
      hold.untilMs = clock.monotonicMs() + HOLD_MS;
    });
  }

  async recordBuild(durationMs: number): Promise<void> {
    await this.#buildCache.record(durationMs);
    this.#added.set();
  }

  async limitLog(task: Task, body: object, signal: AbortSignal): Promise<object> {
    return this.#member().cleansUp ? this.logs.limit(task, body, signal) : body;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { ledger, http } = this.#deps;
    await Promise.all([ledger.loaded, this.#buildCache.loaded]);
    while (ledger.records.size === 0 && this.#buildCache.isEmpty && !signal.aborted)
      await this.#added.wait(signal);
    await Promise.all([this.#followUser(signal), this.#freeSpace(signal)]);
    await ledger.save();
    http.close();
  }

  async #followUser(signal: AbortSignal): Promise<void> {
    const { ledger, clock, log } = this.#deps;
    while (!signal.aborted) {
      await ledger.followUser(signal).catch((error: unknown) => {
        log.debug("lost the engine's image events", { reason: messageOf(error) });
      });
      await clock.sleep(RECONNECT_MS, signal);
    }
  }

  async #freeSpace(signal: AbortSignal): Promise<void> {
    const { clock, log, isShortOfSpace } = this.#deps;
    let searchedMs = -Infinity;
    for (;;) {
      await this.#added.wait(signal, { clock, ms: POLL_MS });
      if (signal.aborted) return;
      if (!this.#member().cleansUp || !this.#member().hasSession) continue;
      if (clock.monotonicMs() - searchedMs < SEARCH_MS && !(await isShortOfSpace())) continue;
      searchedMs = clock.monotonicMs();
      await removeOldImages(this.#deps, signal).catch((error: unknown) => {
        if (!signal.aborted) log.warn("cannot remove old images", { reason: messageOf(error) });
      });
      await this.#buildCache.freeIfShort(signal).catch((error: unknown) => {
        if (!signal.aborted) log.warn("cannot free the build cache", { reason: messageOf(error) });
      });
    }
  }

  async #needed(keys: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const channel = this.#member().dialManager();
    const response = await withDeadline(this.#deps.clock, MANAGER_TIMEOUT_MS, signal, (inner) =>
      channel.unary(BlobsService.Needed, { keys }, { signal: inner }),
    ).finally(() => channel.close());
    const nowMs = this.#deps.clock.monotonicMs();
    const isHeld = (key: string): boolean =>
      this.#holds.some(
        ({ identity, untilMs }) => untilMs > nowMs && identity === imageIdentity(key),
      );
    return [...response.keys, ...keys.filter(isHeld)];
  }
}
