import { must } from "../../../base/assert.ts";
import { shortened } from "../../../base/text.ts";
import {
  NodeSpec_Availability,
  TaskState,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import {
  cancelledRebootSpec,
  hasHoldLabel,
  isHeld,
  isRebooting,
  releasedSpec,
} from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import {
  holdViewsOf,
  isStoppedByHold,
  nextStandInStep,
  planHeldStop,
} from "../../orchestrator/moves/hold.ts";
import { availabilityOf } from "../../orchestrator/node-fitness.ts";
import { byAge, isLive, type AgeOf } from "../../orchestrator/task-order.ts";
import { type WriteTx, MAX_WRITES } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { storedAges } from "../stored-ages.ts";
import { createHeldTask, requestStop, endMove } from "../task-writes.ts";
import { LABELS } from "../../../model/labels/table.ts";

/** Each stop writes the old task and its successor. */
const MAX_STOPS = MAX_WRITES / 2;
const MAX_CAUSE_CHARS = 300;

/**
 * Empties held nodes in three phases: starts stand-ins elsewhere, replaces the tasks with successors
 * that wait for the node, and removes the network attachments.
 */
export function holds(deps: LoopDeps): Reconciler {
  const ageMs = storedAges(deps.clock);
  /** Nodes that wait for a stand-in, which any task or node may affect. */
  const waiting = new Set<string>();
  return {
    name: "holds",

    allKeys: (tx) => tx.nodes.all().flatMap((node) => (hasHoldLabel(node) ? node.id : [])),

    keysFor(change, tx) {
      if (change.kind !== "node" && change.kind !== "task") return [];
      const node = change.kind === "node" ? change.object : tx.nodes.get(change.object.nodeId);
      return node && hasHoldLabel(node) ? [node.id, ...waiting] : waiting;
    },

    reconcile(tx, nodeId) {
      waiting.delete(nodeId);
      const node = tx.nodes.get(nodeId);
      if (!node || !hasHoldLabel(node)) return undefined;
      if (availabilityOf(node) === NodeSpec_Availability.ACTIVE) {
        // A leftover label would turn the next pause into a hold.
        tx.update("node", { ...node, spec: releasedSpec(node.spec) });
        return undefined;
      }
      if (!isHeld(node)) return removeAttachments(tx, deps, node);
      const inMs = startStandIns(tx, deps, node, ageMs);
      if (inMs !== undefined) waiting.add(nodeId);
      return inMs ?? stopTasks(tx, deps, node) ?? removeAttachments(tx, deps, node);
    },
  };
}

/** Returns the time until the next check, or undefined if the node's tasks may stop. */
function startStandIns(tx: WriteTx, deps: LoopDeps, node: Node, ageMs: AgeOf): number | undefined {
  const waitsMs: number[] = [];
  let createdCount = 0;
  const steps = holdViewsOf(tx, node).map((view) => nextStandInStep(view, ageMs));
  for (const step of steps) {
    if (step.kind === "none") continue;
    if (step.kind === "cancel") {
      // Otherwise the next hold would find these failures, and not try again.
      const failed = steps.flatMap((each) => (each.kind === "cancel" ? each.standIn : []));
      for (const task of failed.slice(0, MAX_STOPS)) requestStop(tx, deps, task, TaskState.REMOVE);
      cancelReboot(tx, node, step.standIn);
      return 0;
    }
    waitsMs.push(step.kind === "wait" ? step.inMs : 0);
    if (step.kind === "wait" || createdCount++ >= MAX_WRITES) continue;
    const reason = `all replicas run on ${displayName(node)}, which is held`;
    createHeldTask(tx, deps, step.task, "elsewhere", reason);
  }
  return waitsMs.length > 0 ? Math.min(...waitsMs) : undefined;
}

function cancelReboot(tx: WriteTx, node: Node, standIn: Task): void {
  const cause = shortened(standIn.status.err || "it did not run in time", MAX_CAUSE_CHARS);
  const reason = `${standIn.serviceAnnotations.name} does not start on another node: ${cause}`;
  tx.update("node", { ...node, spec: cancelledRebootSpec(node.spec, reason) });
}

/** Returns 0 if tasks remain. Oldest first, so that the successors in a slot keep their order. */
function stopTasks(tx: WriteTx, deps: LoopDeps, node: Node): number | undefined {
  const tasks = tx.tasks
    .onNode(node.id)
    .filter((task) => isStoppedByHold(tx, task))
    .sort(byAge);
  for (const { id, serviceId } of tasks.slice(0, MAX_STOPS)) {
    // The stop of an older task may have cancelled this one.
    const task = must(tx.tasks.get(id), "no task is deleted here");
    const service = tx.services.get(serviceId);
    if (service && isStoppedByHold(tx, task)) stop(tx, deps, service, task, node);
  }
  return tasks.length > MAX_STOPS ? 0 : undefined;
}

function stop(tx: WriteTx, deps: LoopDeps, service: Service, task: Task, node: Node): void {
  const slotTasks = tasksInSlotOf(tx, task);
  const { cancelled, replacement } = planHeldStop({ service, task, node, slotTasks });
  const held = `${displayName(node)} was held`;
  for (const other of cancelled)
    endMove(tx, deps, task.id, other.id, `it did not run in time when ${held}`);
  endMove(tx, deps, task.id, task.id, held);
  // The command of `compose run` must not run a second time.
  if (!replacement && !LABELS.oneOff.isSet(service.spec.annotations.labels))
    createHeldTask(tx, deps, task, "sameNode", `task ${task.id} stopped when ${held}`);
}

/**
 * The next agent does not know these attachments, and they would block new ones for the same
 * containers. They go last, because a standalone proxy needs them while tasks finish requests.
 */
function removeAttachments(tx: WriteTx, deps: LoopDeps, node: Node): number | undefined {
  if (isRebooting(node)) return undefined;
  const tasks = tx.tasks.onNode(node.id);
  if (tasks.some((task) => !task.spec.attachment && isLive(task))) return undefined;
  const attachments = tasks.filter(
    ({ spec, desiredState }) => spec.attachment && desiredState < TaskState.REMOVE,
  );
  for (const task of attachments.slice(0, MAX_WRITES))
    requestStop(tx, deps, task, TaskState.REMOVE);
  return attachments.length > MAX_WRITES ? 0 : undefined;
}
