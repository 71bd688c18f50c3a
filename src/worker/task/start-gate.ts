import { assert } from "../../base/assert.ts";
import { TaskState, type NodeDescription, type Task } from "../../model/generated/types.ts";
import { StartOrder } from "../../model/task/start-order.ts";
import { isTerminal } from "../../model/task/task-state.ts";

/**
 * Keeps a task from starting until the containers that precede it on this node have ended. It goes
 * by the node's own records and the engine's list, because the leader may have given up or deleted
 * a task whose container still runs.
 */
export class StartGate {
  readonly #order = new StartOrder();
  readonly #wake: (taskId: string) => void;
  /** Tasks that the leader has declared ended or has unassigned. They are being stopped. */
  readonly #abandoned = new Set<string>();
  /** Running containers of tasks that have ended or are unknown. */
  readonly #strays = new Map<string, Task | undefined>();
  /** Tasks that wait for the first list, or for unknown containers, whose slots are unknown too. */
  readonly #blocked = new Set<string>();
  #unknownCount = 0;
  #hasListed = false;

  /** `wake` is called when a task that was refused should ask again. */
  constructor(wake: (taskId: string) => void) {
    this.#wake = wake;
  }

  /** True while only another list can show that a container has ended. */
  get needsList(): boolean {
    return this.#strays.size + this.#abandoned.size > 0;
  }

  setNode(node: NodeDescription): void {
    this.#order.setNode(node);
  }

  mayStart(task: Task): boolean {
    if (this.#hasListed && this.#unknownCount === 0)
      return this.#order.findBlocker(task) === undefined;
    this.#blocked.add(task.id);
    return false;
  }

  /** Says why `mayStart` refuses the task, if it does. */
  obstacleOf(task: Task): string | undefined {
    if (!this.#hasListed) return "the engine to list its containers";
    if (this.#unknownCount > 0) return "the containers of unknown tasks to stop";
    const blocker = this.#order.findBlocker(task);
    return blocker && `the container of task ${blocker.id} to stop`;
  }

  /** Call it with the local version of a task whenever that changes. */
  onChanged(task: Task): void {
    const hasEnded = isTerminal(task.status.state);
    if (hasEnded) this.#abandoned.delete(task.id);
    if (this.#strays.has(task.id)) return;
    const isStopping = task.desiredState >= TaskState.SHUTDOWN || this.#abandoned.has(task.id);
    if (hasEnded) this.#vacate(task.id);
    else this.#order.occupy(task, isStopping);
  }

  /** An abandoned task is being stopped, whatever its desired state says. */
  setAbandoned(task: Task, isAbandoned: boolean): void {
    if (isAbandoned) this.#abandoned.add(task.id);
    else this.#abandoned.delete(task.id);
    this.onChanged(task);
  }

  /** The container of an unassigned task has stopped or no longer exists. */
  onRemoved(taskId: string): void {
    this.#abandoned.delete(taskId);
    this.#blocked.delete(taskId);
    this.#dropStray(taskId);
    this.#vacate(taskId);
    this.#releaseWaiting();
  }

  /** Replaces the strays with those of the engine's latest list. Unknown tasks are undefined. */
  onListed(strays: ReadonlyMap<string, Task | undefined>): void {
    for (const taskId of this.#strays.keys()) {
      if (strays.has(taskId)) continue;
      this.#dropStray(taskId);
      this.#vacate(taskId);
    }
    for (const [taskId, task] of strays) {
      if (this.#strays.has(taskId)) continue;
      this.#strays.set(taskId, task);
      if (task === undefined) this.#unknownCount++;
      else this.#order.occupy(task, true);
    }
    assert(this.#unknownCount <= this.#strays.size, "every unknown container is a stray");
    this.#hasListed = true;
    this.#releaseWaiting();
  }

  #dropStray(taskId: string): void {
    const isUnknown = this.#strays.has(taskId) && this.#strays.get(taskId) === undefined;
    if (isUnknown) this.#unknownCount--;
    this.#strays.delete(taskId);
  }

  #vacate(taskId: string): void {
    for (const waitingId of this.#order.vacate(taskId)) this.#wake(waitingId);
  }

  #releaseWaiting(): void {
    if (!this.#hasListed || this.#unknownCount > 0) return;
    for (const taskId of this.#blocked) this.#wake(taskId);
    this.#blocked.clear();
  }
}
