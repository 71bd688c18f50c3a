import { OperationalError } from "../../../base/errors.ts";
import { TaskState, makeTaskStatus, type Task } from "../../../model/generated/types.ts";
import { timestampMs, timestampOf } from "../../../model/time.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isReadyFor } from "../../../scheduler/filters.ts";
import { Scheduler, type UnschedulableTask, type Placement } from "../../../scheduler/scheduler.ts";
import { Wake } from "../../../system/async/wake.ts";
import { followStore } from "../../../system/async/watch-store.ts";
import { replacesTaskOn } from "../../orchestrator/moves/replacement.ts";
import { isWanted, stateOf } from "../../orchestrator/task-order.ts";
import { type Change, type ReadTx, type WriteTx, MAX_WRITES } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import { keptRooms } from "../../volumes/core/kept-room.ts";
import { STANDBYS, volumeView } from "../../volumes/volume-records.ts";
import type { LeaderDeps } from "../loop-deps.ts";
import { affectsVolumes, claimVolumes, followVolumes } from "../../volumes/volume-placement.ts";
import { encodeReason } from "../../../model/status/reasons.ts";
import { differsOnlyInDetail } from "../../../model/status/stored-texts.ts";

/** Minimum gap between rounds, so that a burst of tasks is scheduled together. */
const COALESCE_MS = 25;

/** These limits keep each synchronous step at about 10 ms. */
const ROUND_TASKS = 2500;
const ROUND_NODE_VISITS = 10_000;
const CHANGES_PER_STEP = 2000;

/**
 * Minimum interval between rewrites of a pending task's explanation if only its details changed.
 */
const REFRESH_MS = 10_000;

const RETRY_MS = 200;

/** Leader loop that assigns pending tasks to nodes, or records why no node is suitable. */
export async function runScheduling(deps: LeaderDeps, signal: AbortSignal): Promise<void> {
  const { store, clock } = deps;
  const buffer = new ChangeBuffer();
  using _commits = followStore(store, (changes) => changes.forEach((change) => buffer.add(change)));
  store.view((tx) => buffer.addAll(tx));
  const scheduler = new Scheduler();
  followVolumes(scheduler, store);
  scheduler.setMoves((task, node) => store.view((tx) => replacesTaskOn(tx, task, node)));
  let lastEndMs = -Infinity;
  while (!signal.aborted) {
    await buffer.wake.wait(signal);
    const idleMs = clock.monotonicMs() - lastEndMs;
    if (idleMs < COALESCE_MS && !scheduler.hasUntried)
      await clock.sleep(COALESCE_MS - idleMs, signal);
    while (!signal.aborted && !store.view((tx) => buffer.feed(scheduler, tx, clock.wallMs()))) {
      await clock.sleep(0, signal); // Yield to the event loop.
    }
    if (signal.aborted) return;
    const { placements, unschedulable, unfinished } = scheduler.scheduleRound(
      clock.wallMs(),
      ROUND_TASKS,
      ROUND_NODE_VISITS,
    );
    await writePlacements(placements, buffer, deps, signal);
    await writeExplanations(unschedulable, deps, signal);
    if (unfinished) {
      buffer.wake.set();
      await clock.sleep(0, signal); // Yield even if the round wrote nothing.
    }
    // An empty round does not delay the next one.
    if (placements.length > 0 || unschedulable.length > 0) lastEndMs = clock.monotonicMs();
  }
}

/** Store changes that have not been passed to the scheduler yet. */
class ChangeBuffer {
  readonly wake = new Wake();
  /** Task versions in commit order. */
  readonly #tasks: { readonly task: Task; readonly isGone: boolean }[] = [];
  /** Number of entries in `#tasks` already passed to the scheduler. */
  #fedCount = 0;
  /** Tasks that the scheduler placed but whose assignment was not committed. */
  readonly #refused = new Set<string>();
  readonly #nodes = new Set<string>();
  #hasVolumeChange = false;
  #mayChangeRooms = true;

  addAll(tx: ReadTx): void {
    for (const { id } of tx.nodes.all()) this.#nodes.add(id);
    for (const task of tx.tasks.all()) this.#tasks.push({ task, isGone: false });
    this.wake.set();
  }

  add(change: Change): void {
    const { kind, object, action } = change;
    if (kind === "task") this.#tasks.push({ task: object, isGone: action === "remove" });
    else if (kind === "node") this.#nodes.add(object.id);
    else if (affectsVolumes(change)) this.#hasVolumeChange = true;
    else if (!STANDBYS.isChangedBy(change)) return;
    this.#mayChangeRooms ||= kind !== "task";
    this.wake.set();
  }

  addRefused(taskId: string): void {
    this.#refused.add(taskId);
    this.wake.set();
  }

