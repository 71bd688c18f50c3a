import { OperationalError } from "../../../base/errors.ts";
import { Wake } from "../../../system/async/wake.ts";
import { watchStore } from "../../../system/async/watch-store.ts";
import { ENTRY_LEAVE_MS } from "../../../model/node/timers.ts";
import { WRITER, writerOf, writesBackups } from "../../volumes/writer-records.ts";
import type { EntryGate, LeaderDeps } from "../loop-deps.ts";
import { interruptEntryRuns } from "./pauses.ts";

/** An entry run waits this long for its check. After a node's failure, the list waits as long anyway. */
const WAIT_MS = ENTRY_LEAVE_MS;
/** A check covers the runs that start within this time. */
const FRESH_MS = 15_000;
/** A shorter time without a leader is an election, not a loss after which the user restores. */
const OUTAGE_MS = 60_000;
/** After an outage, entry runs wait this long for an answer. The network or a mount may be late. */
const PATIENCE_MS = 30_000;
const PATIENT_RETRY_MS = 2_000;
const RETRY_MS = 60_000;
const POLL_MS = 10 * 60_000;

/** Stores any pause before it resolves. Rejects if the location gives no answer. */
type WriterCheck = (isAfterOutage: boolean) => Promise<void>;

/**
 * Times the leader's checks for another cluster's adoption: at its start, before each entry run, and
 * periodically. Every wait has a limit, so that a storage that is down cannot stop the entry jobs.
 */
export class WriterWatch implements EntryGate {
  readonly #deps: LeaderDeps;
  readonly #requested = new Wake();
  #request = { atMs: -Infinity, isDone: false };
  #patientUntilMs = -Infinity;

  constructor(deps: LeaderDeps) {
    this.#deps = deps;
  }

  /** Call it before the dispatcher starts. */
  async beginTerm(leaderlessMs: number): Promise<void> {
    const { store, clock } = this.#deps;
    this.#request = { atMs: clock.monotonicMs(), isDone: false };
    if (leaderlessMs < OUTAGE_MS || !store.view(writesBackups)) return;
    this.#patientUntilMs = clock.monotonicMs() + PATIENCE_MS;
    await store.update((tx) => interruptEntryRuns(tx, this.#deps, "the cluster had no leader"));
  }

  prepare(inMs: number): void {
    const nowMs = this.#deps.clock.monotonicMs();
    if (nowMs + inMs < this.#request.atMs + FRESH_MS) return;
    this.#request = { atMs: nowMs, isDone: false };
    this.#requested.set();
  }

  tryPass(): boolean {
    if (this.#isPatient()) {
      this.prepare(WAIT_MS);
      return false;
    }
    this.prepare(0);
    return this.#request.isDone || this.#deps.clock.monotonicMs() >= this.#request.atMs + WAIT_MS;
  }

  async run(check: WriterCheck, signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    using _watch = watchStore(
      store,
      (change) => WRITER.isChangedBy(change) && store.view(writerOf).adoptedMs > 0,
      this.#requested,
    );
    while (!signal.aborted) {
      const request = this.#request;
      const ms = await this.#attempt(check, signal);
      request.isDone = true;
      await this.#requested.wait(signal, { clock, ms });
    }
  }

  /** Returns the delay before the next attempt. */
  async #attempt(check: WriterCheck, signal: AbortSignal): Promise<number> {
    const { store, log } = this.#deps;
    try {
      if (store.view(writesBackups)) await check(this.#isPatient());
      this.#patientUntilMs = -Infinity;
      return POLL_MS;
    } catch (error) {
      if (signal.aborted) return 0;
      if (!(error instanceof OperationalError)) throw error;
      if (this.#isPatient()) return PATIENT_RETRY_MS;
      log.warn("cannot check which cluster writes the backups", { error, retryInMs: RETRY_MS });
      return RETRY_MS;
    }
  }

  #isPatient(): boolean {
    return this.#deps.clock.monotonicMs() < this.#patientUntilMs;
  }
}
