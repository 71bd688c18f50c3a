import { OperationalError, messageOf, notLeading } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { failed } from "../../../manager/volumes/core/standby-state.ts";
import { volumeView, STANDBYS } from "../../../manager/volumes/volume-records.ts";
import { isDownOrRemoved, isShutDown } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import { Wake } from "../../../system/async/wake.ts";
import { type CommandCall, untilStored } from "../../volumes/manager/command-call.ts";
import { isFailoverDue, runsOnHome, type HomeSilence } from "../core/failover-rule.ts";
import { standbyGroups, type StandbyGroup, groupWith } from "../core/groups.ts";
import {
  neededSteps,
  settledStateOf,
  type Step,
  isFill,
  neededFills,
  type GroupTimers,
} from "../core/next-step.ts";
import { blocksSwitch, isFailing } from "../core/sick-home.ts";
import { disposeOfCopy } from "./dispose.ts";
import { StandbyPulls } from "./image-pulls.ts";
import { longOrderCheck } from "./long-orders.ts";
import { Pacing } from "./pacing.ts";
import { isSettled } from "./points.ts";
import {
  abandonedRecords,
  changeRecord,
  isRecordCurrent,
  refreshRecord,
  homeLeases,
} from "./records.ts";
import {
  ignoreOperational,
  type LeaseTimer,
  type StandbyCall,
  type TurnCall,
} from "./standby-call.ts";
import { STEPS, type StepCall, keysOfStep } from "./steps.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { Checks } from "./checks.ts";
import { confirmHome } from "./confirm-home.ts";
import type { ConfirmHomeRequest } from "../../../model/generated/types.ts";
import { Histories } from "./histories.ts";
import { Turns, type BesideRounds, type Turn } from "./turns.ts";
import { HeldReplies, type LeaderCheck } from "./held-replies.ts";

/** No event tells that a lease has run out, or that a round is due. */
const POLL_MS = 1_000;
const IDLE_POLL_MS = 5_000;
const DISCARD_RETRY_MS = 15_000;

/** Keeps every group's standby current during one term, with one step at a time for each group. */
export class Standbys {
  readonly replies: HeldReplies;
  readonly #term: StandbyCall;
  readonly #turns = new Turns(() => this.#wake.set());
  /** The fills that run beside the rounds, by `fillKey`. */
  readonly #fills = new Map<string, Turn>();
  #pacings = new Map<string, Pacing>();
  /** By node ID. */
  readonly #downSinceMs = new Map<string, number>();
  readonly #unfitSinceMs = new Map<string, number>();
  readonly #pulls: StandbyPulls;
  readonly #background: WaitGroup;
  readonly #checks: Checks;
  readonly #histories: Histories;
  readonly #startMs: number;
  readonly #wake = new Wake();