  /** Passes one batch of changes to the scheduler. Returns true when the buffer is empty. */
  feed(scheduler: Scheduler, tx: ReadTx, nowMs: number): boolean {
    const labels = tx.clusters.all()[0]?.spec.annotations.labels;
    scheduler.setDefaultPlacement(LABELS.placement.read(labels));
    if (this.#hasVolumeChange) scheduler.retryAll();
    this.#hasVolumeChange = false;
    if (this.#mayChangeRooms) scheduler.keepRoom(keptRooms(volumeView(tx)));
    this.#mayChangeRooms = false;
    let nodeCount = 0;
    for (const id of this.#nodes) {
      if (nodeCount++ === CHANGES_PER_STEP) return false;
      this.#nodes.delete(id);
      const node = tx.nodes.get(id);
      if (node) scheduler.putNode(node);
      else scheduler.removeNode(id);
    }
    const end = Math.min(this.#tasks.length, this.#fedCount + CHANGES_PER_STEP);
    for (const { task, isGone } of this.#tasks.slice(this.#fedCount, end)) {
      if (isGone) scheduler.removeTask(task.id);
      else scheduler.putTask(task, nowMs);
    }
    this.#fedCount = end;
    if (end < this.#tasks.length) return false;
    this.#tasks.length = 0;
    this.#fedCount = 0;
    for (const id of this.#refused) {
      const task = tx.tasks.get(id);
      if (task) scheduler.putTask(task, nowMs);
      else scheduler.removeTask(id);
    }
    this.#refused.clear();
    return true;
  }
}

/**
 * Commits the placements. Tasks whose placement fails are returned to the scheduler. So are those for
 * a missing node: it may have died without a leader, and is READY for a second after the election.
 */
async function writePlacements(
  placements: readonly Placement[],
  buffer: ChangeBuffer,
  { store, clock, log, isNodeMissing }: LeaderDeps,
  signal: AbortSignal,
): Promise<void> {
  const commits = (tx: WriteTx, placement: Placement): boolean =>
    !isNodeMissing?.(placement.nodeId) && assign(tx, placement, clock.wallMs());
  const writes = chunksOf(placements).map(async (chunk) => {
    try {
      const refused = await store.update(
        (tx) => chunk.filter((placement) => !commits(tx, placement)),
        { divisible: true },
      );
      for (const { taskId } of refused) buffer.addRefused(taskId);
      return true;
    } catch (error) {
      for (const { taskId } of chunk) buffer.addRefused(taskId);
      if (!signal.aborted)
        log.warn("placements were not committed", { count: chunk.length, error });
      if (!(error instanceof OperationalError)) throw error;
      return false;
    }
  });
  const written = await Promise.all(writes);
  if (written.includes(false)) await clock.sleep(RETRY_MS, signal);
}

/** Assigns the task, unless it, its node or its volumes changed since the round. */
function assign(tx: WriteTx, placement: Placement, nowMs: number): boolean {
  const task = tx.tasks.get(placement.taskId);
  const node = tx.nodes.get(placement.nodeId);
  if (!task || !node || !isPending(task) || !isReadyFor(node, task)) return false;
  if (placement.preassigned ? task.nodeId !== node.id : task.nodeId !== "") return false;
  if (!placement.preassigned && replacesTaskOn(tx, task, node)) return false;
  const claimant = claimVolumes(tx, task, node);
  if (!claimant) return false;
  updateTask(tx, {
    ...claimant,
    nodeId: node.id,
    assignedGenericResources: placement.genericResources,
    status: makeTaskStatus({
      state: TaskState.ASSIGNED,
      timestamp: timestampOf(nowMs),
      message: placement.preassigned
        ? "scheduler confirmed task can run on preassigned node"
        : "scheduler assigned task to node",
    }),
  });
  return true;
}

function isPending(task: Task): boolean {
  return stateOf(task) === TaskState.PENDING && isWanted(task);
}

async function writeExplanations(
  unschedulable: readonly UnschedulableTask[],
  { store, clock, log }: LeaderDeps,
  signal: AbortSignal,
): Promise<void> {
  const nowMs = clock.wallMs();
  const outdated = store.view((tx) =>
    unschedulable.filter((task) => needsRewrite(tx, task, nowMs)),
  );
  const writes = chunksOf(outdated).map((chunk) =>
    store.update(
      (tx) => {
        for (const task of chunk) explain(tx, task, nowMs);
      },
      { divisible: true },
    ),
  );
  for (const outcome of await Promise.allSettled(writes)) {
    if (outcome.status === "rejected" && !signal.aborted) {
      log.warn("explanations were not committed", { error: outcome.reason });
    }
  }
}

function needsRewrite(
  tx: ReadTx,
  { taskId, explanation }: UnschedulableTask,
  nowMs: number,
): boolean {
  const status = tx.tasks.get(taskId)?.status;
  if (status === undefined || status.err === explanation) return false;
  const fresh = nowMs - timestampMs(status.timestamp) < REFRESH_MS;
  return !fresh || !differsOnlyInDetail(status.err, explanation);
}

function explain(tx: WriteTx, unschedulable: UnschedulableTask, nowMs: number): void {
  const { taskId, explanation: err, reason } = unschedulable;
  const task = tx.tasks.get(taskId);
  if (!task || !isPending(task)) return;
  const fields = { timestamp: timestampOf(nowMs), err, unknownFields: encodeReason(reason, err) };
  updateTask(tx, { ...task, status: { ...task.status, ...fields } });
}

function chunksOf<T>(items: readonly T[]): readonly (readonly T[])[] {
  const chunks: (readonly T[])[] = [];
  for (let at = 0; at < items.length; at += MAX_WRITES)
    chunks.push(items.slice(at, at + MAX_WRITES));
  return chunks;
}
