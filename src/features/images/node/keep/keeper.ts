import { backoffMs } from "../../../../base/backoff.ts";
import { errorCodeOf, messageOf } from "../../../../base/errors.ts";
import {
  KEPT_IMAGES,
  keptImages,
  keptView,
} from "../../../../manager/replicated-store/records/kept-images.ts";
import type { Change, Store } from "../../../../manager/store/store.ts";
import { volumeView, VOLUME_HOMES } from "../../../../manager/volumes/volume-records.ts";
import { makeKeptImage, type KeptImage } from "../../../../model/generated/types.ts";
import { keptBytes, keptKey } from "../../../../model/images/kept.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { retry } from "../../../../system/async/retry.ts";
import { watchStore } from "../../../../system/async/watch-store.ts";
import type { Context } from "../../../../system/context.ts";
import type { Channel } from "../../../../system/rpc.ts";
import type { BlobFiles } from "../../../../system/storage/blob-files.ts";
import { KeptImagesService } from "../../../../wire/generated/services.ts";
import { keepJobs, type KeepJob } from "../../core/keep-jobs.ts";
import { hasStarted } from "../../core/uses.ts";
import type { BlobPin, LocalBlobs } from "../store/local-blobs.ts";
import { isTransient } from "../store/publish.ts";

/** Each pass reads all services. */
const BATCH_DELAY_MS = 500;
const RETRY = { firstMs: 15_000, maxMs: 3_600_000 };
/** Also the shortest interval between two copies of a tag. */
const SPACE_RETRY = { firstMs: 60_000, maxMs: 6 * 3_600_000 };
const LEADER_RETRY = { firstMs: 500, maxMs: 15_000 };
const LEADER_TIMEOUT_MS = 10_000;

export interface CaptureTarget {
  readonly files: BlobFiles;
  readonly pin: BlobPin;
  /** The records whose copies this manager holds. */
  readonly held: readonly KeptImage[];
}

export type Captured = Pick<KeptImage, "copy" | "imageId">;
/** Seam that writes an image's blobs, from an engine or a registry. */
export type Capture = (
  job: KeepJob,
  target: CaptureTarget,
  signal: AbortSignal,
) => Promise<Captured>;

interface KeeperDeps extends Pick<Context, "clock" | "log"> {
  readonly nodeId: string;
  readonly store: Store;
  readonly blobs: LocalBlobs;
  readonly capture: Capture;
  readonly leader: () => Channel;
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

/** Defers the next attempt of a job, unless its login or its source changes, or it gets more room. */
interface Pause {
  readonly job: KeepJob;
  readonly untilMs: number;
  /** Replaces `untilMs` once the record is deleted. */
  readonly earliestMs: number;
  readonly failureCount: number;
  /** Infinite unless the attempt lacked space. */
  readonly roomBytes: number;
}

/** Makes this manager's share of the kept copies, one at a time. The other managers then fetch them. */
export class ImageKeeper {
  readonly #deps: KeeperDeps;
  readonly #pauses = new Map<string, Pause>();

  constructor(deps: KeeperDeps) {
    this.#deps = deps;
  }

