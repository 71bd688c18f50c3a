import { assert } from "../../base/assert.ts";
import { OperationalError } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import { Wake } from "../../system/async/wake.ts";
import { Compaction } from "../disk/compaction.ts";
import { Applier } from "./applier.ts";
import { coreOptions, timingOptions } from "./core-options.ts";
import type { EntryId, Message, RaftId, StoredChunks } from "../core/messages.ts";
import { votersOf } from "../core/membership.ts";
import { Raft } from "../core/raft.ts";
import type { Ready, Write } from "../core/ready.ts";
import { DiskQueue } from "../disk/disk-queue.ts";
import { DeferralTimer } from "../peers/deferral-timer.ts";
import { DockerMembers } from "../peers/docker-members.ts";
import { Outbox } from "../peers/outbox.ts";
import { EpochWatch } from "../peers/epoch-watch.ts";
import { OwnRemoval } from "./own-removal.ts";
import { ProposalBatcher } from "./proposal-batcher.ts";
import { WaitGroup } from "../../system/async/wait-group.ts";
import type { LogStore } from "../disk/log-store.ts";
import type { MemberRegistry } from "./member-registry.ts";
import { GroupTiming, type RaftLimits, type RaftNodeOptions, type RaftTiming } from "../options.ts";
import { Ticker, type Tick } from "./ticker.ts";
import type { PeerReports } from "../peers/peer.ts";
import { Peers } from "../peers/peers.ts";
import type { Proposals } from "./proposals.ts";
import { ReadBarriers } from "./read-barriers.ts";
import { SnapshotTraffic } from "./snapshot-traffic.ts";
import { Tracer } from "./tracer.ts";

/** Reason a run ended. "replaced" means that a newer cluster was forced. */
export type RunOutcome = "stopped" | "removed" | "replaced";

export interface DriverOptions extends RaftNodeOptions {
  readonly raftId: RaftId;
  readonly store: LogStore;
  readonly registry: MemberRegistry;
  readonly proposals: Proposals;
  readonly timing: RaftTiming;
  readonly limits: RaftLimits;
  /** Called after every turn. */
  readonly onTurn: () => void;
}

/** Larger writes start without yielding first: their many callers would delay the write. */
const SMALL_WRITE_ENTRIES = 16;

/** Covers an agent's longest retry delay (2 s) and the dispatcher's poll of the managers (1 s). */
const ANNOUNCE_MS = 3000;

/** Inbox limit. Further messages are dropped. */
const MAX_INBOX = 4096;

/**
 * The I/O loop around the core. Each turn steps the received messages, appends queued proposals,
 * sends messages, submits one write and applies committed entries. Appends are sent before the
 * write, votes and acknowledgements only after it. ../README.md explains why this is safe.
 */
