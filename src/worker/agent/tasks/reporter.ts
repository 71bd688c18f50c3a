import { OperationalError, errorCodeOf } from "../../../base/errors.ts";
import { makeUpdateTaskStatusRequest, type TaskStatus } from "../../../model/generated/types.ts";
import { withShortTexts } from "../../../model/task/task-status.ts";
import { withDeadline } from "../../../system/async/deadline.ts";
import type { Channel } from "../../../system/rpc.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { Context } from "../../../system/context.ts";
import { DispatcherService } from "../../../wire/generated/services.ts";

export interface ReporterDeps extends Pick<Context, "clock" | "log"> {
  readonly rpcTimeoutMs: number;
}

/** Status changes within this window are sent in one call. */
const COALESCE_MS = 5;
/** Longest delay of an intermediate status. Many tasks run by then, which saves Raft entries. */
const INTERMEDIATE_MS = 500;
const MAX_PER_CALL = 100;
const BUSY_RETRY_MS = 200;

/**
 * Sends the latest status of each task to the manager, retrying until it is accepted. Resends all
 * statuses in each new session, because a new leader may not have received them.
 */
export class Reporter {
  readonly #deps: ReporterDeps;
  readonly #wake = new Wake();
  readonly #statuses = new Map<string, TaskStatus>();
  readonly #unsent = new Set<string>();
  readonly #urgent = new Wake();

  constructor(deps: ReporterDeps) {
    this.#deps = deps;
  }

  get hasUnsent(): boolean {
    return this.#unsent.size > 0;
  }

  /** Queues a status, unless a later state is already recorded. */
  report(taskId: string, status: TaskStatus, { mayWait } = { mayWait: false }): void {
    const known = this.#statuses.get(taskId);
    if (known !== undefined && known.state > status.state) return;
    this.#statuses.set(taskId, withShortTexts(status));
    this.#unsent.add(taskId);
    this.#wake.set();
    if (!mayWait) this.#urgent.set();
  }

  forget(taskId: string): void {
    this.#statuses.delete(taskId);
    this.#unsent.delete(taskId);
  }

  /** Reports to one session until `signal` aborts. Throws when the session cannot be used. */
  async run(channel: Channel, sessionId: string, signal: AbortSignal): Promise<void> {
    for (const taskId of this.#statuses.keys()) this.#unsent.add(taskId);
    this.#wake.set();
    this.#urgent.set();
    for (;;) {
      await this.#wake.wait(signal);
      await this.#urgent.wait(signal, { clock: this.#deps.clock, ms: INTERMEDIATE_MS });
      await this.#deps.clock.sleep(COALESCE_MS, signal);
      while (this.#unsent.size > 0 && !signal.aborted) {
        const taskIds = [...this.#unsent].slice(0, MAX_PER_CALL);
        await this.#send(channel, sessionId, taskIds, signal);
      }
      if (signal.aborted) return;
    }
  }

  async #send(
    channel: Channel,
    sessionId: string,
    taskIds: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, log } = this.#deps;
    const updates = taskIds.map((taskId) => ({ taskId, status: this.#statuses.get(taskId) }));
    for (const taskId of taskIds) this.#unsent.delete(taskId);
    try {
      await withDeadline(clock, this.#deps.rpcTimeoutMs, signal, (deadline) =>
        channel.unary(
          DispatcherService.UpdateTaskStatus,
          makeUpdateTaskStatusRequest({ sessionId, updates }),
          { signal: deadline },
        ),
      );
    } catch (error) {
      if (errorCodeOf(error) === "permissionDenied") {
        await this.#sendIndividually(channel, sessionId, taskIds, signal, error);
        return;
      }
      for (const taskId of taskIds) this.#requeue(taskId);
      if (errorCodeOf(error) !== "resourceExhausted") throw error;
      log.warn("the manager is too busy for reports", { retryInMs: BUSY_RETRY_MS });
      await clock.sleep(BUSY_RETRY_MS, signal);
    }
  }

  /**
   * One task in the batch is no longer assigned to this node. Sends the statuses one by one, so
   * that only that task's is dropped.
   */
  async #sendIndividually(
    channel: Channel,
    sessionId: string,
    taskIds: readonly string[],
    signal: AbortSignal,
    error: unknown,
  ): Promise<void> {
    const [only, ...others] = taskIds;
    if (only !== undefined && others.length === 0) {
      this.#deps.log.warn("report refused", { taskId: only, error });
      return;
    }
    for (const [index, taskId] of taskIds.entries()) {
      if (signal.aborted) {
        for (const rest of taskIds.slice(index)) this.#requeue(rest);
        throw new OperationalError("cancelled", "The session ended");
      }
      await this.#send(channel, sessionId, [taskId], signal);
    }
  }

  #requeue(taskId: string): void {
    if (this.#statuses.has(taskId)) this.#unsent.add(taskId);
  }
}
