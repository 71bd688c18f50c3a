import type { Task } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { departureCause } from "../../orchestrator/explain/cause.ts";
import {
  awaitsNode,
  downPatienceMs,
  nextDownNodeStep,
} from "../../orchestrator/moves/down-node.ts";
import { nextDrainStep } from "../../orchestrator/moves/drain.ts";
import type { MoveStep } from "../../orchestrator/moves/replacement.ts";
import { leavesUnfitNode, nextUnfitNodeStep } from "../../orchestrator/moves/unfit-node.ts";
import { availabilityOf, isInvalidNode } from "../../orchestrator/node-fitness.ts";
import { byAge, isOfIteration, isWanted } from "../../orchestrator/task-order.ts";
import { splitSlot } from "../../specs/successor.ts";
import type { ChangeOf, ReadTx, WriteTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { endMove, endTrials, startMove } from "../task-writes.ts";
import { storedAges } from "../stored-ages.ts";
import { WaitingKeys } from "../waiting-keys.ts";
import { isRebalancing } from "../../orchestrator/moves/rebalance.ts";

/** Stands for the cluster's labels and its nodes. No service has this id. */
const CLUSTER = "";

/**
 * Moves tasks off down and unfit nodes, and start-first tasks off drained nodes. Each is stopped only
 * after its replacement is running, so the move can be cancelled until then.
 */
export function moves(deps: LoopDeps): Reconciler {
  const downTimes = new DownTimes(deps);
  const ageMs = storedAges(deps.clock);
  /** Tasks on down nodes. Their next step also depends on their service and on the cluster. */
  const undecided = new WaitingKeys();
  const allUndecided = (): Iterable<string> => undecided.next(CLUSTER, Infinity);
  return {
    name: "moves",

    resyncKeyOf: (task, tx) =>
      isOnInvalidNode(tx, task) || hasNewerTask(tx, task) ? task.id : undefined,

    keysFor(change, tx) {
      switch (change.kind) {
        case "task":
          return keysForTask(tx, change.object);
        case "node":
          downTimes.onChange(change);
          return [...keysForNode(tx, change), ...(mayFitOthers(change) ? allUndecided() : [])];
        case "service":
          return undecided.next(change.object.id, Infinity);
        case "cluster":
          return allUndecided();
        default:
          return [];
      }
    },

    reconcile(tx, taskId) {
      undecided.delete(taskId);
      const task = tx.tasks.get(taskId);
      const service = task && isMovable(tx, task) ? tx.services.get(task.serviceId) : undefined;
      if (!task || !service || !isOfIteration(task, service.jobStatus?.jobIteration))
        return undefined;
      const node = tx.nodes.get(task.nodeId);
      if (isHeld(node) || isRebalancing(tx, task)) return undefined; // See `holds` and `Rebalancer`.
      const view = { service, task, node, ...splitSlot(tx, service, task) };
      const isLeaving = leavesUnfitNode(service, task, node);
      if (!isLeaving && !awaitsNode(task, node))
        return apply(tx, deps, view, nextDrainStep({ ...view, ageMs }));
      undecided.add(taskId, [service.id, CLUSTER]);
      const timed = {
        ...view,
        downMs: downTimes.downMs(task.nodeId),
        patienceMs: downPatienceMs(tx, task),
        allNodes: () => tx.nodes.all(),
      };
      const step = isLeaving ? nextUnfitNodeStep(timed, ageMs) : nextDownNodeStep(timed);
      return apply(tx, deps, view, step);
    },
  };
}

/**
 * Counts from when this leader first saw a node down or unfit. Time without a leader must not count:
 * the node may have been back all along.
 */
class DownTimes {
  readonly #clock: LoopDeps["clock"];
  readonly #sinceMs = new Map<string, number>();

  constructor({ clock }: LoopDeps) {
    this.#clock = clock;
  }

  onChange({ action, object: node }: ChangeOf<"node">): void {
    if (action === "remove" || !(isDown(node) || isEvacuated(node))) this.#sinceMs.delete(node.id);
  }

  downMs(nodeId: string): number {
    const nowMs = this.#clock.monotonicMs();
    const sinceMs = this.#sinceMs.get(nodeId) ?? nowMs;
    this.#sinceMs.set(nodeId, sinceMs);
    return nowMs - sinceMs;
  }
}

/** Slot 0 belongs to a global service, unless the service is a replicated job. */
function hasSlot(tx: ReadTx, { slot, serviceId }: Task): boolean {
  return slot > 0 || tx.services.get(serviceId)?.spec.replicatedJob !== undefined;
}

function isMovable(tx: ReadTx, task: Task): boolean {
  return isWanted(task) && task.nodeId !== "" && hasSlot(tx, task);
}

function isOnInvalidNode(tx: ReadTx, task: Task): boolean {
  const node = tx.nodes.get(task.nodeId);
  return isMovable(tx, task) && (isInvalidNode(node) || isEvacuated(node));
}

function hasNewerTask(tx: ReadTx, task: Task): boolean {
  if (!isMovable(tx, task)) return false;
  const slotTasks = tx.tasks.inSlot(task.serviceId, task.slot);
  return slotTasks.some((other) => other !== task && isWanted(other) && byAge(other, task) > 0);
}

function keysForTask(tx: ReadTx, task: Task): readonly string[] {
  if (!hasSlot(tx, task)) return [];
  const older = tx.tasks
    .inSlot(task.serviceId, task.slot)
    .filter((other) => isWanted(other) && byAge(other, task) < 0);
  return [...older, ...(isOnInvalidNode(tx, task) ? [task] : [])].map(({ id }) => id);
}

function keysForNode(tx: ReadTx, change: ChangeOf<"node">): readonly string[] {
  if (change.action !== "update") return [];
  const { object: after, previous: before } = change;
  if ([availabilityOf, isDown, isHeld, isEvacuated].every((read) => read(after) === read(before)))
    return [];
  return tx.tasks.onNode(after.id).flatMap((task) => (isMovable(tx, task) ? [task.id] : []));
}

/** True if the node may now satisfy the constraints of a pinned task. */
function mayFitOthers(change: ChangeOf<"node">): boolean {
  if (change.action !== "update") return change.action === "create";
  const { object: after, previous: before } = change;
  return (
    after.spec !== before.spec ||
    after.description !== before.description ||
    after.role !== before.role
  );
}

/** Returns the delay until the next step. A write requeues the task. */
function apply(
  tx: WriteTx,
  deps: LoopDeps,
  { task, trials }: { task: Task; trials: readonly Task[] },
  step: MoveStep,
): number | undefined {
  if (step.kind === "createReplacement") {
    const reason = `task ${task.id} has to move: ${departureCause(tx, task)}`;
    startMove(tx, deps, task, endTrials(tx, deps, task, trials), reason);
  }
  if (step.kind === "stop") endMove(tx, deps, task.id, step.taskId, step.because);
  return step.kind === "wait" ? step.inMs : undefined;
}
