import { assert } from "../../base/assert.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import { decodeMembershipChange, type EncodedChange } from "../wire/membership-codec.ts";
import { Wake } from "../../system/async/wake.ts";
import { Compaction } from "../disk/compaction.ts";
import { coreOptions } from "./core-options.ts";
import {
  NO_ENTRY,
  type Entry,
  type LogIndex,
  type Message,
  type Outgoing,
  type RaftId,
  type SnapshotMeta,
  type StoredChunks,
} from "../core/messages.ts";
import { isInConf, membersOf, votersOf } from "../core/membership.ts";
import { Raft } from "../core/raft.ts";
import type { Ready, Write } from "../core/ready.ts";
import { DiskQueue, type LocalSnapshot } from "../disk/disk-queue.ts";
import { EpochWatch } from "../peers/epoch-watch.ts";
import { ProposalBatcher } from "./proposal-batcher.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { LogStore } from "../disk/log-store.ts";
import type { MemberRegistry } from "./member-registry.ts";
import { memberFromWire } from "../wire/member-wire.ts";
import type { RaftLimits, RaftNodeOptions, RaftTiming } from "../options.ts";
import { Ticker, type Tick } from "./ticker.ts";
import type { PeerReports } from "../peers/peer.ts";
import { Peers } from "../peers/peers.ts";
import type { Proposals } from "./proposals.ts";
import { ReadBarriers } from "./read-barriers.ts";
import { SnapshotTraffic } from "./snapshot-traffic.ts";
import type { Membership, StateMachine } from "../state-machine.ts";
import { Tracer } from "./tracer.ts";

/** Reason a run ended. "replaced" means that a newer cluster was forced. */
export type RunOutcome = "stopped" | "removed" | "replaced";

export interface DriverOptions extends RaftNodeOptions {
  readonly raftId: RaftId;
  readonly store: LogStore;
  readonly book: MemberRegistry;
  readonly proposals: Proposals;
  readonly timing: RaftTiming;
  readonly limits: RaftLimits;
  /** Called after every turn. */
  readonly onTurn: () => void;
}

/** Delay of deferred appends. Well below every timeout. */
const DEFER_MS = 20;

/** Larger writes start without yielding first: their many callers would delay the write. */
const SMALL_WRITE_ENTRIES = 16;

/** Longer than the 1 s that a dispatcher takes to notice a change in the manager list. */
const ANNOUNCE_MS = 1500;

/** Inbox limit. Further messages are dropped. */
const MAX_INBOX = 4096;

/**
 * The I/O loop around the core. Each turn steps the received messages, appends queued proposals,
 * sends messages, submits one write and applies committed entries. Requests are sent before the
 * write, votes and acknowledgements only after it. ../README.md explains why this is safe.
 */
