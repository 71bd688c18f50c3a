import type { Prng } from "../../base/prng.ts";
import type { InflightLimits } from "./inflights.ts";
import { RaftLog, type StoredLog } from "./log.ts";
import {
  configurationOf,
  confStateOf,
  isVoter,
  NO_MEMBERS,
  votersOf,
  type Configuration,
} from "./membership.ts";
import type { ReadState } from "./reads.ts";
import {
  isOlder,
  type AppendRequest,
  type ConfState,
  type EntryId,
  type Envelope,
  type HardState,
  type HeartbeatRequest,
  type LogIndex,
  type Message,
  type Outgoing,
  type RaftId,
  type SnapshotRequest,
  type Term,
} from "./messages.ts";

export type Role = "follower" | "preCandidate" | "candidate" | "leader";

export interface RaftOptions {
  readonly id: RaftId;
  /** Election timeout. Randomized between this value and twice this value. */
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  /** Enables pre-vote, so that a partitioned member does not disrupt the leader on its return. */
  readonly preVote: boolean;
  /** A leader without a quorum steps down, and followers of a live leader ignore candidates. */
  readonly checkQuorum: boolean;
  /**
   * A leader steps down only once its quorum checks have failed for this long. A raised election
   * timeout does not stretch it. With the default, 0, the first failed check suffices.
   */
  readonly quorumGraceTicks?: number;
  readonly maxMessageBytes: number;
  readonly inflight: InflightLimits;
  /**
   * Appends with fewer entries are deferred for followers outside the fastest quorum, unless more
   * than a quarter of this number are uncommitted. Commit-only appends are deferred for all
   * followers. `flushDeferred` sends them. The default, 0, disables deferral.
   */
  readonly deferredEntries?: number;
  /** Limit on uncommitted proposals. A single proposal of any size is accepted. */
  readonly maxUncommittedBytes: number;
  /** Size limit of `Ready.committed`. */
  readonly maxApplyBytes: number;
  /** A snapshot with no reported outcome counts as failed after this timeout. */
  readonly snapshotTimeoutTicks: number;
  /**
   * Lets followers forward proposals to the leader. Off by default, because a forwarded proposal
   * can be silently lost or appended twice.
   */
  readonly forwardProposals?: boolean;
  /**
   * Honours the read lease of a leader of the first release, also after a restart. This member's own
   * reads always take a heartbeat round.
   */
  readonly leaseReads?: boolean;
  /**
   * Docker's manager deletes its log as soon as it knows of its removal. So it must not learn of an
   * entry or a commit that this member could lose in a crash.
   */
  readonly hasDockerMember?: boolean;
  /** Jitter of the election timeout. */
  readonly prng: Prng;
  /** Receives events for logs, invariant checkers and test transcripts. */
  readonly trace?: (record: TraceRecord) => void;
}

/** The options that can change while a member runs. */
export type TimingOptions = Pick<
  RaftOptions,
  | "electionTicks"
  | "heartbeatTicks"
  | "preVote"
  | "quorumGraceTicks"
  | "snapshotTimeoutTicks"
  | "hasDockerMember"
>;

export type TraceRecord =
  | {
      readonly kind: "role";
      readonly role: Role;
      readonly term: Term;
      readonly leader: RaftId | undefined;
    }
  | { readonly kind: "vote"; readonly term: Term; readonly candidate: RaftId }
  | { readonly kind: "leaseKept"; readonly term: Term; readonly candidate: RaftId }
  | { readonly kind: "quorumLost"; readonly term: Term }
  | { readonly kind: "snapshotSent"; readonly to: RaftId; readonly index: LogIndex }
  | { readonly kind: "snapshotReceived"; readonly from: RaftId; readonly index: LogIndex }
  | { readonly kind: "changeRefused"; readonly index: LogIndex; readonly reason: string }
  | { readonly kind: "membership"; readonly index: LogIndex; readonly conf: ConfState };

/** Reason for rejecting a proposal or read. Nothing was appended. */
export type Refusal =
  | { readonly code: "notLeader" | "notMember" | "transferring" | "busy" | "changePending" }
  | { readonly code: "invalidChange"; readonly reason: string };

export type CampaignReason = "timeout" | "transfer";

