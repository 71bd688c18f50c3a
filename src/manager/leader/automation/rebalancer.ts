import { durationText } from "../../../model/duration-text.ts";
import {
  makeRebalancePlan,
  type RebalancePlan,
  type Service,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { URGENT_REBALANCE_MS } from "../../../model/node/timers.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import {
  isOnOneNode,
  rebalanceModeOf,
  recentFailures,
} from "../../orchestrator/moves/rebalance.ts";
import {
  REBALANCE_STATE,
  putRebalanceState,
  rebalanceStateOf,
} from "../../replicated-store/records/balancing-records.ts";
import type { Change, ReadTx } from "../../store/store.ts";
import type { LeaderDeps, LoopDeps } from "../loop-deps.ts";
import { NodeReturns } from "./node-returns.ts";
import { advanceMoves, isMoving, startMoves } from "./rebalance-moves.ts";
import { obstacleOf, planMoves, type PlanOptions } from "./rebalance-plan.ts";

/** While tasks are moving. */
const POLL_MS = 250;
const RETRY_MS = 1000;
/** While automatic rebalancing waits for a service, a flapping node, or a second node that fits. */
const RECHECK_MS = 30_000;
/** Such a service retries a failed move after this time: a registry or its database may be back. */
const URGENT_RETRY_MS = 300_000;
const MAX_PREVIEW_MOVES = 500;

/** What one term of leadership knows beyond the store. */
interface Term {
  readonly deps: LoopDeps;
  readonly firstSeenMs: Map<string, number>;
  /** True if automatic rebalancing has to check the placement. */
  isDue: boolean;
}

/**
 * Moves tasks to emptier nodes, on request or after a node has become available. It then keeps a timer
 * only while a service still has to move. The request and the moves are in the store, so a
 * new leader continues them.
 */
export class Rebalancer {
  readonly #deps: LeaderDeps;
  readonly #returns: NodeReturns;
  #termStartMs = -Infinity;

  /** Follows the store for as long as that exists. */
  constructor(deps: LeaderDeps) {
    this.#deps = deps;
    this.#returns = new NodeReturns(deps.clock);
    deps.store.onCommit(({ changes }) => {
      for (const change of changes) if (change.kind === "node") this.#returns.onChange(change);
    });
  }

