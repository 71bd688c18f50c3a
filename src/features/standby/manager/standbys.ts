import { OperationalError, messageOf, notLeading } from "../../../base/errors.ts";
import type { ReadTx } from "../../../manager/store/store.ts";
import { failed } from "../../../manager/volumes/core/standby-state.ts";
import { volumeView, STANDBYS } from "../../../manager/volumes/volume-records.ts";
import { isDownOrRemoved, isShutDown } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { childController } from "../../../system/async/deadline.ts";
import { WaitGroup } from "../../../system/async/wait-group.ts";
import { Wake } from "../../../system/async/wake.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";
import { isFailoverDue, type HomeSilence } from "../core/failover-rule.ts";
import { standbyGroups, type StandbyGroup, groupWith } from "../core/groups.ts";
import { neededSteps, settledStateOf, type Step } from "../core/next-step.ts";
import { blocksSwitch, isFailing } from "../core/sick-home.ts";
import { disposeOfCopy } from "./dispose.ts";
import { StandbyPulls } from "./image-pulls.ts";
import { Pacing } from "./pacing.ts";
import {
  abandonedRecords,
  changeRecord,
  isRecordCurrent,
  refreshRecord,
  homeLeases,
} from "./records.ts";
import { ignoreOperational, type LeaseTimer, type StandbyCall } from "./standby-call.ts";
import { STEPS, turnsOf, type StepCall } from "./steps.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { Checks } from "./checks.ts";
import { confirmHome } from "./confirm-home.ts";
import type { ConfirmHomeRequest } from "../../../model/generated/types.ts";
import { Histories } from "./histories.ts";

/** No event tells that a lease has run out, or that a round is due. */
const POLL_MS = 1_000;
const IDLE_POLL_MS = 5_000;
const DISCARD_RETRY_MS = 15_000;

interface Work {
  readonly controller: AbortController;
  readonly done: Promise<unknown>;
  /** True if a failover may interrupt it. */
  yields: boolean;
}

/** Keeps every group's standby current during one term, with one step at a time for each group. */
export class Standbys {
  readonly #term: StandbyCall;
  /** By volume name, by a key of `turnsOf`, or by the ID of a record whose copy is being deleted. */
  readonly #work = new Map<string, Work>();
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

