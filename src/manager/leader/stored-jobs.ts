import { OperationalError } from "../../base/errors.ts";
import { childController } from "../../system/async/deadline.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import type { Context } from "../../system/context.ts";
import type { Change, ReadTx, Store } from "../store/store.ts";

/** Work that the store asks for, and that takes longer than the one transaction of a `Reconciler`. */
export interface StoredJobs<Job> {
  /** Log message for an exception. */
  readonly failure: string;
  isAffectedBy(change: Change): boolean;
  /** Runs before each `plan`. */
  prepare?(): Promise<void>;
  /** Returns the due jobs, the most urgent first, and the wall-clock time when more become due. */
  plan(tx: ReadTx): { readonly jobs: readonly Job[]; readonly wakeAtMs?: number };
  /** Only one job runs for each key. */
  keyOf(job: Job): string;
  /** A running job is aborted once this is false. By default it runs to its end. */
  isWanted?(tx: ReadTx, job: Job): boolean;
  /** Must store its result or wait: it starts again at once if `plan` still returns it. */
  run(job: Job, signal: AbortSignal): Promise<void>;
  readonly maxRunning?: number;
  /** Limits the passes during a burst of commits. */
  readonly pauseMs?: number;
  /** Replaces `RETRY_MS` after an exception that is not an `OperationalError`. */
  readonly unexpectedRetryMs?: number;
}

const RETRY_MS = 1000;
/** A change may have been missed, or the wall clock may have jumped. */
const RESYNC_INTERVAL_MS = 60_000;

/** Runs the jobs, including those of earlier leaders. After `term` aborts, waits for their end. */
export async function runStoredJobs<Job>(
  { store, clock, log }: Pick<Context, "clock" | "log"> & { store: Omit<Store, "update"> },
  kind: StoredJobs<Job>,
  term: AbortSignal,
): Promise<void> {
  using changed = watchStore(store, (change) => kind.isAffectedBy(change));
  const running = new Map<string, { job: Job; controller: AbortController }>();
  const work = new WaitGroup();
  const backOff = async (error: unknown, signal: AbortSignal): Promise<void> => {
    if (signal.aborted) return;
    const isExpected = error instanceof OperationalError;
    log[isExpected ? "warn" : "error"](kind.failure, { error });
    await clock.sleep(isExpected ? RETRY_MS : (kind.unexpectedRetryMs ?? RETRY_MS), signal);
  };
  const attempt = async (job: Job): Promise<void> => {
    const { controller, release } = childController(term);
    running.set(kind.keyOf(job), { job, controller });
    try {
      await kind.run(job, controller.signal);
    } catch (error) {
      await backOff(error, controller.signal);
    }
    controller.abort();
    release();
    running.delete(kind.keyOf(job));
    changed.set();
  };
  while (!term.aborted) {
    try {
      if (kind.prepare) await kind.prepare();
      if (term.aborted) break;
      // No `await` until the jobs have started: one that ended in between would run twice.
      for (const { job, controller } of running.values())
        if (store.view((tx) => kind.isWanted?.(tx, job)) === false) controller.abort();
      const { jobs, wakeAtMs = Infinity } = store.view((tx) => kind.plan(tx));
      for (const job of jobs)
        if (running.size < (kind.maxRunning ?? Infinity) && !running.has(kind.keyOf(job)))
          work.start(attempt(job));
      const ms = Math.max(0, Math.min(wakeAtMs - clock.wallMs(), RESYNC_INTERVAL_MS));
      await changed.wait(term, { clock, ms });
      if (kind.pauseMs !== undefined) await clock.sleep(kind.pauseMs, term);
    } catch (error) {
      await backOff(error, term);
    }
  }
  await work.settled();
}
