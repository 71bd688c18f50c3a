import { assert } from "../../../base/assert.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { LeaderRemoval } from "./leader-removal.ts";
import { isJoint } from "../membership.ts";
import {
  payloadBytes,
  type Entry,
  type EntryType,
  type LogIndex,
  type Message,
  type ProposalRequest,
  type RaftId,
} from "../messages.ts";
import { isJointQuorum, jointIndex } from "../quorum.ts";
import { nextConfiguration, type JointChange, type MembershipChange } from "../reconfiguration.ts";
import { LeaderReads, type ReadRequest } from "../reads.ts";
import { Replicator } from "./replicator.ts";
import {
  isFromLeader,
  type CampaignReason,
  type Refusal,
  type RoleBehaviour,
  type RoleContext,
} from "../role-context.ts";

/** Log position of accepted proposals. A later leader may still overwrite them. */
export interface Accepted {
  readonly term: number;
  readonly firstIndex: LogIndex;
}

/** Limit on pending reads. Further reads are rejected as `busy`. */
const MAX_READS = 4096;

/** Appends proposals, replicates them and advances the commit index. */
export class Leader implements RoleBehaviour {
  readonly role = "leader";
  readonly holdsLease = true;
  readonly replicator: Replicator;
  /** Index of the first entry of this term. */
  readonly startIndex: LogIndex;
  /** Trigger of the election that this leader won. */
  readonly reason: CampaignReason;
  readonly #ctx: RoleContext;
  readonly #reads: LeaderReads;
  /** Membership changes are rejected until this index is applied. */
  #pendingChangeIndex: LogIndex;
  #uncommittedBytes = 0;
  #transferee: RaftId | undefined;
  #removal: LeaderRemoval | undefined;
  #heartbeatElapsed = 0;
  #electionElapsed = 0;
  /** Ticks since the last successful quorum check. */
  #quorumElapsed = 0;

  constructor(ctx: RoleContext, reason: CampaignReason) {
    this.#ctx = ctx;
    this.reason = reason;
    // Any entry of an earlier leader may be a membership change that is still to be applied.
    this.#pendingChangeIndex = ctx.log.lastIndex;
    this.startIndex = ctx.log.lastIndex + 1;
    this.replicator = new Replicator(ctx);
    this.#reads = new LeaderReads((read, index) => this.#answerRead(read, index));
    // Entries of earlier terms can be committed only through an entry of this term.
    this.#append([{ type: "normal", data: new Uint8Array(0) }]);
  }

  get leader(): RaftId {
    return this.#ctx.id;
  }

  /** Size of this leader's proposals that are not yet applied locally. */
  get uncommittedBytes(): number {
    return this.#uncommittedBytes;
  }

  get transferee(): RaftId | undefined {
    return this.#transferee;
  }

