import { unreachable } from "../../../base/assert.ts";
import type { TaskMove } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isReady } from "../../../scheduler/filters.ts";
import {
  nextRebalanceStep,
  recentFailures,
  type RebalanceStep,
} from "../../orchestrator/moves/rebalance.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import {
  putRebalanceState,
  rebalanceStateOf,
} from "../../replicated-store/records/balancing-records.ts";
import type { WriteTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import { endMove, startMove } from "../task-writes.ts";
import { obstacleOf } from "./rebalance-plan.ts";

/** Twice the largest batch, so that a client that polls sees how each move ended. */
const KEPT_MOVES = 40;

export function isMoving({ state }: TaskMove): boolean {
  return state === "moving";
}

/** Creates the new task of each planned move that is still valid, and records it. */
export function startMoves(tx: WriteTx, deps: LoopDeps, planned: readonly TaskMove[]): void {
  const valid = planned.flatMap((move) => {
    const [service, old] = [tx.services.get(move.serviceId), tx.tasks.get(move.taskId)];
    const node = tx.nodes.get(move.toNodeId);
    const isValid =
      service && old && node && isWanted(old) && isReady(node) && !obstacleOf(tx, service);
    return isValid ? { move, old } : [];
  });
  const started = valid.map(({ move, old }): TaskMove => {
    const reason = `rebalancing moves task ${move.taskId} from ${move.from}: ${move.reason}`;
    const labels = { [LABELS.rebalancedTask.key]: old.id };
    const task = startMove(tx, deps, old, { nodeId: move.toNodeId, labels }, reason);
    return { ...move, newTaskId: task.id, state: "moving", atMs: Math.floor(deps.clock.wallMs()) };
  });
  if (started.length === 0) return;
  const state = rebalanceStateOf(tx);
  // A retry replaces its earlier failure, so that one service cannot block all moves to a node.
  const failures = state.failures.filter(({ serviceId, toNodeId }) =>
    started.every((move) => move.serviceId !== serviceId || move.toNodeId !== toNodeId),
  );
  const moves = [...state.moves, ...started].slice(-KEPT_MOVES);
  putRebalanceState(tx, { ...state, moves, failures });
}

/** Takes the next step of each move. `firstSeenMs` holds the monotonic start of each move's phases. */
export function advanceMoves(tx: WriteTx, deps: LoopDeps, firstSeenMs: Map<string, number>): void {
  const state = rebalanceStateOf(tx);
  const nowMs = deps.clock.monotonicMs();
  const moves = state.moves.map((move) => {
    if (!isMoving(move)) return move;
    const step = nextRebalanceStep(tx, move, (phase) => {
      const key = `${move.newTaskId} ${phase}`;
      if (!firstSeenMs.has(key)) firstSeenMs.set(key, nowMs);
      return nowMs - (firstSeenMs.get(key) ?? nowMs);
    });
    return apply(tx, deps, move, step);
  });
  const ended = moves.filter((move, at) => move !== state.moves[at]);
  if (ended.length === 0) return;
  putRebalanceState(tx, {
    ...state,
    moves,
    movedCount: state.movedCount + ended.filter((move) => move.state === "moved").length,
    failures: [
      ...recentFailures(state, deps.clock.wallMs()),
      ...ended.filter((move) => move.state === "failed"),
    ],
  });
}

function apply(tx: WriteTx, deps: LoopDeps, move: TaskMove, step: RebalanceStep): TaskMove {
  const atMs = Math.floor(deps.clock.wallMs());
  const stop = (id: string, reason: string): void => endMove(tx, deps, move.taskId, id, reason);
  switch (step.kind) {
    case "wait":
      return move;
    case "stopOld":
      stop(move.taskId, `rebalancing moved it to ${move.to}: ${move.reason}`);
      return move;
    case "finish":
      return { ...move, state: "moved", atMs };
    case "cancel":
    case "fail": {
      stop(move.newTaskId, `its move was given up: ${step.because}`);
      return {
        ...move,
        state: step.kind === "fail" ? "failed" : "cancelled",
        error: step.because,
        atMs,
      };
    }
    default:
      return unreachable(step);
  }
}
