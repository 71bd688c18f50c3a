import type { Move } from "../../model/board/details.ts";
import { TaskState, type Service, type Task } from "../../model/generated/types.ts";
import { timestampOf } from "../../model/time.ts";
import { LABELS } from "../../model/labels/table.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import { Scheduler } from "../../scheduler/scheduler.ts";
import { AddressAllocator } from "../allocator/address-allocator.ts";
import { isDirty } from "../orchestrator/dirty.ts";
import { slotName, tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { isPerNode } from "../orchestrator/mode.ts";
import { currentUpdateConfig, updatesStartFirst } from "../orchestrator/moves/replacement.ts";
import { isWanted, newestOf } from "../orchestrator/task-order.ts";
import type { Batch } from "../store/batch.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";
import { Transaction } from "../store/transaction.ts";
import type { LeaderDeps, LoopDeps } from "./loop-deps.ts";
import { moves as moveLoop } from "./loops/moves.ts";
import { replacements } from "./loops/replacements.ts";
import { replicaCounts } from "./loops/replicas.ts";
import { createTask } from "./task-writes.ts";
import { followVolumes } from "./volume-placement.ts";

/** The loops run without yielding, so a plan ends after about this many writes. */
const MAX_PLANNED_WRITES = 2000;

export interface Plan {
  readonly moves: readonly Move[];
  /** True if the change affects more tasks than the plan lists. */
  readonly isPartial: boolean;
}

interface SlotChange {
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
  const serviceIds = tx.actions.flatMap(({ kind, object }) =>
    kind === "service" ? object.id : [],
  );
  const waves = [runLoops(tx, loopDeps, serviceIds)];
  for (const service of serviceIds.flatMap((id) => tx.services.get(id) ?? [])) {
    waves.push(...rollOut(tx, loopDeps, service));
  }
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
  for (const wave of waves) {
    signal.throwIfAborted();
    place(scheduler, wave, outcomes, nowMs);
    await clock.sleep(0, signal);
  }
  const moves = waves.flat().map(({ name, stopped, created }) => ({
    name,
    ...(stopped && { stoppedId: stopped.id }),
    ...(created && (outcomes.get(created.id) ?? { reason: created.status.err })),
  }));
  return { moves, isPartial };
}

function runLoops(tx: Transaction, deps: LoopDeps, serviceIds: readonly string[]): Wave {
  const affected = tx.actions.flatMap(({ kind, object }) =>
    kind === "node" ? tx.tasks.onNode(object.id) : [],
  );
  for (const loop of [replacements(deps), moveLoop(deps)]) {
    for (const { id } of affected) loop.reconcile(tx, id);
  }
  const replicas = replicaCounts(deps);
  for (const id of serviceIds) {
    while (tx.actions.length < MAX_PLANNED_WRITES) if (replicas.reconcile(tx, id) !== 0) break;
  }
  const slots = new Map<string, SlotChange>();
  for (const { kind, action, object: task } of tx.actions) {
    if (kind !== "task") continue;
    const key = `${task.serviceId}/${task.slot > 0 ? task.slot : task.nodeId}`;
    const stopped = deps.store.view((view) => tasksInSlotOf(view, task).find(isWanted));
    const name = slotName(tx, task);
    if (action === "create") slots.set(key, { name, stopped, created: task });
    else if (stopped && !slots.has(key)) slots.set(key, { name, stopped });
  }
  return [...slots.values()];
}

/** The update loop waits for reports from agents, so its batches are derived here. */
function rollOut(tx: WriteTx, deps: LoopDeps, service: Service): readonly Wave[] {
  const isStartFirst = updatesStartFirst(service);
  const outdated = tx.tasks
    .ofService(service.id)
    .filter((task) => isWanted(task) || (task.slot > 0 && task.desiredState < TaskState.REMOVE))
    .filter((task) => isDirty(service, task, tx.nodes.get(task.nodeId)))
    .filter((task) => newestOf(tasksInSlotOf(tx, task)) === task)
    .sort((left, right) => left.slot - right.slot)
    .slice(0, MAX_PLANNED_WRITES);
  const changes = outdated.map((stopped) => {
    deps.allocator.onTaskChange({ before: stopped, after: undefined });
    const target = { slot: stopped.slot, nodeId: isPerNode(service) ? stopped.nodeId : "" };
    const created = createTask(tx, deps, service, target, TaskState.RUNNING);
    return { name: slotName(tx, stopped), stopped, created, isStartFirst };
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
