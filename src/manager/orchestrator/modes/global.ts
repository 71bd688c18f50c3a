import { satisfiesAll } from "../../../model/constraint.ts";
import {
  NodeSpec_Availability,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isCompletedJobTask } from "../mode.ts";
import { availabilityOf, isVacated } from "../node-fitness.ts";
import { tasksFillingSlot, removalOf, type Decision } from "./replicated.ts";
import { isWanted } from "../task-order.ts";

/**
 * Returns the decisions that leave exactly one task of a global service on every eligible node. A
 * node is eligible if it is not drained and satisfies the constraints. A paused or down node keeps
 * its task but gets no new one. Idempotent.
 * Source: swarmkit manager/orchestrator/global.
 */
export function reconcileGlobal(
  service: Service,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Decision[] {
  const constraints = constraintsOf(service.spec.task);
  const tasksByNode = new Map<string, Task[]>();
  for (const task of tasks) {
    const nodeTasks = tasksByNode.get(task.nodeId);
    if (nodeTasks) nodeTasks.push(task);
    else tasksByNode.set(task.nodeId, [task]);
  }

  const decisions: Decision[] = [];
  for (const node of nodes) {
    const nodeTasks = tasksByNode.get(node.id) ?? [];
    tasksByNode.delete(node.id);
    if (isVacated(node) || !satisfiesAll(node, constraints))
      for (const decision of stopAll(nodeTasks)) decisions.push(decision);
    else if (
      acceptsNewTasks(node) &&
      tasksFillingSlot({ tasks: nodeTasks }, service).length === 0
    ) {
      decisions.push({ kind: "createTask", slot: 0, nodeId: node.id });
    }
  }
  // The remaining tasks were on removed nodes. Remove them, including history.
  for (const nodeTasks of tasksByNode.values()) decisions.push(...removalOf(nodeTasks));
  return decisions;
}

export function acceptsNewTasks(node: Node): boolean {
  return availabilityOf(node) === NodeSpec_Availability.ACTIVE && !isDown(node);
}

function stopAll(tasks: readonly Task[]): readonly Decision[] {
  return tasks
    .filter((task) => isWanted(task) && !isCompletedJobTask(task))
    .map(({ id }) => ({ kind: "stopTask", taskId: id }));
}
