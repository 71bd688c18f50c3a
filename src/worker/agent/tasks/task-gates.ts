import { messageOf } from "../../../base/errors.ts";
import { TaskState, type Task } from "../../../model/generated/types.ts";
import type { Context } from "../../../system/context.ts";
import { RepeatedWarning } from "../../../system/repeated-warning.ts";
import type { Gates } from "../../engine/gates.ts";
import { WAIVED } from "../../../model/node/leases.ts";

/** A host that cannot create a gate seldom changes. */
const CREATE_RETRY_MS = 60_000;
/** A daemon that was frozen has failed only once, however long ago that was. */
const MIN_FAILURES = 3;

export interface TaskGatesDeps extends Pick<Context, "clock" | "log"> {
  readonly gates: Gates | undefined;
  readonly onWorking: () => void;
  /** Called if the gate has failed for a whole lease, and so keeps the task's network closed. */
  readonly onStuck: (task: Task) => void;
}

export interface GateGrant {
  readonly untilMs: number;
  readonly leaseMs: number;
  readonly allowsGate: boolean;
}

interface Progress {
  readonly warning: RepeatedWarning;
  inFlight?: Promise<void> | undefined;
  /** A grant that arrived during the call in flight. */
  next?: GateGrant | undefined;
  isWorking?: boolean;
  failures?: { count: number; sinceMs: number } | undefined;
  retryAtMs?: number;
}

/** Keeps each gate open for its lease. It works in the background, so that a slow nft delays no renewal. */
export class TaskGates {
  readonly #deps: TaskGatesDeps;
  readonly #progress = new Map<string, Progress>();

  constructor(deps: TaskGatesDeps) {
    this.#deps = deps;
  }

  isWorking(taskId: string): boolean {
    return this.#progress.get(taskId)?.isWorking === true;
  }

  onGrant(task: Task, grant: GateGrant): void {
    const { gates, clock, log } = this.#deps;
    const progress = this.#progress.get(task.id) ?? {
      warning: new RepeatedWarning(log, "cannot tie a task's network to its lease"),
    };
    const isDue = clock.monotonicMs() >= (progress.retryAtMs ?? -Infinity);
    const isWanted = grant.allowsGate && isDue && task.status.state === TaskState.RUNNING;
    if (!gates || !(isWanted || gates.has(task.id))) return;
    this.#progress.set(task.id, progress);
    progress.next = grant;
    if (isEndless(grant)) progress.isWorking = false;
    progress.inFlight ??= this.#follow(gates, task, progress);
  }

  async settled(): Promise<void> {
    for (const { inFlight } of this.#progress.values()) await inFlight;
  }

  forget(taskId: string): void {
    this.#progress.delete(taskId);
  }

  async #follow(gates: Gates, task: Task, progress: Progress): Promise<void> {
    const containerId = task.status.container?.containerId ?? "";
    // A grant stays valid after its session has ended.
    const never = new AbortController().signal;
    while (progress.next) {
      const grant = progress.next;
      const { untilMs, leaseMs } = grant;
      progress.next = undefined;
      await gates.open({ taskId: task.id, containerId, untilMs }, never).then(
        () => this.#succeeded(progress, grant),
        (error: unknown) => this.#failed(task, progress, leaseMs, error),
      );
    }
    progress.inFlight = undefined;
  }

  #succeeded(progress: Progress, grant: GateGrant): void {
    const isWorking = !isEndless(grant) && !isEndless(progress.next);
    if (isWorking && !progress.isWorking) this.#deps.onWorking();
    [progress.isWorking, progress.failures] = [isWorking, undefined];
    progress.warning.succeeded();
  }

  #failed(task: Task, progress: Progress, leaseMs: number, error: unknown): void {
    if (this.#progress.get(task.id) !== progress) return;
    const nowMs = this.#deps.clock.monotonicMs();
    [progress.isWorking, progress.retryAtMs] = [false, nowMs + CREATE_RETRY_MS];
    progress.warning.failed(messageOf(error), { taskId: task.id });
    if (!this.#deps.gates?.has(task.id)) return;
    const failures = (progress.failures ??= { count: 0, sinceMs: nowMs });
    if (++failures.count >= MIN_FAILURES && nowMs - failures.sinceMs >= leaseMs)
      this.#deps.onStuck(task);
  }
}

/** A gate that is open for a waived lease enforces nothing until a later call has shortened it. */
function isEndless(grant: GateGrant | undefined): boolean {
  return grant?.untilMs === WAIVED.stopAtMs;
}
