import {
  TASK_LEASES,
  removeLease,
} from "../../../manager/replicated-store/records/lease-records.ts";
import type { Move } from "../../../model/board/details.ts";
import { TaskState, type Service, type Task } from "../../../model/generated/types.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { timestampOf } from "../../../model/time.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../../system/async/pacing.ts";
import { AddressAllocator } from "../../../manager/allocator/address-allocator.ts";
import { slotName, tasksInSlotOf } from "../../../manager/orchestrator/explain/cluster-view.ts";
import { isCompletedJobTask, isPerNode, isJob } from "../../../manager/orchestrator/mode.ts";
import {
  findReplicaToMove,
  holdViewsOf,
  isStoppedByHold,
} from "../../../manager/orchestrator/moves/hold.ts";
import {
  currentUpdateConfig,
  updatesStartFirst,
} from "../../../manager/orchestrator/moves/replacement.ts";
import { isWanted } from "../../../manager/orchestrator/task-order.ts";
import type { Batch } from "../../../manager/store/batch.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { Transaction } from "../../../manager/store/transaction.ts";
import type { LeaderDeps, LoopDeps } from "../../../manager/leader/loop-deps.ts";
import { moves as moveLoop } from "../../../manager/leader/loops/moves.ts";
import { replacements } from "../../../manager/leader/loops/replacements.ts";
import { replicaCounts } from "../../../manager/leader/loops/replicas.ts";
import { createHeldTask, createTask } from "../../../manager/leader/task-writes.ts";
import { PlannedPlacements, type SlotChange, type Wave } from "../core/planned-placements.ts";
import { PlannedRollouts } from "./planned-rollouts.ts";
import { PlannedVolumes } from "../core/planned-volumes.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { enforcement } from "../../../manager/leader/loops/enforcement.ts";
import { replacementOrder } from "../../../manager/orchestrator/update/update-order.ts";

/** The loops run without yielding, so a plan ends after about this many writes. */
const MAX_PLANNED_WRITES = 2000;

export interface Plan {
  readonly moves: readonly Move[];
  /** Sentences on the tasks that `moves` does not reach. */
  readonly notes: readonly string[];
  /** True if the change affects more tasks than the plan lists. */
  readonly isPartial: boolean;
}

/**
 * Predicts the effect of a change to services or nodes. Runs the leader's loops and the scheduler on
 * a batch that is never proposed, so any manager can plan. Assumes that every placed task starts.
 * `dependencies` maps the name of a service to those that the client waits for before changing it.
 */
export async function planChange(
  deps: LeaderDeps,
  batch: Batch,
  change: (tx: WriteTx) => void,
  signal: AbortSignal,
  dependencies: ReadonlyMap<string, readonly string[]> = new Map(),
): Promise<Plan> {
  const { clock } = deps;
  const nowMs = clock.wallMs();
  const tasks = deps.store.view((view) => view.tasks.all());
  const tx = new Transaction(batch, { version: Number.MAX_SAFE_INTEGER, at: timestampOf(nowMs) });
  change(tx);
  const loopDeps = { ...deps, allocator: new AddressAllocator(tx) };
  const serviceIds = changedIds(tx, "service");
  const slotChanges = runLoops(tx, loopDeps, serviceIds);
  const rollouts = serviceIds
    .flatMap((id) => tx.services.get(id) ?? [])
    .map((service) => ({
      service,
      dependencies: dependencies.get(service.spec.annotations.name) ?? [],
      scaling: slotChanges.filter(({ serviceId }) => serviceId === service.id),
      batches: rollOut(tx, loopDeps, service),
    }));
  const rolloutIds = new Set(rollouts.map(({ service }) => service.id));
  const listedIds = new Set(tx.actions.map(({ object }) => object.id));
  const isPartial = tx.actions.length >= MAX_PLANNED_WRITES;
  const volumes = new PlannedVolumes(deps.store, tx, volumeView(tx));
  const placements = new PlannedPlacements(tx, volumes, nowMs);
  // The batch is outdated after the first yield. Only the captured objects are used from here on.
  await forEachInTurns(clock, tasks, TASKS_PER_TURN, (task) => placements.put(task), signal);
  const planned = new PlannedRollouts(placements, async () => {
    await clock.sleep(0, signal);
    signal.throwIfAborted();
  });
  await planned.place(slotChanges.filter(({ serviceId }) => !rolloutIds.has(serviceId)));
  await planned.run(rollouts);
  const { placed, notes } = planned;
  for (const { stopped } of placed) if (stopped) listedIds.add(stopped.id);
  const moves = withoutInterimTasks(placed).map(({ name, stopped, created }) => ({
    name,
    ...(stopped && { stoppedId: stopped.id }),
    ...(created && (placements.outcomeOf(created) ?? { reason: created.status.err })),
  }));
  // The change may make room for tasks that are already waiting. One without an error is only new.
  const unblocked = tasks.flatMap((task) => {
    if (listedIds.has(task.id) || task.status.err === "") return [];
    const nodeId = placements.outcomeOf(task)?.nodeId;
    return nodeId === undefined
      ? []
      : { name: deps.store.view((view) => planName(view, task)), nodeId };
  });
  return { moves: [...moves, ...unblocked], notes, isPartial };
}

