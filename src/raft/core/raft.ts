import { assert } from "../../base/assert.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { Candidate } from "./roles/candidate.ts";
import { Follower } from "./roles/follower.ts";
import { inspect, type Inspection } from "./inspection.ts";
import { Leader, type Accepted } from "./roles/leader.ts";
import { answerStaleTerm, answerVoteRequest } from "./roles/voter.ts";
import type { LogView } from "./log.ts";
import { confStateOf, type Configuration } from "./membership.ts";
import type {
  ConfState,
  Entry,
  EntryType,
  LogIndex,
  Message,
  RaftId,
  SnapshotMeta,
  Term,
} from "./messages.ts";
import type { Progress } from "./progress.ts";
import { ReadyTracker, type Ready, type Write } from "./ready.ts";
import { nextConfiguration, type JointChange, type MembershipChange } from "./reconfiguration.ts";
import {
  isFromLeader,
  RoleContext,
  type CampaignReason,
  type RaftOptions,
  type Refusal,
  type Role,
  type RoleBehaviour,
  type StoredState,
  type TimingOptions,
} from "./role-context.ts";

export interface RaftView {
  readonly role: Role;
  readonly term: Term;
  readonly leader: RaftId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  readonly configuration: Configuration;
}

/**
 * The Raft algorithm for one member, as a deterministic state machine: messages and ticks in,
 * `Ready` out. It uses no clock or disk, and only seeded randomness. See ../README.md for the
 * contract.
 *
 * Sources: Ongaro's thesis for the algorithm, etcd-io/raft for flow control and messages.
 */
export class Raft {
  readonly #ctx: RoleContext;
  readonly #ready: ReadyTracker;
  #role: RoleBehaviour;