  constructor(term: CommandCall, leaseTimer: LeaseTimer) {
    this.#term = {
      ...term,
      leaseTimer,
      progress: new Map(),
      pending: new Set(),
      matching: new Set(),
    };
    this.#startMs = term.clock.monotonicMs();
    this.#background = new WaitGroup((error) => {
      if (!(error instanceof OperationalError))
        term.log.error("a step of a standby failed", { error });
    });
    this.#pulls = new StandbyPulls(this.#term, this.#background);
    this.#histories = new Histories(this.#term, this.#background);
    this.#checks = new Checks(this.#term, this.#background);
  }

  async run(): Promise<void> {
    const { store, clock, signal } = this.#term;
    try {
      while (!signal.aborted) {
        const groups = store.view((tx) => standbyGroups(volumeView(tx)));
        await this.#refreshRecords(groups);
        store.view((tx) => this.#startSteps(tx));
        await this.#wake.wait(signal, { clock, ms: this.#pollMs(groups) });
      }
    } finally {
      for (const { controller } of this.#work.values()) controller.abort(notLeading());
      await this.#background.settled();
    }
  }

  /** Runs a user's command on the volumes, after ending the round in progress. */
  command<T>(
    call: CommandCall,
    names: readonly string[],
    work: (call: StandbyCall) => Promise<T>,
    { yields = false } = {},
  ): Promise<T> {
    return call.locks.whileLocked(names, call.signal, () => {
      const earlier = names.flatMap((name) => this.#work.get(name) ?? []);
      for (const { controller } of earlier)
        controller.abort(new OperationalError("cancelled", "A command needs the volume"));
      return this.#occupy(names, call.signal, async (signal) => {
        if (!yields) this.#protect(names, signal);
        await Promise.allSettled(earlier.map(({ done }) => done));
        return work({ ...this.#term, ...call, signal });
      });
    });
  }

  /** Ends the work that keeps a failover waiting. On a broken home, it might never end by itself. */
  async interrupt(group: StandbyGroup): Promise<void> {
    const { store, locks, relay, clock, signal } = this.#term;
    const { names, homeId } = group;
    const works = names.flatMap((name) => this.#work.get(name) ?? []);
    const isBroken = store.view(
      (tx) => isFailing(tx.nodes.get(homeId)) || blocksSwitch(volumeView(tx), group),
    );
    if (!isBroken || !works.every(({ yields }) => yields)) return;
    const error = new OperationalError("aborted", `volume ${names.join(", ")} is failing over`);
    for (const { controller } of works) controller.abort(error);
    const isLocked = (): boolean => names.some((name) => locks.has(name));
    if (isLocked()) relay.interrupt(homeId, names, error);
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
    for (const group of groups) {
      // A move that was interrupted after some of its volumes has made progress, and continues soon.
      const key = [group.names[0], group.homeId, group.record?.id, ...group.strays].join(" ");
      const pacing = this.#pacings.get(key) ?? new Pacing();
      pacings.set(key, pacing);
      pacing.seeReadyNodes(readyIds, this.#term.clock.monotonicMs());
      this.#startStep(tx, group, pacing);
    }
    this.#pacings = pacings;
    for (const record of abandonedRecords(tx)) {
      this.#term.matching.delete(record.id);
      if (this.#work.has(record.id) || this.#term.pending.has(record.id)) continue;
      this.#start([record.id], (signal) =>
        disposeOfCopy({ ...this.#term, signal }, record).catch(() =>
          this.#term.clock.sleep(DISCARD_RETRY_MS, signal),
        ),
      );
    }
  }

  #startStep(tx: ReadTx, group: StandbyGroup, pacing: Pacing): void {
    const { clock, locks } = this.#term;
    const [view, nowMs] = [volumeView(tx), clock.monotonicMs()];
    const history = {
      ...this.#silenceOf(tx, group),
      standbyDownMs: this.#downMs(tx, group.record?.nodeId ?? ""),
      standbyFaults: pacing.standbyFaults,
      stalls: pacing.stalls,
      failedRounds: pacing.failedRounds,
      settledMs: pacing.settledMs(settledStateOf(group), nowMs),
      steadyMs: nowMs - pacing.steadySinceMs,
      wallMs: clock.wallMs(),
    };
    const isBusy = group.names.some((name) => this.#work.has(name));
    const isLocked = group.names.some((name) => locks.has(name));
    if ((isBusy || isLocked) && isFailoverDue(view, group, history)) {
      // A host that shuts down waits for the round in progress, and gets no other.
      if (!isShutDown(tx.nodes.get(group.homeId))) this.#background.start(this.interrupt(group));
    } else if (!isBusy) {
      const step = neededSteps(view, group, history).find(
        (each) =>
          pacing.isDue(each, nowMs) && !turnsOf(each, group).some((key) => this.#work.has(key)),
      );
      if (step)
        this.#start([...group.names, ...turnsOf(step, group)], (signal) =>
          this.#take(step, group, pacing, signal),
        );
    }
  }

  #protect(names: readonly string[], signal: AbortSignal): void {
    for (const work of names.flatMap((name) => this.#work.get(name) ?? []))
      if (work.controller.signal === signal) work.yields = false;
  }

  async #take(step: Step, group: StandbyGroup, pacing: Pacing, signal: AbortSignal): Promise<void> {
    const { clock, log } = this.#term;
    const call: StepCall = {
      ...this.#term,
      signal,
      pacing,
      protect: () => this.#protect(group.names, signal),
      borrow: (names, work) => this.command(call, names, work, { yields: true }),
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
      const [reason, volume] = [messageOf(error), group.names.join(", ")];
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

  #start(keys: readonly string[], work: (signal: AbortSignal) => Promise<void>): void {
    this.#background.start(this.#occupy(keys, this.#term.signal, work));
  }

  #occupy<T>(
    keys: readonly string[],
    parent: AbortSignal,
    work: (signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const { controller, release } = childController(parent);
    // Starts after the caller's view of the store has ended.
    const done = Promise.resolve()
      .then(() => work(controller.signal))
      .finally(() => {
        release();
        for (const key of keys) if (this.#work.get(key)?.done === done) this.#work.delete(key);
      });
    for (const key of keys) this.#work.set(key, { controller, done, yields: true });
    return done;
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