/** A new slot may get a task of the stable spec, which a canary then replaces. */
function withoutInterimTasks(changes: Wave): Wave {
  const createdIds = new Set(changes.map(({ created }) => created?.id));
  const stoppedIds = new Set(changes.map(({ stopped }) => stopped?.id));
  return changes
    .filter(({ created }) => !created || !stoppedIds.has(created.id))
    .map((each) => (createdIds.has(each.stopped?.id) ? { ...each, stopped: undefined } : each));
}

function changedIds(tx: Transaction, kind: "service" | "node"): readonly string[] {
  return [...new Set(tx.actions.flatMap((each) => (each.kind === kind ? each.object.id : [])))];
}

/** The slots of a replicated job start at 0. */
function planName(tx: ReadTx, task: Task): string {
  const isNumbered = tx.services.get(task.serviceId)?.spec.replicatedJob !== undefined;
  return isNumbered ? `${task.serviceAnnotations.name}.${task.slot}` : slotName(tx, task);
}

function runLoops(tx: Transaction, deps: LoopDeps, serviceIds: readonly string[]): Wave {
  const nodeIds = changedIds(tx, "node");
  for (const id of nodeIds) enforcement(deps).reconcile(tx, id);
  const affected = nodeIds.flatMap((id) => tx.tasks.onNode(id));
  for (const loop of [replacements(deps), moveLoop(deps)]) {
    for (const { id } of affected) loop.reconcile(tx, id);
  }
  const replicas = replicaCounts(deps);
  const perNode = nodeIds.length === 0 ? [] : tx.services.all().filter(isPerNode);
  for (const id of [...serviceIds, ...perNode.map((service) => service.id)]) {
    while (tx.actions.length < MAX_PLANNED_WRITES) if (replicas.reconcile(tx, id) !== 0) break;
  }
  return [...slotChangesOf(tx, deps), ...nodeIds.flatMap((id) => heldChanges(tx, deps, id))];
}

/** The loop of holds waits until its stand-ins run, so its changes are derived here. */
function heldChanges(tx: WriteTx, deps: LoopDeps, nodeId: string): Wave {
  const node = tx.nodes.get(nodeId);
  if (!node || !isHeld(node)) return [];
  const movedIds = new Set(holdViewsOf(tx, node).map((view) => findReplicaToMove(view)?.id));
  const tasks = tx.tasks.onNode(nodeId).filter((task) => isStoppedByHold(tx, task));
  return tasks.map((stopped) => {
    const change = { serviceId: stopped.serviceId, name: planName(tx, stopped), stopped };
    if (!movedIds.has(stopped.id)) return change;
    const created = createHeldTask(tx, deps, stopped, "elsewhere", "its node is held");
    return { ...change, created, isStartFirst: true };
  });
}

function slotChangesOf(tx: Transaction, deps: LeaderDeps): Wave {
  const isCurrent = (task: Task): boolean => isWanted(task) && !isCompletedJobTask(task);
  const slots = new Map<string, SlotChange>();
  for (const { kind, action, object: task } of tx.actions) {
    if (kind !== "task") continue;
    const { serviceId, slot, nodeId } = task;
    const isNumbered = slot > 0 || tx.services.get(serviceId)?.spec.replicatedJob !== undefined;
    const key = `${serviceId}/${isNumbered ? slot : nodeId}`;
    const stopped = deps.store.view((view) => tasksInSlotOf(view, task).find(isCurrent));
    const name =
      action === "create" ? planName(tx, task) : deps.store.view((view) => planName(view, task));
    if (action === "create")
      slots.set(key, { serviceId, name, stopped, created: tx.tasks.get(task.id) ?? task });
    else if (stopped && !slots.has(key)) slots.set(key, { serviceId, name, stopped });
  }
  return [...slots.values()];
}

/** The update loop waits for reports from agents, so its batches are derived here. */
function rollOut(tx: WriteTx, deps: LoopDeps, service: Service): readonly Wave[] {
  if (isJob(service)) return [];
  const tasks = tx.tasks.ofService(service.id);
  const order = replacementOrder({ service, tasks, findNode: (id) => tx.nodes.get(id) });
  const changes = order.slice(0, MAX_PLANNED_WRITES).map(({ stopped, spec }) => {
    const isStartFirst = spec === "current" && updatesStartFirst(service);
    deps.allocator.onTaskChange({ before: stopped, after: undefined });
    const lease = TASK_LEASES.get(tx, stopped.id);
    if (lease) removeLease(tx, lease);
    const target = { slot: stopped.slot, nodeId: isPerNode(service) ? stopped.nodeId : "" };
    const created = createTask(tx, deps, service, { ...target, spec }, TaskState.RUNNING);
    return { serviceId: service.id, name: slotName(tx, stopped), stopped, created, isStartFirst };
  });
  const size = Number(currentUpdateConfig(service)?.parallelism ?? 1) || MAX_PLANNED_WRITES;
  return Array.from({ length: Math.ceil(changes.length / size) }, (_, at) =>
    changes.slice(at * size, (at + 1) * size),
  );
}
