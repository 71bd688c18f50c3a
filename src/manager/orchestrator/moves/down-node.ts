import { satisfiesAll } from "../../../model/constraint.ts";
import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { isDown, isShutDown } from "../../../model/node/condition.ts";
import { RESTART_GRACE_MS } from "../../../model/node/timers.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isJob, isPerNode } from "../mode.ts";
import { isVacated } from "../node-fitness.ts";
import { mayRestart, patienceOf } from "../restart.ts";
import { isWanted, stateOf, isServing } from "../task-order.ts";
import { successorsOf, type MoveStep, type MoveView, type SlotView } from "./replacement.ts";
import { isHalted } from "../update/canary-specs.ts";
import type { ClusterView } from "../explain/cluster-view.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { stopMsOf } from "../../../model/task/hooks.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";

export interface DownNodeView extends MoveView {
  /** Time since this leader first saw the node down. */
  readonly downMs: number;
  readonly patienceMs: number;
  readonly allNodes: () => readonly Node[];
}

/** True if the task may still be running on its down node, and has not been given up. */
export function awaitsNode(task: Task, node: Node | undefined): boolean {
  const isSilent = isDown(node) && !isVacated(node);
  return isSilent && isWanted(task) && !isTerminal(stateOf(task));
}

/**
 * Returns how long the task waits for its down node. In a shutdown, its state is known: a writer
 * also gets its grace period, and a stopped task without data need not wait.
 */
export function downPatienceMs(view: ClusterView, task: Task): number {
  const patienceMs = patienceOf(view, task);
  if (!isShutDown(view.nodes.get(task.nodeId))) return patienceMs;
  const hasData = writesStorage(task.spec) || needsLease(task);
  if (hasData)
    return patienceMs + RESTART_GRACE_MS + (hasStopped(task.status) ? 0 : stopMsOf(task));
  if (!hasStopped(task.status)) return patienceMs;
  const labels = view.services.get(task.serviceId)?.spec.annotations.labels;
  return LABELS.patience.find(labels) ?? 0;
}

/** True if no other node could take the task, even if all nodes were available. */
export function isPinned(service: Service, task: Task, nodes: readonly Node[]): boolean {
  if (isPerNode(service)) return true;
  const constraints = constraintsOf(isHalted(service) ? task.spec : service.spec.task);
  return !nodes.some((node) => node.id !== task.nodeId && satisfiesAll(node, constraints));
}

/**
 * Creates a replacement when the patience ends, and gives the task up once the replacement runs.
 * A pinned task is never given up.
 */
export function nextDownNodeStep(view: DownNodeView): MoveStep {
  const { service, task, slotTasks, downMs, patienceMs } = view;
  const newer = successorsOf(view);
  const successor = newer.find(hasRun);
  if (successor) {
    const because = `its node is down and task ${successor.id} runs in its place`;
    return { kind: "stop", taskId: task.id, because };
  }
  // The restart policy takes care of replacements that fail.
  if (newer.some(isWanted) || exhaustedReplacementOf(view)) return { kind: "none" };
  if (downMs < patienceMs) return { kind: "wait", inMs: patienceMs - downMs };
  if (isPinned(service, task, view.allNodes())) return { kind: "none" };
  if (mayRestart(task, slotTasks)) return { kind: "createReplacement" };
  // Clients wait for a job's result. Stopping any other task would gain nothing.
  if (!isJob(service)) return { kind: "none" };
  return { kind: "stop", taskId: task.id, because: "its node is down" };
}

/** Returns the task's last replacement if that has ended or is stopping, and may not restart. */
export function exhaustedReplacementOf(view: SlotView): Task | undefined {
  const last = successorsOf(view).at(-1);
  if (last === undefined || (isWanted(last) && !isTerminal(stateOf(last)))) return undefined;
  return mayRestart(last, view.slotTasks) ? undefined : last;
}

/** A short task may be reported as complete without having been reported as running. */
function hasRun(task: Task): boolean {
  return stateOf(task) === TaskState.COMPLETE || isServing(task);
}