  get idleTicks(): number {
    if (this.replicator.followers.size === 0) return Infinity;
    const { heartbeatTicks, electionTicks } = this.#ctx.options;
    return (
      Math.min(heartbeatTicks - this.#heartbeatElapsed, electionTicks - this.#electionElapsed) - 1
    );
  }

  /** No vote is ever granted in a term that has a leader, so there is nothing to postpone. */
  postponeCampaign(): void {
    assert(false, "A leader granted a vote in its own term");
  }

  restartTimer(): void {
    this.#electionElapsed = 0;
    this.sendHeartbeats();
  }

  tick(): void {
    this.#electionElapsed++;
    this.replicator.tick();
    if (this.#electionElapsed >= this.#ctx.options.electionTicks) {
      if (!this.checkQuorum()) return;
      // Abort a leadership transfer that has taken a whole election timeout.
      this.#transferee = undefined;
      this.#leaveJointIfDue();
      // A read can shift the heartbeats. Realign them, so that one wake-up serves both timers.
      this.#heartbeatElapsed = this.#ctx.options.heartbeatTicks;
    }
    this.tickHeartbeat();
  }

  /** Keeps heartbeats at the normal rate while the election timeout is raised. */
  tickHeartbeat(): void {
    this.#quorumElapsed++;
    this.#heartbeatElapsed++;
    if (this.#heartbeatElapsed >= this.#ctx.options.heartbeatTicks) this.sendHeartbeats();
  }

  /** Steps down and returns false if no check has found a majority for the whole grace period. */
  checkQuorum(): boolean {
    this.#electionElapsed = 0;
    const { configuration, options } = this.#ctx;
    if (!options.checkQuorum) return true;
    if (this.replicator.checkQuorum((isActive) => isJointQuorum(configuration, isActive))) {
      this.#quorumElapsed = 0;
      return true;
    }
    if (this.#quorumElapsed < (options.quorumGraceTicks ?? 0)) return true;
    this.#ctx.options.trace?.({ kind: "quorumLost", term: this.#ctx.term });
    this.#ctx.becomeFollower(this.#ctx.term, undefined);
    return false;
  }

  /**
   * Discards follower activity, which is stale after a stall. The leader steps down
   * unless a majority responds within half an election timeout.
   */
  recheckQuorum(): void {
    const { electionTicks } = this.#ctx.options;
    this.replicator.resetRecentlyActive();
    this.#quorumElapsed = Infinity;
    this.#electionElapsed = Math.floor(electionTicks / 2);
    this.sendHeartbeats();
  }

  sendHeartbeats(): void {
    this.#heartbeatElapsed = 0;
    const context = this.#reads.startRound({ marked: false });
    this.replicator.sendHeartbeats(
      (_follower, match) => this.#removal?.contextFor(match) ?? context,
    );
  }

  /**
   * Sends pending appends. Deferral is off during a leadership transfer, and during a membership
   * change, because a removed member receives no appends once its removal is applied.
   */
  flush(): void {
    const isChanging = this.#pendingChangeIndex > this.#ctx.log.appliedIndex;
    const isHandingOver = this.#transferee !== undefined || this.#removal !== undefined;
    this.replicator.flush({ mayHold: !isChanging && !isHandingOver });
  }

  get hasDueReads(): boolean {
    return this.#reads.roundDue;
  }

  /** Sends one round of heartbeats for all reads of this turn. */
  flushReads(): void {
    if (!this.#reads.roundDue) return;
    this.sendHeartbeats();
    this.#releaseReads(); // A single voter needs no responses.
  }

  /** Queues a read until this member has confirmed that it is still the leader. */
  read(read: ReadRequest): Result<void, Refusal> {
    if (!this.#ctx.isVoter) return err({ code: "notMember" });
    if (this.#reads.count >= MAX_READS) return err({ code: "busy" });
    const { commitIndex } = this.#ctx.log;
    // The commit index may be stale until an entry of this term is committed. This also applies to
    // a single voter, which can lose its commit index in a crash. Source: etcd-io/etcd#7331.
    if (commitIndex < this.startIndex) this.#reads.deferUntilCommit(read);
    else this.#reads.add(read, commitIndex);
    return ok(undefined);
  }

  step(message: Message): void {
    assert(!isFromLeader(message), `Two leaders in term ${message.term}: ${message.from} and self`);
    switch (message.type) {
      case "appendResponse":
        if (this.replicator.onAppendResponse(message)) this.#onProgress(message.from);
        break;
      case "heartbeatResponse":
        this.replicator.onHeartbeatResponse(message);
        this.#reads.onHeartbeatResponse(message.from, message.context);
        this.#releaseReads();
        this.#removal?.onHeartbeatResponse(message);
        this.#stepDownIfRemoved();
        break;
      case "transferRequest":
        this.transfer(message.from);
        break;
      case "proposalRequest":
        this.#onForwarded(message);
        break;
      case "readIndexRequest":
        this.read({ context: message.context, from: message.from });
        break;
      case "voteResponse":
      case "preVoteResponse":
      case "timeoutNow":
      case "voteRequest":
      case "preVoteRequest":
      case "readIndexResponse":
        break; // Late election responses, or messages for other roles.
    }
  }

  /** Appends payloads for the state machine, all of them or none. */
  propose(payloads: readonly Uint8Array[]): Result<Accepted, Refusal> {
    const refusal = this.#proposalRefusal();
    if (refusal) return err(refusal);
    const drafts = payloads.map((data) => ({ type: "normal" as const, data }));
    const bytes = payloadBytes(drafts);
    const { maxUncommittedBytes } = this.#ctx.options;
    // The first proposal may exceed the limit. Otherwise it could never be accepted.
    if (bytes > 0 && this.#uncommittedBytes > 0) {
      if (this.#uncommittedBytes + bytes > maxUncommittedBytes) return err({ code: "busy" });
    }
    return ok(this.#append(drafts));
  }

  /** Rejections are not reported, since the sender must handle lost proposals anyway. */
  #onForwarded({ from, payloads }: ProposalRequest): void {
    if (this.#ctx.options.forwardProposals !== true) return;
    if (this.replicator.followers.has(from)) this.propose(payloads);
  }

  /** Appends a membership change, unless it is invalid or another one is pending. */
  proposeChange(
    change: MembershipChange | JointChange,
    type: EntryType,
    data: Uint8Array,
  ): Result<Accepted, Refusal> {
    const refusal = this.#proposalRefusal();
    if (refusal) return err(refusal);
    if (this.#pendingChangeIndex > this.#ctx.log.appliedIndex) {
      return err({ code: "changePending" });
    }
    const next = nextConfiguration(this.#ctx.configuration, change);
    if (!next.ok) return err({ code: "invalidChange", reason: next.error });
    const accepted = this.#append([{ type, data }]);
    this.#pendingChangeIndex = accepted.firstIndex;
    return ok(accepted);
  }

  /** Hands leadership to `successor` as soon as its log is complete. */
  transfer(successor: RaftId): void {
    if (successor === this.#transferee || successor === this.#ctx.id) return;
    if (!this.#ctx.configuration.voters.has(successor)) return;
    this.#transferee = successor;
    this.#electionElapsed = 0; // Allow a full election timeout for the transfer.
    this.replicator.markAll();
    this.#finishTransfer();
  }

  /** Called when more entries have become durable locally. */
  onStable(): void {
    this.#commit();
  }

  /** Called after a membership change is applied. */
  onMembership(): void {
    const { configuration, isVoter, log } = this.#ctx;
    // Count new members as active: they have not had time to respond.
    this.replicator.syncMembership({ recentlyActive: true });
    // A smaller quorum may advance the commit index.
    this.#commit();
    if (this.#transferee !== undefined && !configuration.voters.has(this.#transferee)) {
      this.#transferee = undefined;
    }
    if (isVoter) this.#removal = undefined;
    else this.#removal ??= new LeaderRemoval(log.commitIndex);
    this.#releaseReads();
    if (this.#removal) this.sendHeartbeats();
  }

  onApplied(bytes: number): void {
    // Entries of earlier terms were never counted: stop at zero.
    this.#uncommittedBytes = Math.max(0, this.#uncommittedBytes - bytes);
    this.#leaveJointIfDue();
  }

  /**
   * Leaves an auto-leave joint configuration. Every leader checks this, because the one that
   * entered it may have failed. Source: etcd-io/etcd#12136.
   */
  #leaveJointIfDue(): void {
    const { configuration, log } = this.#ctx;
    if (!configuration.autoLeave || !isJoint(configuration)) return;
    // Retried after the transfer or the pending change has finished.
    if (this.#proposalRefusal() || this.#pendingChangeIndex > log.appliedIndex) return;
    const leave = this.#append([{ type: "confChangeV2", data: new Uint8Array(0) }]);
    this.#pendingChangeIndex = leave.firstIndex;
  }

  #onProgress(from: RaftId): void {
    this.#commit();
    if (from === this.#transferee) this.#finishTransfer();
    // The follower may only now hold the removal, and would otherwise confirm it a heartbeat later.
    if (this.#removal) this.sendHeartbeats();
  }

  #commit(): void {
    const { configuration, log, term } = this.#ctx;
    const index = jointIndex(configuration, (voter) => this.replicator.matchOf(voter));
    // Only entries of the current term are committed by counting replicas.
    // Source: Raft thesis §3.6.2, figure 3.7.
    if (index <= log.commitIndex || log.termAt(index) !== term) return;
    log.commitTo(index);
    this.replicator.markAll();
    this.#reads.onCommit(index);
  }

  #releaseReads(): void {
    const { configuration, id } = this.#ctx;
    this.#reads.release(configuration, id);
  }

  #answerRead({ context, from }: ReadRequest, index: LogIndex): void {
    const ctx = this.#ctx;
    if (from === undefined) {
      ctx.reads.push({ context, index });
      return;
    }
    ctx.send({ type: "readIndexResponse", ...ctx.envelope(from), context, index });
    this.replicator.flushDeferred(from); // The follower needs these entries to serve the read.
  }

  #finishTransfer(): void {
    const to = this.#transferee;
    if (to === undefined) return;
    if (this.replicator.matchOf(to) !== this.#ctx.log.lastIndex) return;
    this.#ctx.send({ type: "timeoutNow", ...this.#ctx.envelope(to) });
  }

  /** Steps down once a majority has acknowledged this leader's removal. */
  #stepDownIfRemoved(): void {
    const { configuration } = this.#ctx;
    if (!this.#removal?.isComplete(configuration)) return;
    const successor = this.#removal.successor(configuration, (member) =>
      this.replicator.matchOf(member),
    );
    this.#ctx.send({ type: "timeoutNow", ...this.#ctx.envelope(successor) });
    this.#ctx.becomeFollower(this.#ctx.term, undefined);
  }

  #proposalRefusal(): Refusal | undefined {
    if (!this.#ctx.isVoter) return { code: "notMember" };
    if (this.#transferee !== undefined) return { code: "transferring" };
    return undefined;
  }

  #append(drafts: readonly { readonly type: EntryType; readonly data: Uint8Array }[]): Accepted {
    const { log, term } = this.#ctx;
    const firstIndex = log.lastIndex + 1;
    log.append(
      drafts.map(({ type, data }, at): Entry => ({ term, index: firstIndex + at, type, data })),
    );
    this.#uncommittedBytes += payloadBytes(drafts);
    this.replicator.markAll();
    return { term, firstIndex };
  }
}
