import type { Node, Service, Task } from "../../../model/generated/types.ts";
import { creatableTasks } from "../creation-limit.ts";
import { reconcileGlobal } from "./global.ts";
import { isCompletedJobTask } from "../mode.ts";
import {
  tasksFillingSlot,
  freeSlotNumbers,
  removalOf,
  slotsOf,
  type Decision,
} from "./replicated.ts";
import { isOfIteration, isWanted } from "../task-order.ts";

const FIRST_SLOT = 0;

export function reconcileJob(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Decision[] {
  return service.spec.replicatedJob
    ? reconcileReplicatedJob(service, tasks)
    : reconcileGlobalJob(service, tasks, nodes);
}

/**
 * Runs up to `maxConcurrent` tasks until `totalCompletions` slots are finished. A slot whose task
 * failed permanently is not retried or replaced. Tasks of earlier iterations are removed.
 * Idempotent.
 * Source: swarmkit manager/orchestrator/jobs/replicated. Slots start at 0, which the Docker CLI
 * relies on when it waits for a job.
 */
export function reconcileReplicatedJob(
  service: Service,
  tasks: readonly Task[],
): readonly Decision[] {
  const { maxConcurrent = 0, totalCompletions = 0 } = service.spec.replicatedJob ?? {};
  const { current, earlier } = splitByIteration(service, tasks);
  const usedSlots = new Set<number>();
  const superfluous: Decision[] = [];
  let busyCount = 0;
  for (const slot of slotsOf(current).values()) {
    if (slot.tasks.some(isCompletedJobTask)) {
      usedSlots.add(slot.number);
      superfluous.push(...removalOfDuplicates(slot.tasks));
      continue;
    }
    const slotTasks = tasksFillingSlot(slot, service);
    if (slotTasks.length === 0) continue;
    usedSlots.add(slot.number);
    if (slotTasks.some(isWanted)) busyCount++;
  }
  const missing = Math.min(
    Number(maxConcurrent) - busyCount,
    Number(totalCompletions) - usedSlots.size,
  );
  const createCount = creatableTasks(current, missing);
  return [
    ...superfluous,
    ...freeSlotNumbers(usedSlots, createCount, FIRST_SLOT).map((slot): Decision => ({
      kind: "createTask",
      slot,
      nodeId: "",
    })),
    ...removalOf(earlier),
  ];
}

/**
 * Runs one task per iteration on every eligible node, including nodes that join later. Source:
 * swarmkit manager/orchestrator/jobs/global.
 */
export function reconcileGlobalJob(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Decision[] {
  const { current, earlier } = splitByIteration(service, tasks);
  const completedNodeIds = new Set(current.filter(isCompletedJobTask).map(({ nodeId }) => nodeId));
  const done = new Set(nodes.flatMap(({ id }) => (completedNodeIds.has(id) ? [id] : [])));
  return [
    ...removalOfDuplicates(current.filter(({ nodeId }) => done.has(nodeId))),
    ...reconcileGlobal(
      service,
      current.filter(({ nodeId }) => !done.has(nodeId)),
      nodes.filter(({ id }) => !done.has(id)),
    ),
    ...removalOf(earlier),
  ];
}

/**
 * A task on an unreachable node may report completion after it was replaced. Removes the
 * replacement, so that the work is not repeated and the slot shows the completed task.
 */
function removalOfDuplicates(tasks: readonly Task[]): readonly Decision[] {
  return removalOf(tasks.filter((task) => isWanted(task) && !isCompletedJobTask(task)));
}

function splitByIteration(
  { jobStatus }: Service,
  tasks: readonly Task[],
): { readonly current: readonly Task[]; readonly earlier: readonly Task[] } {
  const isCurrent = (task: Task): boolean => isOfIteration(task, jobStatus?.jobIteration);
  return {
    current: tasks.filter(isCurrent),
    earlier: tasks.filter((task) => !isCurrent(task)),
  };
}