export class Driver {
  readonly raft: Raft;
  readonly peers: Peers;
  readonly docker: DockerMembers;
  readonly timing: GroupTiming;
  readonly ticker: Ticker;
  readonly reads: ReadBarriers;
  readonly epochs: EpochWatch;
  readonly compaction: Compaction;
  readonly disk: DiskQueue;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #applier: Applier;
  readonly #registry: MemberRegistry;
  readonly #removal: OwnRemoval;
  readonly #store: LogStore;
  readonly #proposals: Proposals;
  readonly #onTurn: () => void;
  readonly #background = new WaitGroup((error) => {
    if (!this.#controller.signal.aborted) this.#fail(error);
  });
  readonly #snapshots: SnapshotTraffic;
  readonly #outbox: Outbox;
  readonly #wake = new Wake();
  readonly #batcher: ProposalBatcher;
  readonly #deferral: DeferralTimer;
  readonly #controller = new AbortController();
  #started = false;
  #inbox: Message[] = [];
  #completedWrites: Write[] = [];
  #reports: (() => void)[] = [];
  #pendingTick: Tick | undefined;
  #leaving = false;
  #cancelLeave: () => void = () => undefined;
  #fault: { readonly error: unknown } | undefined;

  constructor(options: DriverOptions) {
    const { clock, store, raftId, entropy, timing, limits, minElectionMs } = options;
    const log = options.log.child("raft", { raftId: String(raftId) });
    this.#clock = clock;
    this.#log = log;
    this.#store = store;
    this.timing = new GroupTiming(timing);
    this.compaction = new Compaction(limits);
    this.#registry = options.registry;
    this.#proposals = options.proposals;
    this.#onTurn = options.onTurn;
    const tracer = new Tracer(log);
    this.raft = new Raft(
      coreOptions(raftId, timing, limits, entropy.prng(), (record) => tracer.note(record)),
      { hardState: store.hardState, log: store.takeLog() },
    );
    this.ticker = new Ticker({ clock, log, ...timing, minElectionMs }, (tick) => {
      if (tick.deferred) return this.#tick(tick);
      this.#pendingTick = tick;
      this.wake();
    });
    this.#batcher = new ProposalBatcher(clock, () => this.wake());
    this.#deferral = new DeferralTimer(clock, this.raft, () => this.wake());
    this.disk = new DiskQueue(store, clock, {
      replaced: (snapshot) => this.#applier.restore(snapshot),
      written: (writes, tookMs) => this.#onWritten(writes, tookMs),
      compacted: (local, isNewest) => this.#applier.onCompacted(local, isNewest),
    });
    this.#snapshots = new SnapshotTraffic({
      store,
      clock,
      compaction: this.compaction,
      jobs: this.#background,
      peers: () => this.peers,
      disk: () => this.disk,
      fail: (error) => this.#fail(error),
    });
    this.reads = new ReadBarriers({
      ask: (context) => this.raft.readIndex(context).ok,
      nowMs: () => clock.monotonicMs(),
      wake: () => this.wake(),
      nonce: entropy.bytes(8),
      retryMs: timing.tickMs * timing.electionTicks,
    });
    this.peers = this.#createPeers(options);
    const { raft, peers } = this;
    this.#removal = new OwnRemoval({ ...options, raft, peers, log });
    this.#applier = this.#createApplier(options);
    this.docker = new DockerMembers({ ...options, peers, onAnswer: () => this.wake() });
    const parts = { applier: this.#applier, snapshots: this.#snapshots, later: this.#later };
    this.#outbox = new Outbox({ ...parts, raft, peers, docker: this.docker });
    this.epochs = new EpochWatch({
      ...options,
      log,
      term: store.hardState.term,
      epochs: options.epochs ?? {},
      lastCommitted: () => this.raft.log.lastCommitted,
      onReplaced: () => this.#onReplaced(),
    });
  }

  #createPeers(options: DriverOptions): Peers {
    const { raftId: self, entropy, limits } = options;
    const parts = { log: this.#log, prng: entropy.prng(), reports: this.#peerReports() };
    return new Peers({ ...options, ...parts, self, maxMessageBytes: limits.maxMessageBytes });
  }

  #createApplier(options: DriverOptions): Applier {
    return new Applier({
      ...options,
      raft: this.raft,
      compaction: this.compaction,
      snapshots: this.#snapshots,
      peers: this.peers,
      log: this.#log,
      wake: () => this.wake(),
    });
  }

  get running(): boolean {
    return this.#started && !this.#controller.signal.aborted;
  }

  /** True if the log or a peer reports that this member was removed. */
  get removed(): boolean {
    return this.#removal.removed;
  }

  get isMembershipDurable(): boolean {
    return !this.raft.log.hasMembershipChangeAfter(this.#store.hardState.commitIndex);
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
        this.#guard(this.disk.run(this.#controller.signal)),
      ]);
    } finally {
      signal.removeEventListener("abort", stop);
      this.ticker.stop();
      this.#cancelLeave();
      for (const part of [this.#batcher, this.#deferral, this.#snapshots, this.epochs]) part.stop();
      await this.peers.close();
      await this.#background.settled();
    }
    if (this.#fault) throw this.#fault.error;
    if (this.epochs.newer) return "replaced";
    return this.#leaving && !this.#removal.mayBeNeeded ? "removed" : "stopped";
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
    if (!this.#fault) this.#log.error("raft stopped after a fatal error", { error });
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
    this.ticker.catchUp();
    for (const report of this.#reports.splice(0)) report();
    const inbox = this.#inbox.splice(0);
    for (const message of inbox) this.raft.step(message);
    for (const write of this.#completedWrites.splice(0)) this.#finishWrite(write);
    // Tick after stepping, so that queued heartbeats reset the election timer first.
    if (this.#pendingTick) this.#tick(this.#pendingTick);
    this.#pendingTick = undefined;
    // While the disk is busy, proposals accumulate to share one message and one sync.
    if (!this.disk.busy) this.#proposals.appendTo(this.raft, this.#batcher);
    this.reads.flush(this.raft.view().term);
    const ready = this.raft.ready();
    const { messages, write } = ready;
    for (const message of inbox) this.#snapshots.discardUnused(message, write);
    for (const message of messages) this.#outbox.send(message);
    if (this.raft.hasDeferred) this.#deferral.start();
    return ready;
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
    this.disk.push(write);
    if (write.mustSync && committed.length > 0) await this.#clock.sleep(0, signal);
  }

  #finishTurn({ committed, reads }: Ready): void {
    this.#applier.applyAll(committed);
    this.reads.confirm(reads);
    this.reads.applied(this.raft.view().appliedIndex);
    this.#afterApply();
    // Pending proposals need ticks to notice that they were cancelled.
    this.ticker.defer(this.#proposals.count > 0 || this.#pendingTick ? 0 : this.raft.idleTicks);
  }

  #tick(tick: Tick): void {
    this.#proposals.tick();
    if (tick.overslept) this.raft.ticksMissed();
    if (tick.election) this.raft.tick();
    else this.raft.tickHeartbeat();
  }

  #finishWrite(write: Write): void {
    this.#applier.finishRestore();
    this.raft.written(write);
    for (const message of write.promises) this.#outbox.send(message);
  }

  #afterApply(): void {
    const { role, configuration } = this.raft.view();
    if (role !== "leader" && this.#proposals.count > 0) this.#failProposals();
    // The only voter need not wait for an election timeout.
    const [voter, ...otherVoters] = votersOf(configuration);
    const isOnlyVoter = voter === this.raft.id && otherVoters.length === 0;
    if (role === "follower" && isOnlyVoter) this.raft.campaign();
    if (this.removed && role !== "leader" && !this.#leaving) this.#background.start(this.#leave());
    this.#followMembers();
    this.#applier.snapshotIfDue(this.#controller.signal);
    this.#onTurn();
  }

  #followMembers(): void {
    this.docker.onApplied();
    if (!this.timing.follow(this.docker.isPresent)) return;
    this.raft.setTiming({ ...timingOptions(this.timing), hasDockerMember: this.timing.isDockers });
    this.ticker.setTiming(this.timing);
    this.#log.info("raft timing changed", { reason: this.timing.isDockers ? "Docker" : "Skein" });
  }

  #failProposals(): void {
    const text = "This manager no longer leads the swarm: nothing was appended; ask the new leader";
    this.#proposals.failAll(new OperationalError("unavailable", text), "Leadership was lost");
  }

  async #leave(): Promise<void> {
    this.#leaving = true;
    await this.#removal.linger(2 * this.ticker.electionMs, this.#controller.signal);
    if (!this.epochs.newer) this.#controller.abort();
  }

  #onWritten(writes: readonly Write[], tookMs: number): void {
    this.#completedWrites.push(...writes);
    this.ticker.noteStall("disk", tookMs);
    this.wake();
  }

  /** Reports are queued for the next turn, because they can arrive in the middle of sending. */
  readonly #later = (report: () => void): void => {
    this.#reports.push(report);
    this.wake();
  };

  #peerReports(): PeerReports {
    const later = this.#later;
    return {
      unreachable: (member) => later(() => this.raft.reportUnreachable(member)),
      snapshot: (member, outcome) => later(() => this.raft.reportSnapshot(member, outcome)),
      formerManagers: (addresses) => this.epochs.former.learn(addresses),
      removed: (address) => {
        const onConfirmed = (committed?: EntryId): void =>
          later(() => this.#removal.onReport(address, committed));
        this.#background.start(this.epochs.confirmRemoval(address, onConfirmed));
      },
    };
  }

  /** Stops after a delay, so that agents can still be redirected to the newer cluster. */
  #onReplaced(): void {
    if (!this.running) return;
    this.#cancelLeave = this.#clock.after(ANNOUNCE_MS, () => this.#controller.abort());
    for (const { raftId, address } of this.#registry.members.values()) {
      if (raftId !== this.raft.id) this.#background.start(this.epochs.announceNewer(address));
    }
  }
}
