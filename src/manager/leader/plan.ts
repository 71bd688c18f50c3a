import type { Move } from "../../model/board/details.ts";
import {
  TaskState,
  UpdateConfig_FailureAction,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { timestampOf } from "../../model/time.ts";
import { LABELS } from "../../model/labels/table.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import { Scheduler } from "../../scheduler/scheduler.ts";
import { AddressAllocator } from "../allocator/address-allocator.ts";
import { slotName, tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { isPerNode, isJob } from "../orchestrator/mode.ts";
import { currentUpdateConfig, updatesStartFirst } from "../orchestrator/moves/replacement.ts";
import { isWanted } from "../orchestrator/task-order.ts";
import type { Batch } from "../store/batch.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { Transaction } from "../store/transaction.ts";
import type { LeaderDeps, LoopDeps } from "./loop-deps.ts";
import { moves as moveLoop } from "./loops/moves.ts";
import { replacements } from "./loops/replacements.ts";
import { replicaCounts } from "./loops/replicas.ts";
import { createTask } from "./task-writes.ts";
import { followVolumes } from "./volume-placement.ts";
import { counted } from "../../model/board/text.ts";
import { enforcement } from "./loops/enforcement.ts";
import { awaitsPromotion, replacementOrder } from "../orchestrator/update/update-order.ts";

/** The loops run without yielding, so a plan ends after about this many writes. */
const MAX_PLANNED_WRITES = 2000;

export interface Plan {
  readonly moves: readonly Move[];
  /** Sentences on updates that would not reach all their tasks. */
  readonly notes: readonly string[];
  /** True if the change affects more tasks than the plan lists. */
  readonly isPartial: boolean;
}

interface SlotChange {
  readonly serviceId: string;
  readonly name: string;
  readonly stopped?: Task | undefined;
  readonly created?: Task;
  readonly isStartFirst?: boolean;
}

/** Changes that reach the scheduler together. */
type Wave = readonly SlotChange[];

/**
 * Predicts the effect of a change to services or nodes. Runs the leader's loops and the scheduler on
 * a batch that is never proposed, so any manager can plan. Assumes that every placed task starts.
 */
export async function planChange(
  deps: LeaderDeps,
  batch: Batch,
  change: (tx: WriteTx) => void,
  signal: AbortSignal,
): Promise<Plan> {
  const { clock } = deps;
  const nowMs = clock.wallMs();
  const tasks = deps.store.view((view) => view.tasks.all());
  const loopDeps = { ...deps, allocator: new AddressAllocator(batch.view) };
  const tx = new Transaction(batch, { version: Number.MAX_SAFE_INTEGER, at: timestampOf(nowMs) });
  change(tx);
  const serviceIds = changedIds(tx, "service");
  const slotChanges = runLoops(tx, loopDeps, serviceIds);
  // A client sends one request for each service.
  const waves: readonly Wave[] = [
    slotChanges.filter(({ serviceId }) => !serviceIds.includes(serviceId)),
    ...serviceIds.map((id) => slotChanges.filter(({ serviceId }) => serviceId === id)),
  ];
  const rollouts = serviceIds
    .flatMap((id) => tx.services.get(id) ?? [])
    .map((service) => ({ service, waves: rollOut(tx, loopDeps, service) }));
  const listedIds = new Set(tx.actions.map(({ object }) => object.id));
  const isPartial = tx.actions.length >= MAX_PLANNED_WRITES;
  const scheduler = schedulerFor(tx);
  followVolumes(scheduler, deps.store);
  // The batch is outdated after the first yield. Only the captured objects are used from here on.
  await forEachInTurns(
    clock,
    tasks,
    TASKS_PER_TURN,
    (task) => scheduler.putTask(task, nowMs),
    signal,
  );
  const outcomes = new Map<string, Omit<Move, "name">>();
  const placed: SlotChange[] = [];
  const placeWave = async (wave: Wave): Promise<void> => {
    signal.throwIfAborted();
    place(scheduler, wave, outcomes, nowMs);
    placed.push(...wave);
    await clock.sleep(0, signal);
  };
  for (const wave of waves) await placeWave(wave);
  const notes: string[] = [];
  for (const rollout of rollouts) notes.push(...(await placeRollout(rollout, placeWave, outcomes)));
  const moves = withoutInterimTasks(placed).map(({ name, stopped, created }) => ({
    name,
    ...(stopped && { stoppedId: stopped.id }),
    ...(created && (outcomes.get(created.id) ?? { reason: created.status.err })),
  }));
  // The change may make room for tasks that are already waiting.
  const unblocked = tasks.flatMap((task) => {
    const nodeId = listedIds.has(task.id) ? undefined : outcomes.get(task.id)?.nodeId;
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

/** An update waits for its new tasks, so it ends once a batch's worth of them finds no node. */
async function placeRollout(
  { service, waves }: { readonly service: Service; readonly waves: readonly Wave[] },
  placeWave: (wave: Wave) => Promise<void>,
  outcomes: ReadonlyMap<string, Omit<Move, "name">>,
): Promise<readonly string[]> {
  const { name } = service.spec.annotations;
  const { CONTINUE } = UpdateConfig_FailureAction;
  const mayStall = currentUpdateConfig(service)?.failureAction !== CONTINUE;
  let waitingCount = 0;
  for (const [at, wave] of waves.entries()) {
    if (mayStall && waitingCount >= (waves[0]?.length ?? 0)) {
      const rest = counted(waves.slice(at).flat().length, "other task");
      return [`The update of ${name} would wait for a node, and not reach ${rest}.`];
    }
    await placeWave(wave);
    waitingCount += wave.filter(({ created }) => !outcomes.get(created?.id ?? "")?.nodeId).length;
  }
  return awaitsPromotion(service) && waves.length > 0
    ? [`The update of ${name} would pause at its canary.`]
    : [];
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
  const slots = new Map<string, SlotChange>();
  for (const { kind, action, object: task } of tx.actions) {
    if (kind !== "task") continue;
    const { serviceId, slot, nodeId } = task;
    const isNumbered = slot > 0 || tx.services.get(serviceId)?.spec.replicatedJob !== undefined;
    const key = `${serviceId}/${isNumbered ? slot : nodeId}`;
    const stopped = deps.store.view((view) => tasksInSlotOf(view, task).find(isWanted));
    const name =
      action === "create" ? planName(tx, task) : deps.store.view((view) => planName(view, task));
    if (action === "create") slots.set(key, { serviceId, name, stopped, created: task });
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
    const target = { slot: stopped.slot, nodeId: isPerNode(service) ? stopped.nodeId : "" };
    const created = createTask(tx, deps, service, { ...target, spec }, TaskState.RUNNING);
    return { serviceId: service.id, name: slotName(tx, stopped), stopped, created, isStartFirst };
  });
  const size = Number(currentUpdateConfig(service)?.parallelism ?? 1) || MAX_PLANNED_WRITES;
  return Array.from({ length: Math.ceil(changes.length / size) }, (_, at) =>
    changes.slice(at * size, (at + 1) * size),
  );
}

function schedulerFor(tx: ReadTx): Scheduler {
  const scheduler = new Scheduler();
  const labels = tx.clusters.all()[0]?.spec.annotations.labels;
  scheduler.setDefaultPlacement(LABELS.placement.read(labels));
  for (const node of tx.nodes.all()) scheduler.putNode(node);
  return scheduler;
}

/** Schedules twice, because old tasks keep their reservations until they have stopped. */
function place(
  scheduler: Scheduler,
  wave: Wave,
  outcomes: Map<string, Omit<Move, "name">>,
  nowMs: number,
): void {
  const schedule = (): void => {
    const { placements, unschedulable } = scheduler.scheduleRound(nowMs, Number.MAX_SAFE_INTEGER);
    for (const { taskId, explanation } of unschedulable)
      outcomes.set(taskId, { reason: explanation });
    for (const { taskId, nodeId } of placements) outcomes.set(taskId, { nodeId });
  };
  for (const { stopped, created, isStartFirst = false } of wave) {
    if (stopped && !isStartFirst)
      scheduler.putTask({ ...stopped, desiredState: TaskState.SHUTDOWN }, nowMs);
    if (created) scheduler.putTask(created, nowMs);
  }
  schedule();
  for (const { stopped, created, isStartFirst = false } of wave) {
    const isBlocked = isStartFirst && outcomes.get(created?.id ?? "")?.nodeId === undefined;
    if (stopped && !isBlocked) scheduler.removeTask(stopped.id);
  }
  schedule();
}