  constructor(term: CommandCall, leaseTimer: LeaseTimer, checkLeader: LeaderCheck) {
    this.#background = new WaitGroup((error) => {
      if (!(error instanceof OperationalError))
        term.log.error("a step of a standby failed", { error });
    });
    this.replies = new HeldReplies(term, this.#background, checkLeader, () => this.#wake.set());
    this.#term = {
      ...term,
      leaseTimer,
      coverage: this.replies.coverage,
      progress: new Map(),
      fills: new Map(),
      pending: new Set(),
      matching: new Set(),
    };
    this.#startMs = term.clock.monotonicMs();
    this.#pulls = new StandbyPulls(this.#term, this.#background);
    this.#histories = new Histories(this.#term, this.#background);
    this.#checks = new Checks(this.#term, this.#background);
  }

  async run(): Promise<void> {
    const { store, clock, signal } = this.#term;
    using _ends = watchStore(
      store,
      ({ kind, object }) =>
        kind === "task" && needsLease(object) && isTerminal(object.status.state),
      this.#wake,
    );
    try {
      while (!signal.aborted) {
        const groups = store.view((tx) => standbyGroups(volumeView(tx)));
        await this.#refreshRecords(groups);
        store.view((tx) => this.#startSteps(tx));
        await this.#wake.wait(signal, { clock, ms: this.#pollMs(groups) });
      }
    } finally {
      this.#turns.abortAll(notLeading());
      await this.#background.settled();
    }
  }

  /** Runs a user's command on the volumes, after ending the round in progress. */
  command<T>(
    call: CommandCall,
    names: readonly string[],
    work: (call: TurnCall) => Promise<T>,
    { yields = false } = {},
  ): Promise<T> {
    return call.locks.whileLocked(names, call.signal, () => {
      const earlier = this.#turns.holdersOf(names);
      for (const { controller } of earlier)
        controller.abort(new OperationalError("cancelled", "A command needs the volume"));
      return this.#turns.take({ names }, call.signal, async (turn) => {
        if (!yields) turn.protect();
        await Promise.allSettled(earlier.map(({ done }) => done));
        return work(this.#callIn(turn, names, call));
      });
    });
  }

  #callIn(turn: Turn, names: readonly string[], outer: CommandCall): TurnCall {
    const { signal, besideRounds, lend, reclaim } = turn;
    const relay = outer.relay.checkedBy(longOrderCheck(outer.store, turn, names));
    const borrow: TurnCall["borrow"] = (others, work) =>
      this.command(call, others, work, { yields: true });
    const call = { ...this.#term, ...outer, signal, besideRounds, lend, reclaim, relay, borrow };
    return call;
  }

  /** Ends the work that keeps a failover waiting. On a broken home, it might never end by itself. */
  async interrupt(group: StandbyGroup): Promise<void> {
    const { store, locks, relay, clock, signal } = this.#term;
    const { names, homeId } = group;
    const works = [...this.#turns.holdersOf(names), ...this.#turns.lendersOf(names)];
    const isBroken = store.view(
      (tx) => isFailing(tx.nodes.get(homeId)) || blocksSwitch(volumeView(tx), group),
    );
    if (!isBroken || !works.every(({ yields }) => yields)) return;
    const error = new OperationalError("aborted", `volume ${names.join(", ")} is failing over`);
    for (const { controller } of works) controller.abort(error);
    const isLocked = (): boolean => names.some((name) => locks.has(name));
    if (isLocked()) relay.interrupt(names, error);
    await Promise.allSettled(works.map(({ done }) => done));
    if (isLocked()) await clock.sleep(POLL_MS, signal);
  }

  /** Starts the next round of this standby without the usual pause. */
  requestRound(recordId: string): void {
    for (const [key, pacing] of this.#pacings)
      if (key.split(" ").includes(recordId) && pacing.skipPause()) this.#wake.set();
  }

  confirmHome(nodeId: string, request: ConfirmHomeRequest, signal: AbortSignal): Promise<void> {
    return confirmHome({ ...this.#term, signal }, nodeId, request, this.#startMs);
  }

  async #refreshRecords(groups: readonly StandbyGroup[]): Promise<void> {
    const term = this.#term;
    for (const group of groups) {
      if (term.store.view((tx) => isRecordCurrent(tx, term, group))) continue;
      await term
        .update((tx) => refreshRecord(tx, term, group.names[0] ?? ""))
        .catch(ignoreOperational);
    }
  }

  #startSteps(tx: ReadTx): void {
    if (this.#term.signal.aborted) return;
    for (const id of this.#downSinceMs.keys())
      if (!isDownOrRemoved(tx.nodes.get(id))) this.#downSinceMs.delete(id);
    for (const id of this.#unfitSinceMs.keys())
      if (!isEvacuated(tx.nodes.get(id))) this.#unfitSinceMs.delete(id);
    const readyIds = tx.nodes
      .all()
      .flatMap((node) => (isReady(node) ? node.id : []))
      .join();
    const pacings = new Map<string, Pacing>();
    const groups = standbyGroups(volumeView(tx));
    this.#histories.startDue(tx, groups);
    this.#checks.startDue(tx, groups);
    this.#pulls.startDue(tx, groups);
    const fillKeys = new Set<string>();
    for (const group of groups) {
      // A move that was interrupted after some of its volumes has made progress, and continues soon.
      const key = [group.names[0], group.homeId, group.record?.id, ...group.strays].join(" ");
      const pacing = this.#pacings.get(key) ?? new Pacing();
      pacings.set(key, pacing);
      pacing.seeReadyNodes(readyIds, this.#term.clock.monotonicMs());
      const timers = this.#timersOf(tx, group, pacing);
      for (const [step, isNeeded] of Object.entries(neededFills(volumeView(tx), group, timers)))
        if (isNeeded) fillKeys.add(fillKey(step, group));
      this.#startStep(tx, group, pacing, timers);
    }
    for (const [key, { abort }] of this.#fills)
      if (!fillKeys.has(key)) abort(new OperationalError("cancelled", "The copy is not needed"));
    this.#pacings = pacings;
    for (const record of abandonedRecords(tx)) {
      this.#term.matching.delete(record.id);
      if (this.#turns.isTaken([record.id]) || this.#term.pending.has(record.id)) continue;
      this.#start([], [record.id], ({ signal }) =>
        disposeOfCopy({ ...this.#term, signal }, record).catch(() =>
          this.#term.clock.sleep(DISCARD_RETRY_MS, signal),
        ),
      );
    }
  }

  #timersOf(tx: ReadTx, group: StandbyGroup, pacing: Pacing): GroupTimers {
    const { clock } = this.#term;
    const nowMs = clock.monotonicMs();
    return {
      ...this.#silenceOf(tx, group),
      standbyDownMs: this.#downMs(tx, group.record?.nodeId ?? ""),
      standbyFaults: pacing.standbyFaults,
      rejections: pacing.rejections,
      stalls: pacing.stalls,
      failedRounds: pacing.failedRounds,
      settledMs: pacing.settledMs(settledStateOf(group), nowMs),
      steadyMs: nowMs - pacing.steadySinceMs,
      wallMs: clock.wallMs(),
    };
  }

  #startStep(tx: ReadTx, group: StandbyGroup, pacing: Pacing, timers: GroupTimers): void {
    const { clock, locks } = this.#term;
    const view = volumeView(tx);
    const isBusy = this.#turns.isTaken(group.names);
    const isLocked = group.names.some((name) => locks.has(name));
    const isShuttingDown = isShutDown(tx.nodes.get(group.homeId));
    if ((isBusy || isLocked) && isFailoverDue(view, group, timers)) {
      // A host that shuts down waits for the round in progress, and gets no other.
      if (!isShuttingDown) this.#background.start(this.interrupt(group));
    } else if (!isBusy) {
      if (this.replies.awaitsRound(group.names)) pacing.hurry(clock.monotonicMs());
      pacing.seeShutDown(isShuttingDown && !runsOnHome(group));
      // A move that lets the rounds continue has planned with the group as it is.
      const isMoving = isLocked && this.#turns.lendersOf(group.names).length > 0;
      const step = neededSteps(view, group, timers).find(
        (each) =>
          (each === "copy" || !isMoving) &&
          pacing.isDue(each, clock.monotonicMs()) &&
          !this.#turns.isTaken(keysOfStep(each, group)),
      );
      if (step)
        this.#start(group.names, keysOfStep(step, group), (turn) =>
          this.#take(step, group, pacing, turn),
        );
    }
  }

  /** A fill that nothing needs any more is ended. It continues only while rounds may run too. */
  #besideRoundsOf(step: Step, group: StandbyGroup, turn: Turn): BesideRounds {
    if (!isFill(step)) return turn.besideRounds;
    const key = fillKey(step, group);
    return (work) => {
      this.#fills.set(key, turn);
      const settled = (): Promise<void> =>
        untilStored(this.#term.store, (tx) => isSettled(tx, group), turn.signal);
      return turn
        .besideRounds(() => work().then((result) => settled().then(() => result)))
        .finally(() => this.#fills.delete(key));
    };
  }

  async #take(step: Step, group: StandbyGroup, pacing: Pacing, turn: Turn): Promise<void> {
    const { clock, log } = this.#term;
    const { signal, protect, giveWay } = turn;
    const call: StepCall = {
      ...this.#callIn(turn, group.names, this.#term),
      pacing,
      protect,
      giveWay,
      besideRounds: this.#besideRoundsOf(step, group, turn),
      autoObjection: (tx, now) =>
        isFailoverDue(volumeView(tx), now, this.#silenceOf(tx, now))
          ? undefined
          : "its home is back, or the copy can no longer be used",
    };
    try {
      await STEPS[step](call, group);
      pacing.succeeded(step, clock.monotonicMs());
      this.#wake.set();
    } catch (error) {
      if (signal.aborted) return;
      pacing.failed(step, clock.monotonicMs());
      ignoreOperational(error);
      const reason = messageOf(error);
      const volume = group.names.join(", ");
      log[reason === group.record?.error ? "debug" : "warn"]("a step of a standby failed", {
        command: step,
        volume,
        reason,
      });
      await call.update((tx) => {
        // The failure of a group that has split meanwhile says nothing about its parts.
        const id = groupWith(volumeView(tx), group.names[0] ?? "")?.record?.id ?? "";
        if (id === group.record?.id)
          changeRecord(tx, STANDBYS.get(tx, id), (record) => failed(record, step, reason));
      });
    }
  }

  #start(
    names: readonly string[],
    keys: readonly string[],
    work: (turn: Turn) => Promise<void>,
  ): void {
    const done = this.#turns.take({ names, keys }, this.#term.signal, work);
    this.#background.start(done.finally(() => this.replies.awaitsRound(names) && this.#wake.set()));
  }

  /** A failover begins as soon as its leases have run out. */
  #pollMs(groups: readonly StandbyGroup[]): number {
    if (groups.length === 0) return IDLE_POLL_MS;
    const leasesMs = this.#term.store.view((tx) =>
      groups.map((group) => this.#silenceOf(tx, group).leaseMs ?? 0),
    );
    return Math.ceil(Math.min(POLL_MS, ...leasesMs.filter((ms) => ms > 0)));
  }

  #silenceOf(tx: ReadTx, group: StandbyGroup): HomeSilence {
    const remainingMs = homeLeases(tx, group).map(({ taskId }) =>
      this.#term.leaseTimer.remainingMs(tx, taskId),
    );
    const leaseMs = remainingMs.length > 0 ? Math.max(...remainingMs) : undefined;
    const { homeId } = group;
    const unfitMs = isEvacuated(tx.nodes.get(homeId))
      ? this.#elapsedMs(this.#unfitSinceMs, homeId)
      : 0;
    return { downMs: this.#downMs(tx, homeId), unfitMs, leaseMs };
  }

  #downMs(tx: ReadTx, nodeId: string): number {
    if (nodeId === "" || !isDownOrRemoved(tx.nodes.get(nodeId))) return 0;
    return this.#elapsedMs(this.#downSinceMs, nodeId);
  }

  #elapsedMs(firstSeenMs: Map<string, number>, nodeId: string): number {
    const nowMs = this.#term.clock.monotonicMs();
    const sinceMs = firstSeenMs.get(nodeId) ?? nowMs;
    firstSeenMs.set(nodeId, sinceMs);
    return nowMs - sinceMs;
  }
}

function fillKey(step: string, { poolId, record }: StandbyGroup): string {
  return `${step} ${poolId} ${record?.id}`;
}
