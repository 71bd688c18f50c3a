import { OperationalError } from "../../base/errors.ts";
import type { Change, ReadTx, WriteTx } from "../store/store.ts";
import type { Task } from "../../model/generated/types.ts";
import { TASKS_PER_TURN } from "../../system/async/pacing.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { WorkQueue } from "./work-queue.ts";
import type { LeaderDeps } from "./loop-deps.ts";

/**
 * A level-triggered control loop over string keys. `reconcile` reads only the current state and is
 * idempotent, so extra calls are safe.
 */
export interface Reconciler {
  readonly name: string;
  /** Returns the keys to reconcile at startup and on each resync. */
  allKeys?(tx: ReadTx): Iterable<string>;
  /** Adds to `allKeys`. It is called for every task, over several event-loop turns. */
  readonly resyncKeyOf?: (task: Task, tx: ReadTx) => string | undefined;
  /** Returns the keys affected by a committed change. */
  keysFor(change: Change, tx: ReadTx): Iterable<string>;
  /**
   * Reconciles one key with at most about `MAX_WRITES` writes. Returns the requeue delay in
   * milliseconds: 0 if work remains, undefined to wait for the next change.
   */
  reconcile(tx: WriteTx, key: string): number | undefined;
  /** Time to collect more keys before processing a batch. */
  readonly batchDelayMs?: number;
}

/** Keys reconciled concurrently, so that their writes share a group commit. */
const KEYS_PER_BATCH = 256;

/**
 * A resync reconciles every key, in case a change was missed. It also retries failed allocations for
 * nodes and networks, and applies a lowered task history limit.
 */
const RESYNC_INTERVAL_MS = 30_000;

const RETRY_MS = 500;

/** A key that takes at least this long is throttled for `THROTTLE_FACTOR` times its duration. */
const SLOW_RECONCILE_MS = 4;
const THROTTLE_FACTOR = 4;
const MAX_THROTTLE_MS = 2000;

/**
 * Runs the reconciler on every commit and resync until `signal` aborts. `resyncOffsetMs` is added
 * to the resync interval.
 */
export async function runReconciler(
  reconciler: Reconciler,
  deps: LeaderDeps,
  signal: AbortSignal,
  resyncOffsetMs: number,
): Promise<void> {
  const { store, clock } = deps;
  const queue = new WorkQueue<string>(clock);
  using _commits = followStore(store, (changes) =>
    store.view((tx) => {
      for (const change of changes) {
        for (const key of reconciler.keysFor(change, tx)) queue.add(key);
      }
    }),
  );
  // The first resync picks up work left by the previous leader.
  let cancelResync = (): void => undefined;
  const resync = (): void => {
    store.view((tx) => {
      for (const key of reconciler.allKeys?.(tx) ?? []) queue.add(key);
    });
    queueTaskKeys(reconciler, queue, deps, signal).catch((error: unknown) =>
      deps.log.error("resync failed", { reconciler: reconciler.name, error }),
    );
    cancelResync = clock.after(RESYNC_INTERVAL_MS + resyncOffsetMs, resync);
  };
  try {
    resync();
    while (!signal.aborted) {
      await queue.wait(signal);
      if (reconciler.batchDelayMs !== undefined) await clock.sleep(reconciler.batchDelayMs, signal);
      if (signal.aborted) break;
      const keys = queue.take(KEYS_PER_BATCH);
      await Promise.all(keys.map((key) => reconcileOne(reconciler, key, queue, deps, signal)));
      // Yield explicitly: reconciling without writes does no I/O and could starve the event loop.
      await clock.sleep(0, signal);
    }
  } finally {
    cancelResync();
    queue.close();
  }
}

/** Tasks that change during the scan are covered by `keysFor`. */
async function queueTaskKeys(
  { resyncKeyOf }: Reconciler,
  queue: WorkQueue<string>,
  { store, clock }: LeaderDeps,
  signal: AbortSignal,
): Promise<void> {
  if (!resyncKeyOf) return;
  const tasks = store.view((tx) => tx.tasks.all());
  for (let from = 0; from < tasks.length && !signal.aborted; from += TASKS_PER_TURN) {
    store.view((tx) => {
      for (const task of tasks.slice(from, from + TASKS_PER_TURN)) {
        const key = resyncKeyOf(task, tx);
        if (key !== undefined) queue.add(key);
      }
    });
    if (from + TASKS_PER_TURN < tasks.length) await clock.sleep(0, signal);
  }
}

async function reconcileOne(
  reconciler: Reconciler,
  key: string,
  queue: WorkQueue<string>,
  { store, clock, log }: LeaderDeps,
  signal: AbortSignal,
): Promise<void> {
  let elapsedMs = 0;
  try {
    const requeueAfterMs = await store.update(
      (tx) => {
        const startMs = clock.monotonicMs();
        const delayMs = reconciler.reconcile(tx, key);
        elapsedMs = clock.monotonicMs() - startMs;
        return delayMs;
      },
      { divisible: true },
    );
    // Throttle slow keys: one that changes constantly must not dominate the loop.
    if (requeueAfterMs !== 0 && elapsedMs >= SLOW_RECONCILE_MS)
      queue.throttle(key, Math.min(THROTTLE_FACTOR * elapsedMs, MAX_THROTTLE_MS));
    if (requeueAfterMs !== undefined) queue.addAfter(key, requeueAfterMs);
  } catch (error) {
    if (signal.aborted) return;
    queue.addAfter(key, RETRY_MS);
    // Log instead of throwing, so that a bug with one key does not block the others.
    const fields = { reconciler: reconciler.name, workKey: key, error };
    if (error instanceof OperationalError) log.warn("reconciliation failed", fields);
    else log.error("reconciliation failed", fields);
  }
}
