import { assert } from "../../../base/assert.ts";
import { Counter } from "../../../base/object/counter.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isWaitingSuccessor } from "../../../model/node/hold.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { creatableTasks } from "../creation-limit.ts";
import { mayRestart } from "../restart.ts";
import { isWanted, newestOf, stateOf } from "../task-order.ts";

/** A change to a service's set of tasks. */
export type Decision =
  | { readonly kind: "createTask"; readonly slot: number; readonly nodeId: string }
  | { readonly kind: "removeTask"; readonly taskId: string }
  | { readonly kind: "stopTask"; readonly taskId: string };

export interface Slot {
  readonly number: number;
  readonly tasks: readonly Task[];
}

/**
 * Returns the decisions that fill exactly as many slots as the service has replicas. Idempotent.
 *
 * A slot is filled if one of its tasks should run, or if its last task ended and may not be
 * restarted. Surplus tasks are only marked for removal: the reaper deletes them after they stop.
 * Scaling down keeps `homeSlots`, which have the data of a volume, whatever their state.
 * Source: swarmkit manager/orchestrator/replicated.
 */
export function reconcileReplicas(
  service: Service,
  tasks: readonly Task[],
  isUnusable: (nodeId: string) => boolean = () => false,
  homeSlots: ReadonlySet<number> = new Set(),
  hasTraffic = (nodeId: string): boolean => !isUnusable(nodeId),
): readonly Decision[] {
  const replicas = Number(service.spec.replicated?.replicas ?? 0);
  const slots = slotsOf(tasks);
  const filled = [...slots.values()]
    .map((slot) => ({ ...slot, tasks: tasksFillingSlot(slot, service) }))
    .filter((slot) => slot.tasks.length > 0);
  // An outage or a restart must not decide which data is kept.
  const hasData = writesStorage(service.spec.task);
  const isExpendable = hasData ? () => false : isUnusable;
  const serves = ({ tasks: own }: Slot): boolean =>
    hasData ||
    own.some((task) => isRunningTask(task) && !hasStopped(task.status) && hasTraffic(task.nodeId));
  const byServing = (a: Slot, b: Slot): number => Number(serves(b)) - Number(serves(a));
  const byHome = (a: Slot, b: Slot): number =>
    Number(homeSlots.has(b.number)) - Number(homeSlots.has(a.number));
  const retained =
    filled.length > replicas
      ? sortByRetention(filled, isExpendable)
          .toSorted((a, b) => byHome(a, b) || byServing(a, b))
          .slice(0, replicas)
      : filled;
  const retainedNumbers = new Set(retained.map(({ number }) => number));
  const newNumbers = freeSlotNumbers(
    retainedNumbers,
    creatableTasks(tasks, replicas - retained.length),
  );
  const inUse = new Set([...retainedNumbers, ...newNumbers]);
  assert(inUse.size <= replicas, "a service fills no more slots than it has replicas");
  const leftovers = [...slots.values()].filter(({ number }) => !inUse.has(number));
  return [
    ...newNumbers.map((slot): Decision => ({ kind: "createTask", slot, nodeId: "" })),
    ...leftovers.flatMap((slot) => removalOf(slot.tasks)),
  ];
}

/** Returns a removal for each task that is not already marked for one. */
export function removalOf(tasks: readonly Task[]): readonly Decision[] {
  return tasks
    .filter(({ desiredState }) => desiredState < TaskState.REMOVE)
    .map(({ id }) => ({ kind: "removeTask", taskId: id }));
}

export function slotsOf(tasks: readonly Task[]): ReadonlyMap<number, Slot> {
  const slots = new Map<number, Task[]>();
  for (const task of tasks) {
    const slot = slots.get(task.slot);
    if (slot) slot.push(task);
    else slots.set(task.slot, [task]);
  }
  return new Map([...slots].map(([number, slotTasks]) => [number, { number, tasks: slotTasks }]));
}

/** An empty result means that the slot needs a new task. */
export function tasksFillingSlot(
  slot: { readonly tasks: readonly Task[] },
  service: Service,
): readonly Task[] {
  const wanted = slot.tasks.filter(isWanted);
  if (wanted.length > 0) return wanted;
  const last = newestOf(slot.tasks);
  const rollingBack = service.updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_STARTED;
  if (last === undefined || rollingBack || last.desiredState >= TaskState.REMOVE) return [];
  return mayRestart(last, slot.tasks) ? [] : [last];
}

/** Returns the lowest `count` unused numbers, starting at `first`. */
export function freeSlotNumbers(
  usedNumbers: ReadonlySet<number>,
  count: number,
  first = 1,
): readonly number[] {
  const free: number[] = [];
  for (let number = first; free.length < count; number++) {
    if (!usedNumbers.has(number)) free.push(number);
  }
  return free;
}

/**
 * Sorts slots for scaling down, with those to keep first. Prefers an even spread across nodes, then
 * running tasks, then low numbers. Slots that are unassigned, being updated or on an unusable node
 * come last.
 */
function sortByRetention(
  filled: readonly Slot[],
  isUnusable: (nodeId: string) => boolean,
): readonly Slot[] {
  const countsByNode = new Counter();
  return filled
    .toSorted((a, b) => Number(isRunning(b)) - Number(isRunning(a)) || a.number - b.number)
    .map((slot) => ({ slot, copy: rankOnNode(slot, countsByNode, isUnusable) }))
    .toSorted((a, b) => a.copy - b.copy)
    .map(({ slot }) => slot);
}

function isRunning({ tasks }: Slot): boolean {
  return tasks.some(isRunningTask);
}

/** A hold counts like an outage, during which the tasks keep their last state. */
function isRunningTask(task: Task): boolean {
  return stateOf(task) === TaskState.RUNNING || isWaitingSuccessor(task);
}

/** The slot's 1-based rank on its node, or Infinity if it has no single usable node. */
function rankOnNode(
  { tasks }: Slot,
  countsByNode: Counter,
  isUnusable: (nodeId: string) => boolean,
): number {
  const [only] = tasks;
  if (only === undefined || tasks.length > 1 || only.nodeId === "") return Infinity;
  if (isUnusable(only.nodeId)) return Infinity;
  return countsByNode.add(only.nodeId);
}
