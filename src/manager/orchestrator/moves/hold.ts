import { must } from "../../../base/assert.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { drainLimitMs, drainsStartFirst } from "../../../model/labels/service-options.ts";
import {
  heldTaskOf,
  isRebooting,
  isWaitingSuccessor,
  mustStayUp,
} from "../../../model/node/hold.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { sharedStorageOf } from "../../../model/task/shared-storage.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { serviceAsRun } from "../dirty.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { acceptsNewTasks } from "../modes/global.ts";
import { isInvalidNode } from "../node-fitness.ts";
import {
  createdAtMs,
  isLive,
  isOfIteration,
  isUnassigned,
  isWanted,
  stateOf,
  isServing,
  type AgeOf,
} from "../task-order.ts";
import { replacementsOf, type MoveView } from "./replacement.ts";

/** Longest wait for a node for a stand-in. After a leader change, agents need seconds to register. */
const SCHEDULING_LIMIT_MS = 15_000;

/** One service that has tasks on the node to hold. */
export interface HoldView {
  readonly service: Service;
  /** All tasks of the service. */
  readonly tasks: readonly Task[];
  readonly node: Node;
  readonly nodes: ClusterView["nodes"];
}

export type StandInStep =
  | { readonly kind: "none" }
  | { readonly kind: "create"; readonly task: Task }
  | { readonly kind: "cancel"; readonly standIn: Task }
  | { readonly kind: "wait"; readonly standIn: Task; readonly inMs: number };

export interface HeldStop {
  /** Unfinished moves of the task. They end, because its successor takes the slot. */
  readonly cancelled: readonly Task[];
  /** A task that already runs in its place. Without one, it gets a successor on its node. */
  readonly replacement: Task | undefined;
}

/** True if a hold stops the task. Tasks of removed services and old job iterations are removed anyway. */
export function isStoppedByHold(view: ClusterView, task: Task): boolean {
  const service = isWanted(task) && isLive(task) ? view.services.get(task.serviceId) : undefined;
  return service !== undefined && isOfIteration(task, service.jobStatus?.jobIteration);
}

/** Returns a view for each service that still has tasks to stop on the node. */
export function holdViewsOf(view: ClusterView, node: Node): readonly HoldView[] {
  const tasks = view.tasks.onNode(node.id).filter((task) => isStoppedByHold(view, task));
  return [...new Set(tasks.map(({ serviceId }) => serviceId))].map((id) => ({
    service: must(view.services.get(id), "a hold stops only tasks of stored services"),
    tasks: view.tasks.ofService(id),
    node,
    nodes: view.nodes,
  }));
}

/** True if the task keeps its service available while the node is held. */
export function runsElsewhere({ node, nodes }: HoldView, task: Task): boolean {
  return task.nodeId !== node.id && isServing(task) && !isInvalidNode(nodes.get(task.nodeId));
}

/**
 * Returns the replica to move before the node's tasks stop, if a service has several replicas and
 * runs only on this node. A replica with data stays. A reboot takes minutes, so it also moves a
 * single replica that may run twice.
 */
export function findReplicaToMove(view: HoldView): Task | undefined {
  const { service, tasks, node } = view;
  const fewest = isRebooting(node) && drainsStartFirst(service) ? 1 : 2;
  if ((service.spec.replicated?.replicas ?? 0) < fewest) return undefined;
  const hasStopped = (task: Task): boolean => task.nodeId === node.id && isWaitingSuccessor(task);
  if (tasks.some((task) => runsElsewhere(view, task) || hasStopped(task))) return undefined;
  const [task] = tasks
    .filter((each) => each.nodeId === node.id && isServing(each))
    .sort((left, right) => left.slot - right.slot);
  if (!task || needsLease(task)) return undefined;
  if (mountsNamedVolume(task.spec) || sharedStorageOf(task.spec).length > 0) return undefined;
  const constraints = constraintsOf(serviceAsRun(service, task, node).spec.task);
  const mayTake = (other: Node): boolean =>
    other.id !== node.id && acceptsNewTasks(other) && satisfiesAll(other, constraints);
  return view.nodes.all().some(mayTake) ? task : undefined;
}

/**
 * Starts a stand-in in that replica's slot, as a start-first drain does. The hold continues without
 * it if it fails, finds no node or exceeds the drain limit, unless the service must stay up.
 */
export function nextStandInStep(view: HoldView, ageMs: AgeOf): StandInStep {
  const task = findReplicaToMove(view);
  if (!task) return { kind: "none" };
  const standIn = view.tasks.find(
    (other) => heldTaskOf(other) === task.id && other.desiredState < TaskState.REMOVE,
  );
  if (!standIn) return { kind: "create", task };
  const failed: StandInStep = mustStayUp(view.node, view.service.id)
    ? { kind: "cancel", standIn }
    : { kind: "none" };
  if (!isWanted(standIn) || isTerminal(stateOf(standIn))) return failed;
  const limitMs = Math.min(
    drainLimitMs(view.service),
    isUnassigned(standIn) ? SCHEDULING_LIMIT_MS : Infinity,
  );
  const inMs = limitMs - ageMs(standIn, createdAtMs(standIn));
  return inMs > 0 ? { kind: "wait", standIn, inMs } : failed;
}

export function planHeldStop(view: MoveView): HeldStop {
  const replacements = replacementsOf(view);
  const replacement = replacements.find(isServing);
  return { replacement, cancelled: replacement ? [] : replacements };
}
