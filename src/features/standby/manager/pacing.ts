import { backoffMs, type Backoff } from "../../../base/backoff.ts";
import type { Step } from "../core/next-step.ts";

/** From the start of one round to the next. A failover loses at most this and the length of a round. */
export const ROUND_MS = 5_000;
/** A home that shuts down waits for a round. */
const LAST_ROUND_MS = 1_000;
const IDLE_ROUND_MS = 10_000;
/** A stream without changes has 105 bytes and the snapshot's name. The smallest change adds about 60. */
const IDLE_BYTES = 140;
/** Visitors can cause this many rounds in a row, and then one per interval. Each writes about 1 MB. */
const EXTRA_ROUNDS = 120;
const EXTRA_ROUND_MS = 1_000;
const COMPARE_MS = 10_000;
const MEASURE_MS = 30_000;
const CHOOSE_MS = 5_000;
const SPREAD_MS = 300_000;

const RETRIES: Readonly<Record<Step, Backoff>> = {
  failOver: { firstMs: 1_000, maxMs: 15_000 },
  copy: { firstMs: 1_000, maxMs: 15_000 },
  compare: { firstMs: COMPARE_MS, maxMs: COMPARE_MS },
  choose: { firstMs: 2_000, maxMs: 30_000 },
  spread: { firstMs: SPREAD_MS, maxMs: 72 * SPREAD_MS },
  renew: { firstMs: 600_000, maxMs: 6 * 3_600_000 },
  refill: { firstMs: 5_000, maxMs: 300_000 },
  measure: { firstMs: MEASURE_MS, maxMs: MEASURE_MS },
  keep: { firstMs: 1_000, maxMs: 15_000 },
  return: { firstMs: 5_000, maxMs: 60_000 },
  retire: { firstMs: 15_000, maxMs: 6 * 3_600_000, factor: 4 },
  drop: { firstMs: 1_000, maxMs: 15_000 },
  switch: { firstMs: 5_000, maxMs: 60_000 },
  relocate: { firstMs: 15_000, maxMs: 60_000 },
};
/** For a step that has failed after it had stopped the services. */
const RESTARTS: Backoff = { firstMs: 60_000, maxMs: 6 * 3_600_000, factor: 5 };

/** When each step of one group may run again, during one term. Times are monotonic. */
export class Pacing {
  /** Rounds in a row that the standby has failed. */
  standbyFaults = 0;
  /** Rounds in a row that either side has failed. */
  rejections = 0;
  /** Rounds in a row in which the standby made no progress. */
  stalls = 0;
  /** True if the latest comparison found a task running on an outdated home. */
  wasRunningOutdated = false;
  /** True if the latest round found no change. That round also frees the last deleted data on both nodes. */
  isIdle = false;
  /** Set by the step in progress. */
  hasStoppedServices = false;
  readonly #dueMs = new Map<Step, number>();
  readonly #failures = new Map<Step, number>();
  /** A token bucket for `hurry`, as the time at which it is full again. */
  #refilledMs = -Infinity;
  #restarts = 0;
  #hasStopped = false;
  #readyIds = "";
  /** When a node last came or went. */
  steadySinceMs = 0;
  #settled: { readonly state: string | undefined; readonly sinceMs: number } | undefined;

  /** Returns for how long `state` has been passed without a change. */
  settledMs(state: string | undefined, nowMs: number): number {
    if (!this.#settled || this.#settled.state !== state) this.#settled = { state, sinceMs: nowMs };
    return nowMs - this.#settled.sinceMs;
  }

  get failedRounds(): number {
    return this.#failures.get("copy") ?? 0;
  }

  /** When a node comes or goes, earlier attempts say nothing about the next. */
  seeReadyNodes(ids: string, nowMs: number): void {
    if (ids === this.#readyIds) return;
    [this.#readyIds, this.steadySinceMs] = [ids, nowMs];
    for (const step of ["copy", "choose"] as const) this.#dueMs.delete(step);
  }

  /** Visitors wait for the round after a shutdown has stopped the tasks, so it is due at once. */
  seeShutDown(hasStopped: boolean): void {
    if (hasStopped && !this.#hasStopped) this.skipPause();
    this.#hasStopped = hasStopped;
  }

  /** Makes a round due, unless the last one failed. Returns false if nothing has changed. */
  skipPause(): boolean {
    return this.failedRounds === 0 && this.#dueMs.delete("copy");
  }

  /** Makes a round due for replies that wait, unless they have caused too many. */
  hurry(nowMs: number): void {
    // They have probably written, so a check for changes would only delay the round.
    this.isIdle = false;
    const refilledMs = Math.max(this.#refilledMs, nowMs) + EXTRA_ROUND_MS;
    if (refilledMs - nowMs <= EXTRA_ROUNDS * EXTRA_ROUND_MS && this.skipPause())
      this.#refilledMs = refilledMs;
  }

  isDue(step: Step, nowMs: number): boolean {
    return (this.#dueMs.get(step) ?? 0) <= nowMs;
  }

  copied(startMs: number, bytes: number, isShuttingDown: boolean): void {
    this.standbyFaults = 0;
    this.rejections = 0;
    this.stalls = 0;
    this.isIdle = bytes < IDLE_BYTES;
    const usualMs = this.isIdle ? IDLE_ROUND_MS : ROUND_MS;
    this.#dueMs.set("copy", startMs + (isShuttingDown ? LAST_ROUND_MS : usualMs));
    this.#dueMs.set("measure", startMs + MEASURE_MS);
  }

  succeeded(step: Step, nowMs: number): void {
    this.#failures.delete(step);
    this.hasStoppedServices = false;
    if (step === "measure") this.#dueMs.set(step, nowMs + MEASURE_MS);
    if (step === "compare") this.#dueMs.set(step, nowMs + COMPARE_MS);
    if (step === "spread") this.#dueMs.set(step, nowMs + SPREAD_MS);
    if (step === "choose") this.#dueMs.set(step, nowMs + CHOOSE_MS);
  }

  failed(step: Step, nowMs: number): void {
    const count = (this.#failures.get(step) ?? 0) + 1;
    this.#failures.set(step, count);
    const delayMs = this.hasStoppedServices
      ? backoffMs(RESTARTS, ++this.#restarts)
      : backoffMs(RETRIES[step], count);
    this.hasStoppedServices = false;
    this.#dueMs.set(step, nowMs + delayMs);
  }
}