export class Driver {
  readonly raft: Raft;
  readonly peers: Peers;
  readonly ticker: Ticker;
  readonly reads: ReadBarriers;
  readonly epochs: EpochWatch;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #stateMachine: StateMachine;
  readonly compaction: Compaction;
  readonly #store: LogStore;
  readonly #registry: MemberRegistry;
  readonly #disk: DiskQueue;
  readonly #proposals: Proposals;
  readonly #onTurn: () => void;
  readonly #background = new WaitGroup((error) => {
    if (!this.#controller.signal.aborted) this.#fail(error);
  });
  readonly #snapshots: SnapshotTraffic;
  readonly #wake = new Wake();
  readonly #batcher: ProposalBatcher;
  readonly #controller = new AbortController();
  #started = false;
  #inbox: Message[] = [];
  #completedWrites: Write[] = [];
  #reports: (() => void)[] = [];
  #pendingTick: Tick | undefined;
  #removalReported = false;
  #snapshotWanted = false;
  #snapshotting = false;
  #restored: Membership | undefined;
  #leaving = false;
  #cancelLeave: () => void = () => undefined;
  #cancelFlush: (() => void) | undefined;
  #fault: { readonly error: unknown } | undefined;

  constructor(options: DriverOptions) {
    const { clock, store, raftId, entropy, timing, limits, dialer } = options;
    const log = options.log.child("raft", { raftId: String(raftId) });
    this.#clock = clock;
    this.#log = log;
    this.#stateMachine = options.stateMachine;
    this.compaction = new Compaction(limits);
    this.#store = store;
    this.#registry = options.book;
    this.#proposals = options.proposals;
    this.#onTurn = options.onTurn;
    const tracer = new Tracer(log);
    this.raft = new Raft(
      coreOptions(raftId, timing, limits, entropy.prng(), (record) => tracer.note(record)),
      { hardState: store.hardState, log: store.takeLog() },
    );
    this.ticker = new Ticker({ clock, log, ...timing }, (tick) => {
      this.#pendingTick = tick;
      this.wake();
    });
    this.#batcher = new ProposalBatcher(clock, () => this.wake());
    this.#disk = new DiskQueue(store, clock, {
      replaced: (snapshot) => this.#restore(snapshot),
      written: (writes, tookMs) => this.#onWritten(writes, tookMs),
      compacted: (own, isNewest) => this.#onCompacted(own, isNewest),
    });
    this.#snapshots = new SnapshotTraffic({
      ...{ store, clock, compaction: this.compaction, jobs: this.#background },
      peers: () => this.peers,
      disk: () => this.#disk,
      fail: (error) => this.#fail(error),
    });
    this.reads = new ReadBarriers({
      ask: (context) => this.raft.readIndex(context).ok,
      nowMs: () => clock.monotonicMs(),
      wake: () => this.wake(),
      nonce: entropy.bytes(8),
      retryMs: timing.tickMs * timing.electionTicks,
    });
    const { maxMessageBytes } = limits;
    const reports = this.#peerReports();
    const prng = entropy.prng();
    this.peers = new Peers({ self: raftId, dialer, clock, log, prng, reports, maxMessageBytes });
    this.epochs = new EpochWatch({
      ...{ dialer, clock, log, term: store.hardState.term },
      epochs: options.epochs ?? {},
      onReplaced: () => this.#onReplaced(),
    });
  }

  get running(): boolean {
    return this.#started && !this.#controller.signal.aborted;
  }

  /** True if the log or a peer reports that this member was removed. */
  get removed(): boolean {
    return this.#removalReported || this.#registry.isRemoved(this.raft.id);
  }

  /** Schedules a turn. */
  wake(): void {
    this.#wake.set();
  }

  /** Returns false if the message was dropped because the inbox is full or the driver stopped. */
  enqueue(message: Message): boolean {
    if (this.#inbox.length >= MAX_INBOX || !this.running) {
      this.#snapshots.discardUnused(message);
      return false;
    }
    this.#inbox.push(message);
    this.wake();
    return true;
  }

  /** Writes an incoming snapshot's data to disk. */
  stage(data: AsyncIterable<Uint8Array>): Promise<StoredChunks> {
    return this.#snapshots.stage(data);
  }

  /**
   * Runs until `signal` aborts or this member is removed or replaced. Rejects on a disk failure or
   * a broken invariant. The storage must then be reopened.
   */
  async run(signal: AbortSignal): Promise<RunOutcome> {
    assert(!this.#started, "Driver.run: already run");
    this.#started = true;
    const stop = (): void => this.#controller.abort();
    if (signal.aborted || this.epochs.newer) stop();
    signal.addEventListener("abort", stop, { once: true });
    this.ticker.start();
    this.wake();
    try {
      await Promise.all([
        this.#guard(this.#runLoop()),
        this.#guard(this.#disk.run(this.#controller.signal)),
      ]);
    } finally {
      signal.removeEventListener("abort", stop);
      this.ticker.stop();
      this.#cancelLeave();
      this.#batcher.stop();
      this.#cancelFlush?.();
      this.#snapshots.stop();
      this.epochs.stop();
      await this.peers.close();
      await this.#background.settled();
    }
    if (this.#fault) throw this.#fault.error;
    if (this.epochs.newer) return "replaced";
    return this.#leaving ? "removed" : "stopped";
  }

  /** Stops the driver if `work` rejects. */
  async #guard(work: Promise<void>): Promise<void> {
    try {
      await work;
    } catch (error) {
      this.#fail(error);
    }
  }

  #fail(error: unknown): void {
    if (!this.#fault) this.#log.error("raft cannot go on", { error });
    this.#fault ??= { error };
    this.#controller.abort();
  }

  async #runLoop(): Promise<void> {
    const { signal } = this.#controller;
    const wake = (): void => this.wake();
    signal.addEventListener("abort", wake, { once: true });
    try {
      while (!signal.aborted) {
        await this.#wake.wait();
        if (signal.aborted) return;
        const ready = this.#turn();
        await this.#submitWrite(ready);
        if (signal.aborted) return;
        this.#finishTurn(ready);
        if (!this.raft.hasReady) continue;
        this.wake();
        // Yield to I/O and timers before applying more entries.
        if (this.raft.hasCommitted) await this.#clock.sleep(0, signal);
      }
    } finally {
      signal.removeEventListener("abort", wake);
    }
  }

  /** First half of a turn: steps the core and sends its requests. */
  #turn(): Ready {
    for (const report of drain(this.#reports)) report();
    const inbox = drain(this.#inbox);
    for (const message of inbox) this.raft.step(message);
    for (const write of drain(this.#completedWrites)) this.#finishWrite(write);
    // Tick after stepping, so that queued heartbeats reset the election timer first.
    this.#tick();
    this.#appendRequests();
    this.reads.flush();
    const ready = this.raft.ready();
    const { messages, write } = ready;
    for (const message of inbox) this.#snapshots.discardUnused(message, write);
    for (const message of messages) this.#send(message);
    if (this.raft.hasDeferred)
      this.#cancelFlush ??= this.#clock.after(DEFER_MS, () => this.#flushDeferred());
    return ready;
  }

  #flushDeferred(): void {
    this.#cancelFlush = undefined;
    this.raft.flushDeferred();
    this.wake();
  }

  /**
   * Yields to the event loop so that appends, and then the write, start before entries are applied.
   * Both are on the critical path of the next commit.
   */
  async #submitWrite({ messages, write, committed }: Ready): Promise<void> {
    const { signal } = this.#controller;
    if (!write) return;
    const sendsEntries = messages.some(({ type }) => type === "appendRequest");
    if (sendsEntries && write.entries.length <= SMALL_WRITE_ENTRIES)
      await this.#clock.sleep(0, signal);
    this.#disk.push(write);
    if (write.mustSync && committed.length > 0) await this.#clock.sleep(0, signal);
  }

  #finishTurn({ committed, reads }: Ready): void {
    this.#applyAll(committed);
    this.reads.confirm(reads);
    this.reads.applied(this.raft.view().appliedIndex);
    this.#afterApply();
  }

  #tick(): void {
    const tick = this.#pendingTick;
    this.#pendingTick = undefined;
    if (!tick) return;
    this.#proposals.tick();
    if (tick.overslept) this.raft.ticksMissed();
    if (tick.election) this.raft.tick();
    else this.raft.tickHeartbeat();
  }

  /**
   * Appends queued proposals. While the disk is busy they accumulate, to share one message and one
   * sync. Temporarily rejected proposals (during a transfer, for example) stay queued.
   */
  #appendRequests(): void {
    const { role, commitIndex } = this.raft.view();
    if (this.#disk.busy || role !== "leader") return;
    const payloads = this.#proposals.queuedPayloads();
    if (payloads.length > 0 && !this.#batcher.shouldWait(payloads.length, commitIndex)) {
      const outcome = this.raft.propose(payloads.map(({ data }) => data));
      if (outcome.ok) this.#batcher.appended(this.#proposals.payloadsAppended(outcome.value));
    }
    const request = this.#proposals.queuedChange();
    if (!request?.change) return;
    const type = "kind" in request.change ? "confChange" : "confChangeV2";
    const outcome = this.raft.proposeChange(request.change, type, request.data);
    if (outcome.ok) this.#proposals.changeAppended(outcome.value);
    else if (outcome.error.code === "invalidChange") {
      const text = `Cannot change the membership: ${outcome.error.reason}`;
      this.#proposals.refuseChange(new OperationalError("failedPrecondition", text));
    }
  }

  #send(message: Outgoing): void {
    if (message.type !== "snapshotOrder") {
      this.peers.send(message);
    } else if (isInConf(message.snapshot.conf, message.to)) {
      this.#snapshots.send(message);
    } else {
      // The follower would reject a snapshot from before it joined. Create a new one and retry.
      this.#snapshotWanted = true;
      this.#reports.push(() => this.raft.reportSnapshot(message.to, "failed"));
    }
  }

  /** Restores the state machine from a leader's durable snapshot. Applying is paused until then. */
  async #restore({ index }: SnapshotMeta): Promise<void> {
    const found = this.#store.openSnapshot();
    assert(found, "A snapshot was stored and is gone");
    try {
      this.#restored = await this.#stateMachine.restore(index, found.reader);
    } finally {
      await found.reader.close();
    }
    this.#log.info("state restored from a snapshot", { index });
  }

  #finishWrite(write: Write): void {
    const restored = this.#restored;
    this.#restored = undefined;
    if (restored) {
      this.#registry.restore(restored);
      this.peers.setMembers(this.#registry.members.values());
    }
    this.raft.written(write);
    for (const message of write.promises) this.peers.send(message);
  }

  #applyAll(entries: readonly Entry[]): void {
    for (const entry of entries) this.#apply(entry);
    const last = entries.at(-1);
    if (!last) return;
    this.raft.applied(last.index, entries);
    this.compaction.applied(entries);
  }

  #apply(entry: Entry): void {
    const request = this.#proposals.take(entry);
    if (entry.type === "normal") {
      // Skip a new leader's no-op entry.
      if (entry.data.length > 0) this.#stateMachine.apply(entry.index, entry.data, request?.local);
    } else {
      this.#applyChange(entry.index, { type: entry.type, data: entry.data });
    }
    request?.resolve(entry.index);
  }

  #applyChange(index: LogIndex, encoded: EncodedChange): void {
    const { change, members } = decodeMembershipChange(encoded);
    if (!this.raft.applyMembershipChange(index, change)) return;
    const takingPart = new Set(membersOf(this.raft.view().configuration));
    const takesPart = (raftId: RaftId): boolean => takingPart.has(raftId);
    this.#registry.apply(change, members.map(memberFromWire), takesPart);
    this.peers.setMembers(this.#registry.members.values());
    this.wake(); // The next change may have waited for this one.
    this.#log.info("membership changed", {
      index,
      peer: "kind" in change ? String(change.raftId) : undefined,
      reason: "kind" in change ? change.kind : change.transition,
      address: members[0]?.addr,
    });
  }

  #afterApply(): void {
    const { role, configuration } = this.raft.view();
    if (role !== "leader" && this.#proposals.count > 0) this.#failProposals();
    // The only voter need not wait for an election timeout.
    const [voter, ...otherVoters] = votersOf(configuration);
    const isOnlyVoter = voter === this.raft.id && otherVoters.length === 0;
    if (role === "follower" && isOnlyVoter) this.raft.campaign();
    if (this.removed && role !== "leader") this.#leave();
    this.#snapshotIfDue();
    this.#onTurn();
  }

  #failProposals(): void {
    const text = "This manager no longer leads the swarm: nothing was appended; ask the new leader";
    this.#proposals.failAll(new OperationalError("unavailable", text), "Leadership was lost");
  }

  /** Stops after a delay: peers may need this member's responses to learn of its removal. */
  #leave(): void {
    if (this.#leaving) return;
    this.#leaving = true;
    this.#log.info("this member was removed from the swarm");
    const lingerMs = 2 * this.ticker.electionMs;
    this.#cancelLeave = this.#clock.after(lingerMs, () => this.#controller.abort());
  }

  #snapshotIfDue(): void {
    const { raft } = this;
    const { appliedIndex: index } = raft.view();
    const newest = raft.log.snapshot?.index ?? 0;
    if (!this.compaction.isDue(newest, index) && !(this.#snapshotWanted && index > newest)) return;
    if (raft.restoring || this.#snapshotting) return;
    this.#snapshotWanted = false;
    const term = raft.log.termAt(index);
    assert(term !== undefined, "The applied entry is gone");
    const compactIndex = Math.max(raft.log.firstIndex - 1, this.compaction.dropUpTo(index));
    const compactTerm = raft.log.termAt(compactIndex);
    const compactTo =
      compactTerm === undefined ? NO_ENTRY : { term: compactTerm, index: compactIndex };
    const parts = this.#stateMachine.snapshot(this.#registry.membership());
    this.#snapshotting = true;
    this.compaction.snapshotStarted();
    const meta = { term, index, conf: raft.conf };
    this.#snapshots.create(meta, parts, compactTo, this.#controller.signal);
  }

  #onWritten(writes: readonly Write[], tookMs: number): void {
    this.#completedWrites.push(...writes);
    this.ticker.noteStall("disk", tookMs);
    this.wake();
  }

  #onCompacted({ snapshot, compactTo }: LocalSnapshot, isNewest: boolean): void {
    this.#snapshotting = false;
    if (!isNewest) return;
    const { term, index, conf, stored } = snapshot;
    this.raft.compact({ term, index, conf }, compactTo.index);
    this.compaction.snapshotStored(stored?.bytes ?? 0);
    this.#log.info("log compacted", { index, count: stored?.bytes });
  }

  /** Reports are queued for the next turn, because they can arrive in the middle of sending. */
  #peerReports(): PeerReports {
    const later = (report: () => void): void => {
      this.#reports.push(report);
      this.wake();
    };
    return {
      unreachable: (member) => later(() => this.raft.reportUnreachable(member)),
      snapshot: (member, outcome) => later(() => this.raft.reportSnapshot(member, outcome)),
      formerManagers: (addresses) => this.epochs.former.learn(addresses),
      removed: (address) => {
        const onConfirmed = (): void => later(() => (this.#removalReported = true));
        this.#background.start(this.epochs.confirmRemoval(address, onConfirmed));
      },
    };
  }

  /** Stops after a delay, so that agents can still be redirected to the newer cluster. */
  #onReplaced(): void {
    if (!this.running) return;
    this.#cancelLeave();
    this.#cancelLeave = this.#clock.after(ANNOUNCE_MS, () => this.#controller.abort());
    for (const { raftId, address } of this.#registry.members.values()) {
      if (raftId !== this.raft.id) this.#background.start(this.epochs.announceNewer(address));
    }
  }
}

function drain<T>(list: T[]): T[] {
  return list.splice(0);
}