  /** Never fails, because no problem with images may stop the manager. */
  async run(signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.#deps;
    using changed = watchStore(store, changesJobs);
    while (!signal.aborted) {
      const ms = await this.#step(signal).catch((error: unknown) => {
        if (!signal.aborted) log.warn("cannot keep images, retrying", { error });
        return RETRY.firstMs;
      });
      if (ms === 0) continue;
      await changed.wait(signal, ms === Infinity ? undefined : { clock, ms });
      await clock.sleep(BATCH_DELAY_MS, signal);
    }
  }

  /** Makes at most one attempt, and returns the time until the next. */
  async #step(signal: AbortSignal): Promise<number> {
    const delayMs = Math.min(...this.#jobs().map((job) => this.#delayOf(job)));
    if (delayMs > 0) return delayMs;
    // Waits for a leader that can record the copy. The store may also be replaying its log.
    await this.#askLeader(signal, (leader, inner) =>
      leader.unary(KeptImagesService.List, {}, { signal: inner }),
    );
    const job = this.#jobs().find((each) => this.#delayOf(each) === 0);
    if (job) await this.#attempt(job, signal);
    return 0;
  }

  #jobs(): readonly KeepJob[] {
    const { store, nodeId, clock } = this.#deps;
    const jobs = store.view((tx) => keepJobs(volumeView(tx), keptView(tx), nodeId));
    const keys = new Set(jobs.map(({ id }) => keptKey(id)));
    for (const [key, { untilMs }] of this.#pauses)
      if (!keys.has(key) && untilMs <= clock.monotonicMs()) this.#pauses.delete(key);
    return jobs;
  }

  #delayOf(job: KeepJob): number {
    const { store, clock } = this.#deps;
    const pause = this.#pauses.get(keptKey(job.id));
    if (!pause || pause.job.registryAuth !== job.registryAuth) return 0;
    if (pause.job.limitBytes !== job.limitBytes || (job.task && !pause.job.task)) return 0;
    if (pause.roomBytes < Infinity && this.#roomBytes(job) > pause.roomBytes) return 0;
    const isRecorded = store.view((tx) => keptView(tx).recordOf(job.id)) !== undefined;
    return Math.max(0, (isRecorded ? pause.untilMs : pause.earliestMs) - clock.monotonicMs());
  }

  #roomBytes({ limitBytes }: KeepJob): number {
    const used = this.#deps.store.view(keptImages).filter(({ copy }) => !copy?.unusedSince);
    return limitBytes - keptBytes(used);
  }

  async #attempt(job: KeepJob, signal: AbortSignal): Promise<void> {
    const { store, blobs, capture, nodeId, log } = this.#deps;
    const fields = { image: job.id.source, platform: job.id.platform };
    const record = (result: Partial<KeptImage>): Promise<void> =>
      this.#askLeader(signal, (leader, inner) =>
        leader.unary(KeptImagesService.Record, makeKeptImage({ ...job.id, ...result }), {
          signal: inner,
        }),
      );
    const held = store.view(keptImages).filter(({ copy }) => copy?.holderIds.includes(nodeId));
    const pin = blobs.pin();
    try {
      await record(await capture(job, { files: blobs.files, pin, held }, signal));
      log.info("kept an image", fields);
      this.#pause(job, "none");
    } catch (error) {
      signal.throwIfAborted();
      log.info("cannot keep an image", { ...fields, reason: messageOf(error) });
      this.#pause(job, errorCodeOf(error) === "resourceExhausted" ? "space" : "other");
      await record({ error: messageOf(error) });
    } finally {
      pin.release();
    }
  }

  #pause(job: KeepJob, failure: "none" | "space" | "other"): void {
    const [key, nowMs] = [keptKey(job.id), this.#deps.clock.monotonicMs()];
    const failureCount = failure === "none" ? 0 : (this.#pauses.get(key)?.failureCount ?? 0) + 1;
    const delayMs = backoffMs(failure === "other" ? RETRY : SPACE_RETRY, failureCount || 1);
    this.#pauses.set(key, {
      job,
      failureCount,
      untilMs: nowMs + delayMs,
      earliestMs: nowMs + RETRY.firstMs,
      roomBytes: failure === "space" ? this.#roomBytes(job) : Infinity,
    });
  }

  /** Retries until a leader accepts or refuses the call. Afterwards this manager's store has its write. */
  #askLeader(
    signal: AbortSignal,
    call: (leader: Channel, signal: AbortSignal) => Promise<unknown>,
  ): Promise<void> {
    const { clock, leader, barrier } = this.#deps;
    const backoff = (error: unknown, failureCount: number): number | undefined =>
      isTransient(error) || errorCodeOf(error) === "unimplemented"
        ? backoffMs(LEADER_RETRY, failureCount)
        : undefined;
    return retry({ clock, signal, backoff }, () =>
      withDeadline(clock, LEADER_TIMEOUT_MS, signal, async (inner) => {
        await call(leader(), inner);
        await barrier(inner);
      }),
    );
  }
}

function changesJobs(change: Change): boolean {
  if (change.kind === "task") return hasStarted(change.object);
  if (change.kind !== "resource") return ["service", "node", "cluster"].includes(change.kind);
  return KEPT_IMAGES.isChangedBy(change) || VOLUME_HOMES.isChangedBy(change);
}
