import { durationText } from "../../../model/duration-text.ts";
import {
  makeTaskMove,
  type Node,
  type Service,
  type TaskMove,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { STEADY_MS } from "../../../model/node/timers.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { Balance, type BalancingMove } from "../../../scheduler/balance.ts";
import { keptRooms } from "../../volumes/core/kept-room.ts";
import { volumeRuleOf } from "../../volumes/core/volume-rule.ts";
import { TASKS_PER_TURN, TimeSlice, forEachInTurns } from "../../../system/async/pacing.ts";
import { nodeName, slotName } from "../../orchestrator/explain/cluster-view.ts";
import { findObstacle, isBlocked, type Obstacle } from "../../orchestrator/moves/rebalance.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { volumeView } from "../../volumes/volume-records.ts";
import type { ReadTx } from "../../store/store.ts";
import type { LeaderDeps } from "../loop-deps.ts";

const MAX_NOTES = 20;
/** A preview ends after this much work. */
const MAX_PLANNING_MS = 3000;

export interface PlanOptions {
  readonly services: readonly Service[];
  readonly failures: readonly TaskMove[];
  readonly isFlapping: (node: Node) => boolean;
  /** No further batch is planned once there are this many moves. */
  readonly minMoves: number;
}

export interface PlannedMoves {
  readonly moves: readonly TaskMove[];
  readonly isPartial: boolean;
  /** Why other tasks stay. Empty if the plan is partial. */
  readonly notes: readonly string[];
  /** True if more tasks can move later. */
  readonly isWaiting: boolean;
}

/**
 * Plans moves in batches. The rebalancer carries out only the first batch and then plans again. A
 * batch depends only on the state before it, so a preview of all batches equals what happens.
 */
export async function planMoves(
  { store, clock }: LeaderDeps,
  options: PlanOptions,
  signal: AbortSignal,
): Promise<PlannedMoves> {
  const endMs = clock.monotonicMs() + MAX_PLANNING_MS;
  const [nodes, tasks, cluster] = store.view(
    (tx) => [tx.nodes.all(), tx.tasks.all(), tx.clusters.all()[0]] as const,
  );
  const balance = new Balance(nodes);
  await forEachInTurns(clock, tasks, TASKS_PER_TURN, (task) => balance.addTask(task), signal);
  balance.keepRoom(store.view((tx) => keptRooms(volumeView(tx))));
  const each = slicedVisits(new TimeSlice(clock), signal);
  const obstacles = new Map<Service, Obstacle | undefined>();
  await each(options.services, (service) =>
    obstacles.set(
      service,
      store.view((tx) => obstacleOf(tx, service)),
    ),
  );
  const movable = options.services.filter((service) => !obstacles.get(service));
  const size = LABELS.rebalanceParallelism.read(cluster?.spec.annotations.labels);
  const moves: TaskMove[] = [];
  for (;;) {
    const batch: BalancingMove[] = [];
    // Spreading first saves moves: it also fills the emptier nodes.
    for (const goal of ["spread", "fill"] as const) {
      if (batch.length > 0) break;
      await each(movable, (service) => {
        const mayTake = (node: Node): boolean =>
          !options.isFlapping(node) && !isBlocked(options.failures, service.id, node.id);
        while (batch.length < size) {
          const move = balance.findMove(service, goal, mayTake);
          if (!move) return;
          balance.startMove(move);
          batch.push(move);
        }
      });
    }
    if (batch.length === 0) break;
    moves.push(...store.view((tx) => batch.map((move) => recordOf(tx, move))));
    balance.finishMoves();
    if (moves.length >= options.minMoves || clock.monotonicMs() > endMs) {
      return { moves, isPartial: true, notes: [], isWaiting: false };
    }
  }
  const stays: Obstacle[] = [];
  await each(options.services, (service) => {
    stays.push(
      ...store.view((tx) => whyItStays(tx, balance, service, obstacles.get(service), options)),
    );
  });
  return {
    moves,
    isPartial: false,
    notes: notesOf(stays),
    isWaiting: stays.some(({ isTemporary }) => isTemporary),
  };
}

/** Returns a `forEach` that yields whenever the slice has expired. */
function slicedVisits(slice: TimeSlice, signal: AbortSignal) {
  return async (services: readonly Service[], visit: (service: Service) => void): Promise<void> => {
    for (const service of services) {
      if (slice.isExpired) await slice.renew();
      signal.throwIfAborted();
      visit(service);
    }
  };
}

export function obstacleOf(tx: ReadTx, service: Service): Obstacle | undefined {
  const hasHome =
    mountsNamedVolume(service.spec.task) &&
    tx.tasks
      .ofService(service.id)
      .some((task) => isWanted(task) && volumeRuleOf(volumeView(tx), task) !== undefined);
  if (!hasHome) return findObstacle(tx, service);
  return { text: 'its volume has a home. "skein volume move" moves both', isTemporary: false };
}

/** Returns nothing if no move of the service would improve the placement. */
function whyItStays(
  tx: ReadTx,
  balance: Balance,
  service: Service,
  obstacle: Obstacle | undefined,
  { isFlapping }: PlanOptions,
): readonly Obstacle[] {
  const move = balance.findMove(service, "fill", () => true);
  const node = move && tx.nodes.get(move.toNodeId);
  if (!node) return [];
  const [name, target] = [service.spec.annotations.name, nodeName(tx, node.id)];
  if (obstacle) return [{ ...obstacle, text: `${name} stays, because ${obstacle.text}.` }];
  if (!isFlapping(node))
    return [
      {
        text: `${name} does not move to ${target}, because moves have failed.`,
        isTemporary: false,
      },
    ];
  const text = `${target} went down repeatedly, and gets no tasks until it has been up for ${durationText(STEADY_MS)}.`;
  return [{ text, isTemporary: true }];
}

function notesOf(stays: readonly Obstacle[]): readonly string[] {
  const notes = [...new Set(stays.map(({ text }) => text))];
  const more = notes.length - MAX_NOTES;
  return more > 0 ? [...notes.slice(0, MAX_NOTES), `${more} more services stay.`] : notes;
}

function recordOf(tx: ReadTx, { task, toNodeId, reason }: BalancingMove): TaskMove {
  return makeTaskMove({
    serviceId: task.serviceId,
    name: slotName(tx, task),
    taskId: task.id,
    toNodeId,
    from: nodeName(tx, task.nodeId),
    to: nodeName(tx, toNodeId),
    reason,
    state: "planned",
  });
}