  constructor(options: RaftOptions, stored: StoredState) {
    const { electionTicks, heartbeatTicks, id } = options;
    assert(id !== 0n, "The raft id must not be 0");
    assert(
      heartbeatTicks > 0 && electionTicks > heartbeatTicks,
      "Election ticks must exceed heartbeat ticks",
    );
    assert(!options.leaseReads || options.checkQuorum, "Lease reads need check quorum");
    this.#ctx = new RoleContext(options, stored, {
      becomeFollower: (term, leader) => this.#becomeFollower(term, leader),
      campaign: (reason) => this.#campaign(reason),
      elect: (reason) => this.#elect(reason),
      becomeLeader: (reason) => this.#becomeLeader(reason),
    });
    this.#ready = new ReadyTracker(this.#ctx, () => this.#role);
    this.#role = new Follower(this.#ctx, undefined, { restarted: true });
  }

  get #options(): RaftOptions {
    return this.#ctx.options;
  }

  get id(): RaftId {
    return this.#options.id;
  }

  view(): RaftView {
    const { term, log, configuration } = this.#ctx;
    return {
      role: this.#role.role,
      term,
      leader: this.#role.leader,
      commitIndex: log.commitIndex,
      appliedIndex: log.appliedIndex,
      lastIndex: log.lastIndex,
      configuration,
    };
  }

  inspect(): Inspection {
    return inspect(this.#ctx, this.#role);
  }

  /** True on a leader that has applied all entries of earlier terms. */
  get leading(): boolean {
    const role = this.#role;
    return role instanceof Leader && this.#ctx.log.appliedIndex >= role.startIndex;
  }

  /** Empty unless this member is the leader. */
  get followers(): ReadonlyMap<RaftId, Progress> {
    return this.#role instanceof Leader ? this.#role.replicator.followers : new Map();
  }

  /** True if this member became leader through a leadership transfer. */
  get tookOver(): boolean {
    return this.#role instanceof Leader && this.#role.reason === "transfer";
  }

  get transferee(): RaftId | undefined {
    return this.#role instanceof Leader ? this.#role.transferee : undefined;
  }

  get holdsLease(): boolean {
    return this.#role.holdsLease;
  }

  get log(): LogView {
    return this.#ctx.log;
  }

  /** True while a leader's snapshot is being restored, which rules out local snapshots. */
  get restoring(): boolean {
    return this.#ctx.log.restoring;
  }

  /** The membership to store with a snapshot at the applied index. */
  get conf(): ConfState {
    return confStateOf(this.#ctx.configuration);
  }

  tick(): void {
    this.#role.tick();
  }

  /** Advances the heartbeat and lease timers but not the election timer. */
  tickHeartbeat(): void {
    this.#role.tickHeartbeat?.();
  }

  /** Number of upcoming ticks that only advance counters, unless there is other input. */
  get idleTicks(): number {
    return this.#role.idleTicks ?? 0;
  }

  /** Called after a long stall. A leader then rechecks its quorum. */
  ticksMissed(): void {
    if (this.#role instanceof Leader) this.#role.recheckQuorum();
  }

  /** Replaces the timing and restarts the election timer. */
  setTiming(timing: TimingOptions): void {
    this.#ctx.options = { ...this.#options, ...timing };
    this.#role.restartTimer();
  }

  /** Starts an election if this member is eligible. */
  campaign(): void {
    this.#campaign("timeout");
  }

  /** Handles a message from a peer. Messages may be late, duplicated or reordered. */
  step(message: Message): void {
    if (message.to !== this.id || message.from === this.id) return;
    if (message.type === "proposalRequest") {
      if (this.#role instanceof Leader) this.#role.step(message);
      return;
    }
    if (message.term <= 0) return;
    if (message.term > this.#ctx.term) {
      if (!this.#enterTermOf(message)) return;
    } else if (message.term < this.#ctx.term) {
      answerStaleTerm(this.#ctx, message);
      return;
    }
    if (message.type === "voteRequest" || message.type === "preVoteRequest") {
      answerVoteRequest(this.#ctx, this.#role, message);
    } else {
      this.#role.step(message);
    }
  }

  propose(payloads: readonly Uint8Array[]): Result<Accepted, Refusal> {
    if (!(this.#role instanceof Leader)) return err({ code: "notLeader" });
    return this.#role.propose(payloads);
  }

  /** `data` encodes `change`. The change takes effect in `applyMembershipChange`. */
  proposeChange(
    change: MembershipChange | JointChange,
    type: EntryType,
    data: Uint8Array,
  ): Result<Accepted, Refusal> {
    if (!(this.#role instanceof Leader)) return err({ code: "notLeader" });
    return this.#role.proposeChange(change, type, data);
  }

  /** Forwards proposals to the leader, if enabled. They may be lost or appended twice. */
  forward(payloads: readonly Uint8Array[]): Result<void, Refusal> {
    if (this.#role instanceof Leader) {
      const outcome = this.#role.propose(payloads);
      return outcome.ok ? ok(undefined) : outcome;
    }
    const { leader } = this.#role;
    if (leader === undefined || this.#options.forwardProposals !== true) {
      return err({ code: "notLeader" });
    }
    const { id: from } = this;
    this.#ctx.send({ from, to: leader, term: 0, type: "proposalRequest", payloads });
    return ok(undefined);
  }

  /**
   * Drops a follower's lease when the leader is known to be down, so that it can vote at once.
   * Returns false if lease reads are enabled, because they depend on the lease.
   */
  forgetLeader(): boolean {
    if (this.#options.leaseReads === true || !(this.#role instanceof Follower)) return false;
    this.#role.forgetLeader();
    return true;
  }

  /**
   * Requests the index for a linearizable read, which arrives in `Ready.reads` with the same
   * `context`. The request can be lost: retry with a new context.
   */
  readIndex(context: Uint8Array): Result<void, Refusal> {
    if (this.#role instanceof Leader) return this.#role.read({ context, from: undefined });
    const { leader } = this.#role;
    if (leader === undefined) return err({ code: "notLeader" });
    this.#ctx.send({ type: "readIndexRequest", ...this.#ctx.envelope(leader), context });
    return ok(undefined);
  }

  /** May fail silently: watch the role for the outcome. */
  transferLeadership(successor: RaftId): void {
    if (this.#role instanceof Leader) this.#role.transfer(successor);
  }

  /** Asks the leader to transfer the leadership to this member. The request can be lost. */
  requestLeadership(): void {
    const { leader } = this.#role;
    if (leader === undefined || leader === this.id) return;
    this.#ctx.send({ type: "transferRequest", ...this.#ctx.envelope(leader) });
  }

  /** Sends the newest snapshot to a follower, although the log has the entries that it lacks. */
  sendSnapshot(follower: RaftId): void {
    if (this.#role instanceof Leader) this.#role.replicator.sendSnapshot(follower);
  }

  reportUnreachable(member: RaftId): void {
    if (this.#role instanceof Leader) this.#role.replicator.reportUnreachable(member);
  }

  /** Must follow every `snapshotOrder`, or the follower stays paused until the timeout. */
  reportSnapshot(member: RaftId, outcome: "sent" | "failed"): void {
    if (this.#role instanceof Leader) this.#role.replicator.reportSnapshot(member, outcome);
  }

  /** If true, call `flushDeferred` after a short delay. */
  get hasDeferred(): boolean {
    return this.#role instanceof Leader && this.#role.replicator.hasDeferred;
  }

  flushDeferred(): void {
    if (this.#role instanceof Leader) this.#role.replicator.flushDeferred();
  }

  get hasReady(): boolean {
    return this.#ready.hasReady;
  }

  get hasCommitted(): boolean {
    return this.#ctx.log.hasCommitted;
  }

  ready(): Ready {
    return this.#ready.next();
  }

  /** Reports that `write` is durable and its snapshot restored. Report writes in order. */
  written(write: Write): void {
    this.#ready.written(write);
  }

  applied(index: LogIndex, entries: readonly Entry[]): void {
    this.#ready.applied(index, entries);
  }

  /**
   * Returns false if a newer snapshot supersedes the change or the change is invalid. Skein never
   * appends invalid changes, but one from another implementation must not crash every member.
   */
  applyMembershipChange(index: LogIndex, change: MembershipChange | JointChange): boolean {
    const ctx = this.#ctx;
    if (index <= ctx.configurationIndex) return false;
    const next = nextConfiguration(ctx.configuration, change);
    if (!next.ok) {
      this.#options.trace?.({ kind: "changeRefused", index, reason: next.error });
      return false;
    }
    ctx.setConfiguration(next.value, index);
    if (this.#role instanceof Leader) this.#role.onMembership();
    return true;
  }

  /** Records a durable local snapshot and drops the entries up to `compactTo`. */
  compact(snapshot: SnapshotMeta, compactTo: LogIndex): void {
    this.#ctx.log.compact(snapshot, compactTo);
  }

  /** Handles a higher term. Returns false if the message must be ignored. */
  #enterTermOf(message: Message): boolean {
    const { type, term, from } = message;
    if (type === "voteRequest" || type === "preVoteRequest") {
      const forced = type === "voteRequest" && message.transfer;
      if (!forced && this.#options.checkQuorum && this.#role.holdsLease) {
        // The leader is alive, so do not adopt the term either. Source: Raft thesis §6.4.
        this.#options.trace?.({ kind: "leaseKept", term: this.#ctx.term, candidate: from });
        return false;
      }
    }
    // Requesting or granting a pre-vote does not start a term.
    if (type === "preVoteRequest" || (type === "preVoteResponse" && message.granted)) return true;
    this.#becomeFollower(term, isFromLeader(message) ? from : undefined);
    return true;
  }

  #campaign(reason: CampaignReason): void {
    const { log, isVoter } = this.#ctx;
    if (this.#role instanceof Leader || !isVoter || log.restoring) return;
    // A committed change that is not applied could leave two disjoint majorities.
    if (log.hasMembershipChangeAfter(log.appliedIndex)) return;
    if (this.#options.preVote && reason === "timeout")
      this.#becomeCandidate("preCandidate", reason);
    else this.#elect(reason);
  }

  #elect(reason: CampaignReason): void {
    this.#ctx.term++;
    this.#ctx.vote = this.id;
    this.#becomeCandidate("candidate", reason);
  }

  #becomeCandidate(role: "preCandidate" | "candidate", reason: CampaignReason): void {
    const candidate = new Candidate(this.#ctx, role, reason);
    this.#enter(candidate);
    candidate.requestVotes();
  }

  #becomeFollower(term: Term, leader: RaftId | undefined): RoleBehaviour {
    assert(term >= this.#ctx.term, "The term must not decrease");
    if (term > this.#ctx.term) {
      this.#ctx.term = term;
      this.#ctx.vote = undefined;
    }
    return this.#enter(new Follower(this.#ctx, leader));
  }

  #becomeLeader(reason: CampaignReason): void {
    assert(this.#role.role === "candidate", "Only a candidate can become leader");
    this.#enter(new Leader(this.#ctx, reason));
  }

  #enter(role: RoleBehaviour): RoleBehaviour {
    this.#role = role;
    const { term } = this.#ctx;
    this.#options.trace?.({ kind: "role", role: role.role, term, leader: role.leader });
    return role;
  }
}