  /** Returns the moves that a request would cause. A request also forgets earlier failures. */
  async preview(signal: AbortSignal): Promise<RebalancePlan> {
    const services = this.#deps.store.view((tx) => servicesOf(tx, true));
    const options = this.#options(services, [], MAX_PREVIEW_MOVES);
    const { moves, notes, isPartial } = await planMoves(this.#deps, options, signal);
    const rest = isPartial ? [`The plan lists only the first ${moves.length} moves.`] : [];
    return makeRebalancePlan({ moves, notes: [...notes, ...rest] });
  }

  /** Describes what the next batch waits for. Undefined if it may start. */
  findWait(isUrgent = false): { readonly text: string; readonly inMs: number } | undefined {
    const { store, clock } = this.#deps;
    const [cluster, nodes] = store.view((tx) => [tx.clusters.all()[0], tx.nodes.all()] as const);
    const labels = cluster?.spec.annotations.labels;
    const settleMs = LABELS.rebalanceAfter.read(labels);
    const nodeMs = isUrgent
      ? (LABELS.rebalanceAfter.find(labels) ?? URGENT_REBALANCE_MS)
      : settleMs;
    const waitFor = (name: string, upMs: number, ms: number) => ({ name, ms, inMs: ms - upMs });
    const { name, ms, inMs } = nodes
      .filter((node) => isReady(node) && !this.#returns.isFlapping(node))
      .map((node) => waitFor(displayName(node), this.#returns.upMs(node), nodeMs))
      .reduce(
        (longest, each) => (each.inMs > longest.inMs ? each : longest),
        // Agents need time to register with a new leader.
        waitFor("the leader", clock.monotonicMs() - this.#termStartMs, settleMs),
      );
    if (inMs <= 0) return undefined;
    return { text: `Waiting until ${name} has been up for ${durationText(ms)}.`, inMs };
  }

  /** Runs for one term of leadership. */
  async run(deps: LoopDeps, signal: AbortSignal): Promise<void> {
    const { store, clock, log } = deps;
    const term: Term = { deps, firstSeenMs: new Map(), isDue: true };
    this.#termStartMs = clock.monotonicMs();
    using changed = watchStore(store, (change) => {
      const isTriggered = mayUnbalance(change);
      term.isDue ||= isTriggered;
      return isTriggered || REBALANCE_STATE.isChangedBy(change);
    });
    while (!signal.aborted) {
      const ms = await this.#step(term, signal).catch((error: unknown) => {
        if (!signal.aborted) log.warn("rebalancing failed", { error });
        term.isDue = true;
        return RETRY_MS;
      });
      await changed.wait(signal, ms === undefined ? undefined : { clock, ms });
    }
  }

  /** Returns the delay until the next step, or undefined to wait for a change. */
  async #step(term: Term, signal: AbortSignal): Promise<number | undefined> {
    const { deps, firstSeenMs } = term;
    const { store, clock } = deps;
    const state = store.view(rebalanceStateOf);
    if (state.moves.some(isMoving)) {
      await store.update((tx) => advanceMoves(tx, deps, firstSeenMs));
      return POLL_MS;
    }
    firstSeenMs.clear();
    const { isRequested } = state;
    const services = store.view((tx) => servicesOf(tx, isRequested));
    if (!isRequested && services.length === 0) {
      term.isDue = false;
      return undefined;
    }
    const spread = (): Promise<number | undefined> => this.#spreadUrgently(deps, services, signal);
    if (!isRequested && !term.isDue) return spread();
    const wait = this.findWait();
    if (wait && isRequested) return wait.inMs;
    if (wait) return Math.min((await spread()) ?? Infinity, wait.inMs);
    if (!isRequested) term.isDue = false;
    const options = this.#options(services, recentFailures(state, clock.wallMs()), 1);
    const { moves, notes, isWaiting } = await planMoves(deps, options, signal);
    if (!isRequested && (moves.length > 0 || isWaiting)) term.isDue = true;
    if (moves.length === 0 && !isRequested)
      return (await spread()) ?? (isWaiting ? RECHECK_MS : undefined);
    await store.update((tx) => {
      const current = rebalanceStateOf(tx);
      // The request or a node may have changed while the plan was computed.
      if (current.isRequested !== isRequested || this.findWait()) return;
      if (moves.length > 0) startMoves(tx, deps, moves);
      else putRebalanceState(tx, { ...current, isRequested: false, notes });
    });
    return POLL_MS;
  }

  /** Moves only services whose replicas share one node. Returns the next delay, if there are any. */
  async #spreadUrgently(
    deps: LoopDeps,
    services: readonly Service[],
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const { store, clock } = deps;
    const crowded = store.view((tx) => services.filter((service) => needsSpreading(tx, service)));
    if (crowded.length === 0) return undefined;
    const wait = this.findWait(true);
    if (wait) return wait.inMs;
    const failures = recentFailures(store.view(rebalanceStateOf), clock.wallMs(), URGENT_RETRY_MS);
    const { moves } = await planMoves(deps, this.#options(crowded, failures, 1), signal);
    if (moves.length === 0) return RECHECK_MS;
    await store.update((tx) => {
      if (!rebalanceStateOf(tx).isRequested && !this.findWait(true)) startMoves(tx, deps, moves);
    });
    return POLL_MS;
  }

  #options(
    services: readonly Service[],
    failures: PlanOptions["failures"],
    minMoves: number,
  ): PlanOptions {
    return { services, failures, minMoves, isFlapping: (node) => this.#returns.isFlapping(node) };
  }
}

/** Returns the replicated services that a request, or automatic rebalancing, applies to. */
function servicesOf(tx: ReadTx, isRequested: boolean): readonly Service[] {
  return tx.services
    .all()
    .filter(
      (service) =>
        service.spec.replicated && (isRequested || rebalanceModeOf(tx, service) === "auto"),
    )
    .sort((left, right) => (left.id < right.id ? -1 : 1));
}

function needsSpreading(tx: ReadTx, service: Service): boolean {
  if (tx.nodes.size < 2 || !isOnOneNode(tx, service)) return false;
  return obstacleOf(tx, service)?.isTemporary ?? true;
}

/** True if a node has become available, or automatic rebalancing was turned on. */
function mayUnbalance(change: Change): boolean {
  if (change.kind === "node") {
    return isReady(change.object) && (change.action !== "update" || !isReady(change.previous));
  }
  if (change.action !== "update" || (change.kind !== "service" && change.kind !== "cluster"))
    return false;
  const [before, after] = [change.previous, change.object].map(({ spec }) =>
    LABELS.rebalance.find(spec.annotations.labels),
  );
  return after === "auto" && before !== "auto";
}
