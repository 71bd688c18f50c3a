import type { Node, Service, Task } from "../../model/generated/types.ts";
import { creatableTasks } from "./creation-limit.ts";
import { reconcileGlobal } from "./global.ts";
import { isCompletedJobTask } from "./mode.ts";
import {
  tasksFillingSlot,
  freeSlotNumbers,
  removalOf,
  slotsOf,
  type Decision,
} from "./replicated.ts";
import { isOfIteration, isWanted } from "./task-order.ts";

const FIRST_SLOT = 0;

/**
 * What must change for a job to go on: as many tasks side by side as it allows, until as many slots
 * as it wants have been completed. A slot whose task failed for good is spent: it is neither tried
 * again nor replaced by another. Tasks of earlier runs are removed. Applying the decisions and
 * deciding again yields none.
 * Source: swarmkit manager/orchestrator/jobs/replicated; slots count from 0, which the
 * docker command line relies on when it waits for a job.
 */
export function reconcileReplicatedJob(
  service: Service,
  tasks: readonly Task[],
): readonly Decision[] {
  const { maxConcurrent = 0, totalCompletions = 0 } = service.spec?.replicatedJob ?? {};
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
 * What must change for every eligible node to complete one task of a global job, once in each run;
 * nodes that come later included. Source: swarmkit manager/orchestrator/jobs/global.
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
 * A task may turn out to have done its work after another took its place, because its node was out
 * of reach: what the other is to do would be done twice. It is forgotten, so that whoever looks at the
 * place sees the completion.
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
