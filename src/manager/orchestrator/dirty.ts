import { deepEqual } from "../../base/object/deep-equal.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import {
  TaskState,
  type Node,
  type Service,
  type Task,
  type TaskSpec,
} from "../../model/generated/types.ts";
import type { ClusterView } from "./explain/cluster-view.ts";
import { hasSpecVersion, stateOf } from "./task-order.ts";

/**
 * True if an update must replace the task. Two spec changes are ignored: new constraints that the
 * task's node satisfies, and new credentials for an image that is already pulled.
 * Source: swarmkit manager/orchestrator/task.go IsTaskDirty.
 */
export function isDirty(service: Service, task: Task, node: Node | undefined): boolean {
  return !hasSpecVersion(task, service.specVersion) && specDiffers(service, task, node);
}

/**
 * The `upToDate` task filter, which clients use to wait for an update. Stricter than `!isDirty`:
 * the service and both specs must exist, and a missing spec version never matches.
 */
export function isUpToDate(view: ClusterView, task: Task): boolean {
  const service = view.services.get(task.serviceId);
  if (!service?.spec?.task || !task.spec) return false;
  const version = task.specVersion?.index;
  if (version !== undefined && version === service.specVersion?.index) return true;
  return !specDiffers(service, task, view.nodes.get(task.nodeId));
}

function specDiffers(service: Service, task: Task, node: Node | undefined): boolean {
  const wanted = service.spec?.task;
  const actual = task.spec;
  if (wanted !== actual && wanted && actual && !isEquivalent(wanted, actual, task, node))
    return true;
  if ((wanted === undefined) !== (actual === undefined)) return true;
  return task.endpoint !== undefined && !deepEqual(service.spec?.endpoint, task.endpoint.spec);
}

function isEquivalent(
  wanted: TaskSpec,
  actual: TaskSpec,
  task: Task,
  node: Node | undefined,
): boolean {
  const relevant = isPulled(task) ? withPullOptionsOf(actual, wanted) : wanted;
  if (deepEqual(relevant, actual)) return true;
  if (node === undefined || deepEqual(relevant.placement, actual.placement)) return false;
  return (
    satisfiesAll(node, wanted.placement?.constraints ?? []) &&
    deepEqual({ ...relevant, placement: actual.placement }, actual)
  );
}

function isPulled(task: Task): boolean {
  const state = stateOf(task);
  return (
    state >= TaskState.READY && state <= TaskState.RUNNING && task.desiredState <= TaskState.RUNNING
  );
}

function withPullOptionsOf(actual: TaskSpec, wanted: TaskSpec): TaskSpec {
  if (wanted.container === undefined) return wanted;
  const pullOptions = actual.container?.pullOptions;
  return { ...wanted, container: { ...wanted.container, pullOptions } };
}