/** Role-specific logic. Every role change creates a new instance, which resets the role's state. */
export interface RoleBehaviour {
  readonly role: Role;
  readonly leader: RaftId | undefined;
  /** True on the leader, and on a follower with leader contact within the election timeout. */
  readonly holdsLease: boolean;
  tick(): void;
  /** See `Raft.idleTicks`. */
  readonly idleTicks?: number;
  /** Replaces `tick` for the ticks that a raised election timeout skips. */
  tickHeartbeat?(): void;
  /** Handles a message of the current term, other than a vote request. */
  step(message: Message): void;
  /** Resets the election timer after granting a vote. */
  postponeCampaign(): void;
  /** Starts a new election timeout after a change of the timing. */
  restartTimer(): void;
}

/** Persisted state to start from. Empty for a joining member. */
export interface StoredState {
  readonly hardState: HardState;
  readonly log: StoredLog;
}

/** State shared by all roles: term, vote, log, membership and outgoing messages. */
export class RoleContext {
  options: RaftOptions;
  readonly log: RaftLog;
  term: Term;
  vote: RaftId | undefined;
  configuration: Configuration;
  /** Index of the entry or snapshot that set `configuration`. */
  configurationIndex: LogIndex;
  /** Messages that may be sent immediately. */
  messages: Outgoing[] = [];
  /** Vote requests, votes and acknowledgements, which wait until all earlier state is durable. */
  messagesAfterWrite: Message[] = [];
  /** Confirmed local reads. */
  reads: ReadState[] = [];
  readonly #transitions: Transitions;

  constructor(options: RaftOptions, stored: StoredState, transitions: Transitions) {
    this.options = options;
    this.log = new RaftLog(stored.log);
    this.term = stored.hardState.term;
    this.vote = stored.hardState.vote;
    const conf = stored.log.snapshot?.conf;
    this.configuration = conf ? configurationOf(conf) : NO_MEMBERS;
    this.configurationIndex = stored.log.snapshot?.index ?? 0;
    this.#transitions = transitions;
  }

  get id(): RaftId {
    return this.options.id;
  }

  get isVoter(): boolean {
    return isVoter(this.configuration, this.id);
  }

  /**
   * True if the candidate has every entry that this member may have helped to commit. The only
   * voter always has. It requests a vote if it missed the commit of this member's removal, and a
   * rejection would be permanent, because this member can no longer campaign.
   */
  isUpToDate(candidate: RaftId, last: EntryId): boolean {
    const { log } = this;
    if (!isOlder(last, log.last)) return true;
    const [voter, ...others] = votersOf(this.configuration);
    if (voter !== candidate || others.length > 0 || last.index < log.commitIndex) return false;
    // A later change may have made this member a voter.
    return !log.hasMembershipChangeAfter(this.configurationIndex, log.lastIndex);
  }

  envelope(to: RaftId): Envelope {
    return { from: this.id, to, term: this.term };
  }

  send(message: Outgoing): void {
    this.messages.push(message);
  }

  sendAfterWrite(message: Message): void {
    this.messagesAfterWrite.push(message);
  }

  /** Sends a leader's entries or commit index, normally in parallel with its own write. */
  replicate(message: AppendRequest | HeartbeatRequest): void {
    if (this.options.hasDockerMember === true) this.sendAfterWrite(message);
    else this.send(message);
  }

  /** Returns a random timeout in [electionTicks, 2 × electionTicks). */
  drawElectionTimeout(): number {
    const { prng, electionTicks } = this.options;
    return electionTicks + prng.below(electionTicks);
  }

  becomeFollower(term: Term, leader: RaftId | undefined): RoleBehaviour {
    return this.#transitions.becomeFollower(term, leader);
  }

  campaign(reason: CampaignReason): void {
    this.#transitions.campaign(reason);
  }

  becomeLeader(reason: CampaignReason): void {
    this.#transitions.becomeLeader(reason);
  }

  /** Starts the real election after a successful pre-vote. */
  elect(reason: CampaignReason): void {
    this.#transitions.elect(reason);
  }

  setConfiguration(configuration: Configuration, index: LogIndex): void {
    this.configuration = configuration;
    this.configurationIndex = index;
    this.options.trace?.({ kind: "membership", index, conf: confStateOf(configuration) });
  }
}

/** Role changes, implemented by `Raft`. */
export interface Transitions {
  becomeFollower(term: Term, leader: RaftId | undefined): RoleBehaviour;
  campaign(reason: CampaignReason): void;
  elect(reason: CampaignReason): void;
  becomeLeader(reason: CampaignReason): void;
}

/** Messages that only a leader sends. */
export type LeaderMessage = AppendRequest | HeartbeatRequest | SnapshotRequest;

export function isFromLeader(message: Message): message is LeaderMessage {
  return (
    message.type === "appendRequest" ||
    message.type === "heartbeatRequest" ||
    message.type === "snapshotRequest"
  );
}
