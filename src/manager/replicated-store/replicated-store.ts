import { formatCaller, type Caller } from "../../model/access/caller.ts";
import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import { ok } from "../../base/result.ts";
import { timestampOf } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import { newRaftId, type Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { Metrics, TIMINGS } from "../../system/metrics.ts";
import type { Action } from "../store/action.ts";
import { StoreState } from "../store/store-state.ts";
import type { Change, Commit, ReadTx, Store, UpdateOptions, WriteTx } from "../store/store.ts";
import type { Batch } from "../store/batch.ts";
import { TimeSlice } from "../../system/async/pacing.ts";
import { decodeEntry, joinEntry } from "./entry.ts";
import { GroupCommit, type PendingEntry, type QueuedTransaction } from "./group-commit.ts";
import { GroupDelay } from "./group-delay.ts";
import { LateCommits } from "./interrupted-writes.ts";
import type { Proposer, RaftMembership } from "./raft-seam.ts";
import { decodeSnapshot } from "./snapshot-reader.ts";
import { encodeSnapshot } from "./snapshot.ts";

/** Queue limit. Further transactions fail with `resourceExhausted`. */
const MAX_WAITING = 20_000;

/** An in-flight entry proposed by this manager. */
class LocalEntry {
  readonly actions: readonly Action[];
  /** The applied index on which the entry's transactions ran. */
  readonly base: number;
  /** The error, if the entry was rejected when it was applied. */
  refusal: unknown;

  constructor(actions: readonly Action[], base: number) {
    this.actions = actions;
    this.base = base;
  }
}

/**
 * A manager's store: the Raft state machine and the queue of transactions to propose. Transactions
 * wait while an entry is in flight, then run in order on the latest state and are proposed together
 * (group commit).
 */
export class ReplicatedStore implements Store {
  readonly #clock: Clock;
  readonly #entropy: Entropy;
  readonly #log: Log;
  readonly #metrics: Metrics | undefined;
  readonly #state = new StoreState();
  readonly #listeners = new Set<(commit: Commit) => void>();
  readonly #delay: GroupDelay;
  readonly #lateCommits: LateCommits;
  #appliedIndex = 0;
  #raft: { readonly proposer: Proposer; readonly signal: AbortSignal } | undefined;
  readonly #waiting: QueuedTransaction[] = [];
  #draining: Promise<void> | undefined;

  constructor(deps: {
    readonly clock: Clock;
    readonly entropy: Entropy;
    readonly log: Log;
    readonly metrics?: Metrics | undefined;
  }) {
    this.#metrics = deps.metrics;
    this.#clock = deps.clock;
    this.#entropy = deps.entropy;
    this.#log = deps.log;
    this.#delay = new GroupDelay(deps.clock);
    this.#lateCommits = new LateCommits(deps.clock);
  }

  /**
   * Commits transactions through `proposer` until `signal` aborts. Writes fail before this call.
   */
  connect(proposer: Proposer, signal: AbortSignal): void {
    this.#raft = { proposer, signal };
  }

  /** Index of the last entry applied to the store. It serves as the store's version. */
  get appliedIndex(): number {
    return this.#appliedIndex;
  }

  /** Unlike `view`, it records no timing, so it may be read on every Raft tick. */
  get nodeCount(): number {
    return this.#state.view.nodes.size;
  }

  view<T>(read: (tx: ReadTx) => T): T {
    const stopTimer = this.#startTimer("read");
    const result = read(this.#state.view);
    stopTimer?.();
    return result;
  }

  /** Returns a scratch layer over the committed state. It is valid until the next commit. */
  beginBatch(): Batch {
    return this.#state.beginBatch();
  }

  update<T>(change: (tx: WriteTx) => T, options: UpdateOptions = {}): Promise<T> {
    const { divisible = false, caller } = options;
    return new Promise((resolve, reject) => {
      if (this.#waiting.length >= MAX_WAITING) {
        const text = `${MAX_WAITING} transactions are already queued; try again later`;
        reject(new OperationalError("resourceExhausted", text));
        return;
      }
      const stopTimer = this.#startTimer("write");
      this.#waiting.push({
        divisible,
        caller,
        run: (tx) => {
          const result = change(tx);
          return () => {
            stopTimer?.();
            if (caller) this.#logWrite(caller, tx.actions);
            resolve(result);
          };
        },
        reject,
      });
      if (!divisible) this.#delay.onQueued();
      this.#draining ??= this.#drain();
    });
  }

  /**
   * Names only the last action, because earlier ones prepare it, as when a node is removed.
   * Resources, such as a service's revisions, only accompany another write.
   */
  #logWrite(caller: Caller, actions: readonly Action[]): void {
    const last =
      actions.findLast(({ kind }) => kind !== "resource" && kind !== "extension") ?? actions.at(-1);
    if (!last) return;
    this.#log.debug("committed a write", {
      caller: formatCaller(caller),
      peer: caller.via,
      change: `${last.action} ${last.kind} ${last.object.id}`,
    });
  }

  onCommit(listener: (commit: Commit) => void): () => void {
    const wrapper = (commit: Commit): void => listener(commit);
    this.#listeners.add(wrapper);
    return () => this.#listeners.delete(wrapper);
  }

  /**
   * Called by Raft with each committed entry. `local` is the value passed to `propose`, if any.
   * Throws `upgradeRequired` for an entry that this release cannot decode.
   */
  apply(index: number, data: Uint8Array, local: unknown): void {
    const entry = local instanceof LocalEntry ? local : undefined;
    const exact = entry?.base === this.#appliedIndex;
    const actions = entry ? ok(entry.actions) : decodeEntry(index, data);
    this.#appliedIndex = index;
    try {
      if (!actions.ok) throw actions.error;
      const changes = exact ? this.#state.commit(actions.value) : this.#state.apply(actions.value);
      this.#publish(index, changes);
      this.#lateCommits.onApplied(data);
    } catch (error) {
      if (!(error instanceof OperationalError)) throw error;
      // The failure depends only on earlier entries, so every manager rejects this entry.
      if (entry) entry.refusal = error;
      this.#log.warn("skipped an invalid log entry", { index, error });
    }
  }

  /**
   * Called by Raft. Captures the current state and `membership`, and encodes them lazily in chunks.
   */
  snapshot(membership: RaftMembership): Iterable<Uint8Array> {
    return this.#timeSnapshot(encodeSnapshot(this.#state.toSnapshot(), membership));
  }

  *#timeSnapshot(chunks: Iterable<Uint8Array>): Generator<Uint8Array> {
    const stopTimer = this.#startTimer("snapshot");
    yield* chunks;
    stopTimer?.();
  }

  #startTimer(timing: keyof typeof TIMINGS): (() => void) | undefined {
    if (!this.#metrics) return undefined;
    const startMs = this.#clock.monotonicMs();
    return () => this.#metrics?.observe(timing, this.#clock.monotonicMs() - startMs);
  }

  /**
   * Called by Raft. Atomically replaces the state with a snapshot and returns the snapshot's
   * membership.
   */
  async restore(index: number, chunks: AsyncIterable<Uint8Array>): Promise<RaftMembership> {
    const { membership, store } = await decodeSnapshot(chunks);
    const changes = await this.#inSteps(this.#state.restoreInSteps(store));
    this.#appliedIndex = index;
    this.#publish(index, changes);
    const members = membership?.members ?? [];
    return {
      members: members.map(({ raftId, nodeId, addr }) => ({ raftId, nodeId, address: addr })),
      removed: membership?.removed ?? [],
    };
  }

  /** Yields to the event loop after each step. */
  async #inSteps<T>(steps: Generator<undefined, T>): Promise<T> {
    const { signal } = new AbortController();
    for (;;) {
      const { done, value } = steps.next();
      if (done === true) return value;
      await this.#clock.sleep(0, signal);
    }
  }

  #publish(version: number, changes: readonly Change[]): void {
    if (changes.length === 0) return;
    const commit: Commit = { version, changes };
    for (const listener of [...this.#listeners]) listener(commit);
  }

  /** Commits groups until the queue is empty. */
  async #drain(): Promise<void> {
    let slice: TimeSlice | undefined;
    while (this.#waiting.length > 0) {
      // Let transactions queued in the same tick join this group.
      await Promise.resolve();
      if (this.#delay.isWaiting) await this.#delay.wait();
      if (this.#isCatchingUp()) {
        for (const waiting of this.#dequeue(Infinity)) waiting.reject(catchingUp());
        continue;
      }
      const stopTimer = this.#startTimer("batch");
      const stopLockTimer = this.#startTimer("lock");
      const stamp = { version: this.#appliedIndex, at: timestampOf(this.#clock.wallMs()) };
      const group = new GroupCommit(this.#state.beginBatch(), stamp);
      slice ??= new TimeSlice(this.#clock);
      const steps = group.runInSteps(this.#waiting, () => slice?.isExpired === true);
      let step = steps.next();
      for (; step.done !== true; step = steps.next()) if (slice.isExpired) await slice.renew();
      const requestCount = countRequests(this.#dequeue(step.value));
      await this.#propose(group, stamp.version, requestCount);
      stopTimer?.();
      stopLockTimer?.();
      // A group without writes does no I/O, so the next one runs in the same turn.
      if (this.#appliedIndex !== stamp.version) slice = undefined;
      else if (slice.isExpired) await slice.renew();
    }
    this.#draining = undefined;
  }

  #dequeue(count: number): readonly QueuedTransaction[] {
    const taken = this.#waiting.splice(0, count);
    this.#delay.onDequeued(countRequests(taken));
    return taken;
  }

  /**
   * A new leader may hold entries of an earlier term that it has not applied. A transaction that ran
   * now would not see them, and would overwrite what they changed.
   */
  #isCatchingUp(): boolean {
    return this.#raft?.proposer.catchingUp === true;
  }

  async #propose(group: GroupCommit, version: number, requestCount: number): Promise<void> {
    let base = version;
    let failure: unknown;
    for (const entry of group.entries) {
      if (failure === undefined && entry.actions.length > 0) {
        try {
          const startMs = this.#clock.monotonicMs();
          base = await this.#proposeOne(entry, base);
          this.#delay.onCommitted(requestCount, startMs);
        } catch (error) {
          failure = error;
        }
      }
      entry.settle(failure);
    }
  }

  async #proposeOne(pending: PendingEntry, base: number): Promise<number> {
    if (this.#raft === undefined) {
      throw new OperationalError("unavailable", "This manager has not joined its peers yet");
    }
    if (base !== this.#appliedIndex || this.#isCatchingUp()) {
      // Leadership was lost and regained since the group ran.
      throw new OperationalError("aborted", "The store changed during the transaction; try again");
    }
    const { proposer, signal } = this.#raft;
    const entry = new LocalEntry(pending.actions, base);
    const data = joinEntry(newRaftId(this.#entropy), pending.data);
    const stopTimer = this.#startTimer("proposal");
    let index: number;
    try {
      index = await proposer.propose(data, entry, signal);
    } catch (error) {
      if (errorCodeOf(error) === "aborted")
        pending.lateCommit = this.#lateCommits.wait(data, signal);
      throw error;
    }
    stopTimer?.();
    if (entry.refusal !== undefined) {
      throw new OperationalError("aborted", "The store changed during the transaction; try again", {
        cause: entry.refusal,
      });
    }
    return index;
  }
}

/** Excludes divisible transactions, nearly all of which come from the leader's loops. */
function countRequests(transactions: readonly QueuedTransaction[]): number {
  return transactions.reduce((count, { divisible }) => count + Number(!divisible), 0);
}

function catchingUp(): OperationalError {
  return new OperationalError(
    "unavailable",
    "This manager has only just become the leader and is catching up; try again",
  );
}
