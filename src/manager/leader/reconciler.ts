import { OperationalError } from "../../base/errors.ts";
import type { Change, ReadTx, WriteTx } from "../store/store.ts";
import { WorkQueue } from "./work-queue.ts";
import type { LoopDeps } from "./loop-deps.ts";

/**
 * One reason for which the store must be put right, key by key. Whatever it looks at is the state as
 * it is, never what happened to it: looking once more is always safe.
 */
export interface Reconciler {
  readonly name: string;
  /** What a new leader, and the slow pass, looks at. */
  allKeys(tx: ReadTx): Iterable<string>;
  /** What a change makes worth a look; called after the commit. */
  keysFor(change: Change, tx: ReadTx): Iterable<string>;
  /**
   * Puts one key right, within about `MAX_WRITES` writes. Gives in how many ms to look again: 0 when
   * there is more to do, undefined when only a change can make a difference.
   */
  reconcile(tx: WriteTx, key: string): number | undefined;
  /** How long keys are gathered before the first is looked at. */
  readonly batchDelayMs?: number;
}

/** How many writes belong in one transaction: an entry of the log must not grow too large. */
export const MAX_WRITES = 250;

/** How many keys are looked at side by side; they leave in one entry. */
const KEYS_PER_BATCH = 256;

/** Whatever a change did not tell is found by looking at everything, now and then. */
const RESYNC_INTERVAL_MS = 30_000;

const RETRY_MS = 500;

/** A key that took this long rests so many times as long before it is looked at again. */
const SLOW_RECONCILE_MS = 4;
const THROTTLE_FACTOR = 4;
const MAX_THROTTLE_MS = 2000;

/** While this manager leads: looks at every key that a change concerns, and at all now and then. */
export async function runReconciler(
  reconciler: Reconciler,
  deps: LoopDeps,
  signal: AbortSignal,
): Promise<void> {
  const { store, clock } = deps;
  const queue = new WorkQueue<string>(clock);
  const stopListening = store.onCommit(({ changes }) =>
    store.view((tx) => {
      for (const change of changes) {
        for (const key of reconciler.keysFor(change, tx)) queue.add(key);
      }
    }),
  );
  // A new leader starts from what is, not from what it saw happen.
  let cancelResync = (): void => undefined;
  const resync = (): void => {
    store.view((tx) => {
      for (const key of reconciler.allKeys(tx)) queue.add(key);
    });
    cancelResync = clock.after(RESYNC_INTERVAL_MS, resync);
  };
  try {
    resync();
    while (!signal.aborted) {
      await queue.wait(signal);
      if (reconciler.batchDelayMs !== undefined) await clock.sleep(reconciler.batchDelayMs, signal);
      if (signal.aborted) break;
      const keys = queue.take(KEYS_PER_BATCH);
      await Promise.all(keys.map((key) => reconcileOne(reconciler, key, queue, deps, signal)));
      // Looks that change nothing wait for nothing: without this many thousands are one turn.
      await clock.sleep(0, signal);
    }
  } finally {
    cancelResync();
    stopListening();
    queue.close();
  }
}

async function reconcileOne(
  reconciler: Reconciler,
  key: string,
  queue: WorkQueue<string>,
  { store, clock, log }: LoopDeps,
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
    // What is dear to look at is looked at seldom while it only changes: never most of the time.
    if (requeueAfterMs !== 0 && elapsedMs >= SLOW_RECONCILE_MS)
      queue.throttle(key, Math.min(THROTTLE_FACTOR * elapsedMs, MAX_THROTTLE_MS));
    if (requeueAfterMs !== undefined) queue.addAfter(key, requeueAfterMs);
  } catch (error) {
    if (signal.aborted) return;
    queue.addAfter(key, RETRY_MS);
    // A bug with one key must not keep the others waiting: it is a person's to look at.
    const fields = { reason: `${reconciler.name} ${key}`, error };
    if (error instanceof OperationalError) log.warn("reconciliation failed", fields);
    else log.error("reconciliation failed", fields);
  }
}
