import { deepEqual } from "../../base/object/deep-equal.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Task, TaskStatus } from "../../model/generated/types.ts";
import { timestampOf } from "../../model/time.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { Store, WriteTx } from "../store/store.ts";
import { updateTask } from "../store/update-task.ts";

export interface StatusWriterDeps extends Pick<Context, "clock" | "log"> {
  readonly store: Store;
  /** This manager's node id, recorded in `appliedBy`. */
  readonly managerId: string;
  readonly flushMs: number;
  readonly maxPending: number;
  readonly maxPerWrite: number;
}

const RETRY_MS = 500;

/**
 * Writes the latest reported status of each task to the store in batches. Statuses accumulate while
 * a write is in flight, so a busy store gets larger writes instead of more writes.
 */
export class StatusWriter {
  readonly #deps: StatusWriterDeps;
  readonly #wake = new Wake();
  #pending = new Map<string, TaskStatus>();

  constructor(deps: StatusWriterDeps) {
    this.#deps = deps;
  }

  /** Queues a status. Throws `resourceExhausted` if the queue is full; the agent then retries. */
  add(taskId: string, status: TaskStatus): void {
    const waiting = this.#pending.get(taskId);
    if (waiting !== undefined && waiting.state > status.state) return;
    if (waiting === undefined && this.#pending.size >= this.#deps.maxPending) {
      throw new OperationalError(
        "resourceExhausted",
        `Too many task statuses are queued: ${this.#pending.size}; try again later`,
      );
    }
    this.#pending.set(taskId, status);
    this.#wake.set();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, log, flushMs } = this.#deps;
    for (;;) {
      await this.#wake.wait(signal);
      await clock.sleep(flushMs, signal);
      if (signal.aborted) return;
      const batch = [...this.#pending];
      this.#pending = new Map();
      try {
        await this.#writeAll(batch);
      } catch (error) {
        if (signal.aborted) return;
        log.warn("task states not written", { count: batch.length, retryInMs: RETRY_MS, error });
        this.#requeue(batch);
        await clock.sleep(RETRY_MS, signal);
      }
    }
  }

  /**
   * Keeps one transaction in flight and one queued. More would only block the event loop for
   * longer.
   */
  async #writeAll(batch: readonly (readonly [string, TaskStatus])[]): Promise<void> {
    const { maxPerWrite } = this.#deps;
    let from = 0;
    const writeNext = async (): Promise<void> => {
      while (from < batch.length) {
        const chunk = batch.slice(from, from + maxPerWrite);
        from += maxPerWrite;
        await this.#write(chunk);
      }
    };
    const outcomes = await Promise.allSettled([writeNext(), writeNext()]);
    for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  }

  async #write(chunk: readonly (readonly [string, TaskStatus])[]): Promise<void> {
    const { store, clock, managerId } = this.#deps;
    await store.update(
      (tx) => {
        const appliedAt = timestampOf(clock.wallMs());
        for (const [taskId, status] of chunk) {
          applyStatus(tx, taskId, { ...status, appliedBy: managerId, appliedAt });
        }
      },
      { divisible: true },
    );
  }

  #requeue(batch: readonly (readonly [string, TaskStatus])[]): void {
    const newer = this.#pending;
    this.#pending = new Map(batch);
    for (const [taskId, status] of newer) {
      const older = this.#pending.get(taskId);
      if (older === undefined || older.state <= status.state) this.#pending.set(taskId, status);
    }
    this.#wake.set();
  }
}

/** Ignores deleted tasks, state regressions and duplicate reports. */
function applyStatus(tx: WriteTx, taskId: string, status: TaskStatus): void {
  const task = tx.tasks.get(taskId);
  if (task === undefined || !advances(task, status)) return;
  updateTask(tx, { ...task, status });
}

function advances(task: Task, status: TaskStatus): boolean {
  const current = task.status;
  if (status.state < current.state) return false;
  const { appliedAt, appliedBy } = current;
  return !deepEqual(current, { ...status, appliedAt, appliedBy });
}
