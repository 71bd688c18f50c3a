import type { Task } from "../model/generated/types.ts";
import { isWaitingSuccessor } from "../model/node/hold.ts";
import { groupKey } from "./node-info.ts";

/** Tasks with the same group key, in arrival order, which is usually slot order. */
interface Group {
  readonly key: string;
  /** The set that has the key while the group is untried. */
  readonly queue: Set<string>;
  /** Deleted entries are removed lazily. */
  items: Entry[];
  /** All entries before this index are deleted. */
  head: number;
  /** Number of entries that are still waiting. */
  count: number;
  /** Used to detect entries that arrive out of slot order. */
  lastSlot: number;
  isInOrder: boolean;
}

interface Entry {
  task: Task;
  readonly group: Group;
  isWaiting: boolean;
}

/** Pending tasks, grouped by service and spec version. */
export class WaitingTasks {
  readonly #groups = new Map<string, Group>();
  readonly #waiting = new Map<string, Entry>();
  /** Groups to try next, oldest first. All other groups are known to be unschedulable. */
  readonly #untried = new Set<string>();
  /** Tried before those, so that no other task takes the ports and resources that a hold has freed. */
  readonly #untriedSuccessors = new Set<string>();

  get size(): number {
    return this.#waiting.size;
  }

  get hasUntried(): boolean {
    return this.#untried.size + this.#untriedSuccessors.size > 0;
  }

  /** Adds or updates a task. A new task marks its group as untried. */
  put(task: Task): void {
    this.#put(task, task.nodeId === "" ? groupKey(task) : soleKey(task));
  }

  /** Like `put`, for a task that may not fit where the others of its spec do. */
  putAlone(task: Task): void {
    this.#put(task, soleKey(task));
  }

  isAlone(task: Task): boolean {
    return this.#waiting.get(task.id)?.group.key === soleKey(task);
  }

  #put(task: Task, key: string): void {
    const existing = this.#waiting.get(task.id);
    if (existing?.group.key === key) {
      existing.task = task;
      return;
    }
    if (existing) this.delete(task.id);
    const group = this.#groupAt(key, task);
    const waiting = { task, group, isWaiting: true };
    if (task.slot <= group.lastSlot) group.isInOrder = false;
    group.lastSlot = task.slot;
    group.items.push(waiting);
    group.count++;
    this.#waiting.set(task.id, waiting);
    group.queue.add(key);
  }

  delete(taskId: string): void {
    const waiting = this.#waiting.get(taskId);
    if (waiting === undefined) return;
    this.#waiting.delete(taskId);
    const { group } = waiting;
    waiting.isWaiting = false;
    group.count--;
    if (group.count > 0) return;
    this.#groups.delete(group.key);
    group.queue.delete(group.key);
  }

  /**
   * Returns the first `limit` tasks of the next untried group in slot order, and marks the group as
   * tried. The cost does not grow with the number of pending tasks.
   */
  takeGroup(limit: number): readonly Task[] | undefined {
    const queue = this.#untriedSuccessors.size > 0 ? this.#untriedSuccessors : this.#untried;
    for (const key of queue) {
      queue.delete(key);
      const group = this.#groups.get(key);
      return group && firstOf(group, limit);
    }
    return undefined;
  }

  /** Returns all pending tasks in the task's group, including the task itself. */
  alike(taskId: string): readonly Task[] {
    const group = this.#waiting.get(taskId)?.group;
    return group ? firstOf(group, Infinity) : [];
  }

  /** Marks the task's group as untried if it still has pending tasks. */
  retryGroup(task: Task): void {
    const key = groupKey(task);
    this.#groups.get(key)?.queue.add(key);
  }

  /** Called after a change that could make any group schedulable. */
  retryAll(): void {
    if (this.#untried.size + this.#untriedSuccessors.size === this.#groups.size) return;
    for (const { key, queue } of this.#groups.values()) queue.add(key);
  }

  #groupAt(key: string, task: Task): Group {
    const existing = this.#groups.get(key);
    if (existing) return existing;
    const queue = isWaitingSuccessor(task) ? this.#untriedSuccessors : this.#untried;
    const group = { key, queue, items: [], head: 0, count: 0, lastSlot: -1, isInOrder: true };
    this.#groups.set(key, group);
    return group;
  }
}

function soleKey({ id }: Task): string {
  return `task/${id}`;
}

/** Returns up to `limit` pending tasks in slot order. */
function firstOf(group: Group, limit: number): readonly Task[] {
  compact(group);
  const first: Task[] = [];
  for (let at = group.head; at < group.items.length && first.length < limit; at++) {
    const item = group.items[at];
    if (item?.isWaiting === true) first.push(item.task);
    else if (first.length === 0) group.head = at + 1;
  }
  return first;
}

/** Restores slot order, and removes deleted entries once they are the majority. */
function compact(group: Group): void {
  const isMostlyStale = group.items.length > 2 * group.count + 64;
  if (group.isInOrder && !isMostlyStale) return;
  group.items = group.items.filter(({ isWaiting }) => isWaiting);
  group.head = 0;
  if (group.isInOrder) return;
  group.items.sort((left, right) => compareBySlot(left.task, right.task));
  group.lastSlot = group.items.at(-1)?.task.slot ?? -1;
  group.isInOrder = true;
}

function compareBySlot(left: Task, right: Task): number {
  if (left.slot !== right.slot) return left.slot - right.slot;
  return left.id < right.id ? -1 : 1;
}
