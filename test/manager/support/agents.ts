import { TaskState, makeTaskStatus, type Task } from "../../../src/model/generated/types.ts";
import { isTerminal } from "../../../src/model/task/task-state.ts";
import { timestampOf } from "../../../src/model/time.ts";
import { byId } from "../../../src/manager/store/sorted-objects.ts";
import type { Store } from "../../../src/manager/store/store.ts";
import type { Clock } from "../../../src/system/clock.ts";

/**
 * Simulates all agents and the dispatcher by stepping assigned tasks towards their desired state.
 * Tasks on unplugged nodes make no progress.
 */
export class Agents {
  readonly #store: Store;
  readonly #clock: Clock;
  readonly #unplugged = new Set<string>();
  /** Kept from the commits, so that a test can count the leader's reads of the store. */
  readonly #running = new Map<string, Task>();
  /** Duration of each state transition. */
  stepMs = 5;
  /** Returns the state in which a running task ends, or undefined to keep it running. */
  exitState: (task: Task) => TaskState | undefined = () => undefined;
  /** Return true to reject a task during preparation, as for a missing image. */
  shouldReject: (task: Task) => boolean = () => false;
  /** The error that a rejected task reports. */
  rejection = "";
  /** Number of running tasks after each commit. */
  readonly history: { readonly atMs: number; readonly running: number }[] = [];

  constructor(store: Store, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
    store.onCommit(({ changes }) => {
      for (const { kind, action, object } of changes) {
        if (kind !== "task") continue;
        this.#running.delete(object.id);
        if (action === "remove") continue;
        if (object.status.state === TaskState.RUNNING) this.#running.set(object.id, object);
        this.#scheduleStep(object.id);
      }
      this.history.push({ atMs: clock.monotonicMs(), running: this.#running.size });
    });
  }

  running(): readonly Task[] {
    return [...this.#running.values()].sort(byId);
  }

  unplug(nodeId: string): void {
    this.#unplugged.add(nodeId);
  }

  plugIn(nodeId: string): void {
    this.#unplugged.delete(nodeId);
    this.#store.view((tx) => {
      for (const { id } of tx.tasks.onNode(nodeId)) this.#scheduleStep(id);
    });
  }

  #scheduleStep(taskId: string): void {
    this.#clock.after(this.stepMs, () => void this.#step(taskId).catch(() => undefined));
  }

  async #step(taskId: string): Promise<void> {
    const due = this.#store.view((tx) => {
      const task = tx.tasks.get(taskId);
      return task && this.#nextState(task);
    });
    if (due === undefined) return;
    await this.#store.update((tx) => {
      const task = tx.tasks.get(taskId);
      const state = task && this.#nextState(task);
      if (!task || state === undefined) return;
      const at = timestampOf(this.#clock.wallMs());
      const message = state === TaskState.REJECTED ? "preparing" : task.status.message;
      const status = makeTaskStatus({
        ...task.status,
        state,
        message,
        err: state === TaskState.REJECTED && this.rejection ? this.rejection : task.status.err,
        timestamp: at,
        appliedAt: at,
      });
      tx.update("task", { ...task, status });
    });
  }

  #nextState(task: Task): TaskState | undefined {
    const state = task.status?.state ?? TaskState.NEW;
    if (state < TaskState.ASSIGNED || isTerminal(state)) return undefined;
    if (this.#unplugged.has(task.nodeId)) return undefined;
    if (task.desiredState > TaskState.COMPLETE) return TaskState.SHUTDOWN;
    if (state < TaskState.READY)
      return this.shouldReject(task) ? TaskState.REJECTED : TaskState.READY;
    if (task.desiredState === TaskState.READY) return undefined;
    if (state < TaskState.RUNNING) return TaskState.RUNNING;
    return this.exitState(task);
  }
}
