import { memoize } from "../../base/object/memoize.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { satisfiesAll } from "../../model/constraint.ts";
import {
  TaskState,
  type Node,
  type Service,
  type Task,
  type TaskSpec,
} from "../../model/generated/types.ts";
import { hasSameSettings } from "../../model/labels/schema/effects.ts";
import { constraintsOf } from "../../model/task/requirements.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { tasksInSlotOf, type ClusterView } from "./explain/cluster-view.ts";
import { byAge, hasSpecVersion, reachedAtMs, stateOf } from "./task-order.ts";

/**
 * True if an update must replace the task. Two spec changes are ignored: new constraints that the
 * task's node satisfies, and new credentials for an image that is already pulled. The labels
 * with `replacesTasks` count as part of the spec.
 * Source: swarmkit manager/orchestrator/task.go IsTaskDirty.
 */
export function isDirty(service: Service, task: Task, node: Node | undefined): boolean {
  return !hasSpecVersion(task, service.specVersion) && specDiffers(service, task, node);
}

/** Returns the service with the spec that the task runs. */
export function serviceAsRun(service: Service, task: Task, node: Node | undefined): Service {
  if (!isDirty(service, task, node)) return service;
  const spec = {
    ...service.spec,
    annotations: task.serviceAnnotations,
    task: task.spec,
    endpoint: task.endpoint?.spec,
  };
  return { ...service, spec, specVersion: task.specVersion };
}

/** False if `isDirty` ignores its node. */
export function dependsOnNode({ spec, specVersion }: Service, task: Task): boolean {
  if (hasSpecVersion(task, specVersion)) return false;
  const { beforePull, afterPull } = differencesOf(spec.task, task.spec);
  return beforePull === "placement" || afterPull === "placement";
}

/**
 * The `upToDate` task filter, which clients use to wait for an update. Stricter than `!isDirty`:
 * the service and both specs must exist, and a missing spec version never matches. When a service
 * returns to an earlier spec, that spec's ended tasks are left out: they are not this update's result.
 */
export function isUpToDate(view: ClusterView, task: Task): boolean {
  const service = view.services.get(task.serviceId);
  if (!service || !hasSpecOf(view, service, task)) return false;
  if (!isTerminal(stateOf(task))) return true;
  return !tasksInSlotOf(view, task).some(
    (other) => hasReplaced(other, task) && !hasSpecOf(view, service, other),
  );
}

/** A newer task that ended first has replaced nothing, as after a failed start-first update. */
function hasReplaced(other: Task, ended: Task): boolean {
  const hasEndedFirst = isTerminal(stateOf(other)) && reachedAtMs(other) < reachedAtMs(ended);
  return byAge(other, ended) > 0 && !hasEndedFirst;
}

function hasSpecOf(view: ClusterView, service: Service, task: Task): boolean {
  const version = task.specVersion?.index;
  if (version !== undefined && version === service.specVersion?.index) return true;
  return !specDiffers(service, task, view.nodes.get(task.nodeId));
}

export function specDiffers(
  service: Pick<Service, "spec">,
  task: Task,
  node: Node | undefined,
): boolean {
  if (!hasSameSettings(task, service.spec)) return true;
  const wanted = service.spec.task;
  const actual = task.spec;
  if (wanted !== actual && !isEquivalent(wanted, actual, task, node)) return true;
  return task.endpoint !== undefined && !deepEqual(service.spec.endpoint, task.endpoint.spec);
}

function isEquivalent(
  wanted: TaskSpec,
  actual: TaskSpec,
  task: Task,
  node: Node | undefined,
): boolean {
  const difference = differencesOf(wanted, actual)[isPulled(task) ? "afterPull" : "beforePull"];
  if (difference !== "placement") return difference === "none";
  return node !== undefined && satisfiesAll(node, constraintsOf(wanted));
}

type Difference = "none" | "placement" | "other";
type Differences = Readonly<Record<"beforePull" | "afterPull", Difference>>;

/** Keyed by the wanted spec, then the actual one. Thousands of tasks share the same two objects. */
const comparerOf = memoize((wanted: TaskSpec) =>
  memoize((actual: TaskSpec): Differences => ({
    beforePull: compare(wanted, actual),
    afterPull: compare(withPullOptionsOf(actual, wanted), actual),
  })),
);

function differencesOf(wanted: TaskSpec, actual: TaskSpec): Differences {
  return comparerOf(wanted)(actual);
}

function compare(wanted: TaskSpec, actual: TaskSpec): Difference {
  if (!deepEqual({ ...wanted, placement: actual.placement }, actual)) return "other";
  return deepEqual(wanted.placement, actual.placement) ? "none" : "placement";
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
