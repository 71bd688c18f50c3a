/** A member's identity in consensus: 64 bits, never reused. */
export type RaftId = bigint;
/** Election term. Never decreases. */
export type Term = number;
/** Position in the log, from 1. */
export type LogIndex = number;

/** Identifies an entry across logs, which an index alone cannot do. */
export interface EntryId {
  readonly term: Term;
  readonly index: LogIndex;
}

/** Sentinel position before the first entry. */
export const NO_ENTRY: EntryId = { term: 0, index: 0 };

/**
 * True if a log ending in `a` is less up to date than one ending in `b`.
 * Source: Raft thesis §3.6.1.
 */
export function isOlder(a: EntryId, b: EntryId): boolean {
  return a.term < b.term || (a.term === b.term && a.index < b.index);
}

/** A state machine command, or a membership change in one of two encodings. */
export type EntryType = "normal" | "confChange" | "confChangeV2";

/** A log entry with opaque data. An empty `normal` entry is a new leader's no-op. */
export interface Entry extends EntryId {
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/** State that must be durable before any message that depends on it is sent. */
export interface HardState {
  readonly term: Term;
  /** The candidate that this member voted for in `term`. */
  readonly vote: RaftId | undefined;
  readonly commitIndex: LogIndex;
}

/** A `Configuration` as stored in snapshots. Empty sets are omitted. */
export interface ConfState {
  readonly voters: readonly RaftId[];
  readonly learners?: readonly RaftId[];
  readonly outgoing?: readonly RaftId[];
  readonly learnersNext?: readonly RaftId[];
  readonly autoLeave?: boolean;
}

/** Last entry and membership of a snapshot. */
export interface SnapshotMeta extends EntryId {
  readonly conf: ConfState;
}

/** Location and size of a snapshot's chunks on disk. */
export interface StoredChunks {
  /** Snapshot id, part of each chunk's storage key. */
  readonly place: number;
  readonly count: number;
  readonly bytes: number;
}

/** The state machine's whole state after `index`. */
export interface Snapshot extends SnapshotMeta {
  /** Empty if the data is on disk (see `stored`). */
  readonly data: Uint8Array;
  /** Set by the driver; opaque to the core. */
  readonly stored?: StoredChunks | undefined;
}

/** Fields common to all messages. */
export interface Envelope {
  readonly from: RaftId;
  readonly to: RaftId;
  /** The sender's term, except in pre-votes: see `PreVoteRequest`. */
  readonly term: Term;
}

/** Entries to append after `previous`. A request without entries is a probe. */
export interface AppendRequest extends Envelope {
  readonly type: "appendRequest";
  readonly previous: EntryId;
  readonly entries: readonly Entry[];
  readonly commitIndex: LogIndex;
}

export interface AppendResponse extends Envelope {
  readonly type: "appendResponse";
  /** Accepted: the last index known to match. Rejected: the request's previous index. */
  readonly index: LogIndex;
  /** Present when rejected: the follower's last entry that may match. */
  readonly hint?: EntryId | undefined;
}

/** A snapshot for a follower whose next entry is compacted. */
export interface SnapshotRequest extends Envelope {
  readonly type: "snapshotRequest";
  readonly snapshot: Snapshot;
}

export interface HeartbeatRequest extends Envelope {
  readonly type: "heartbeatRequest";
  /** Capped at the follower's match index. */
  readonly commitIndex: LogIndex;
  /** Echoed in the response, so that the leader can match it to a heartbeat round. */
  readonly context: Uint8Array;
}

export interface HeartbeatResponse extends Envelope {
  readonly type: "heartbeatResponse";
  readonly context: Uint8Array;
}

export interface VoteRequest extends Envelope {
  readonly type: "voteRequest";
  readonly last: EntryId;
  /** The candidate's commit index. Docker's managers and older releases do not send it. */
  readonly commitIndex?: LogIndex;
  /** True for a leadership transfer, which bypasses leases and pre-vote. */
  readonly transfer: boolean;
}

export interface VoteResponse extends Envelope {
  readonly type: "voteResponse";
  readonly granted: boolean;
}

/** Asks whether an election could be won. Its term is the one that the election would have. */
export interface PreVoteRequest extends Envelope {
  readonly type: "preVoteRequest";
  readonly last: EntryId;
  /** See `VoteRequest`. */
  readonly commitIndex?: LogIndex;
}

/** Carries the request's term if granted, otherwise the responder's term. */
export interface PreVoteResponse extends Envelope {
  readonly type: "preVoteResponse";
  readonly granted: boolean;
}

/** Makes the target of a leadership transfer campaign immediately. */
export interface TimeoutNow extends Envelope {
  readonly type: "timeoutNow";
}

/** Asks the leader to hand leadership to `from`. */
export interface TransferRequest extends Envelope {
  readonly type: "transferRequest";
}

/** Proposals forwarded to the leader. The term is ignored. Source: etcd raft.go. */
export interface ProposalRequest extends Envelope {
  readonly type: "proposalRequest";
  readonly payloads: readonly Uint8Array[];
}

/** Asks the leader how far to apply before reading. Source: Raft thesis §6.4. */
export interface ReadIndexRequest extends Envelope {
  readonly type: "readIndexRequest";
  /** Echoed in the response. */
  readonly context: Uint8Array;
}

export interface ReadIndexResponse extends Envelope {
  readonly type: "readIndexResponse";
  readonly context: Uint8Array;
  readonly index: LogIndex;
}

/** All messages between members, one per etcd wire message. Source: raft.proto. */
export type Message =
  | AppendRequest
  | AppendResponse
  | SnapshotRequest
  | HeartbeatRequest
  | HeartbeatResponse
  | VoteRequest
  | VoteResponse
  | PreVoteRequest
  | PreVoteResponse
  | TimeoutNow
  | TransferRequest
  | ProposalRequest
  | ReadIndexRequest
  | ReadIndexResponse;

/**
 * Output of the core: a message, or an instruction to send the newest snapshot. The driver reads
 * the snapshot's data from disk.
 */
export type Outgoing = Exclude<Message, SnapshotRequest> | SnapshotOrder;

export interface SnapshotOrder extends Envelope {
  readonly type: "snapshotOrder";
  readonly snapshot: SnapshotMeta;
}

/** Size counted against limits: the data plus the approximate header size on the wire. */
export function entryBytes(entry: Entry): number {
  return entry.data.length + 16;
}

/** Total data size. Excludes headers, so that empty entries never exceed a limit. */
export function payloadBytes(entries: readonly { readonly data: Uint8Array }[]): number {
  return entries.reduce((sum, entry) => sum + entry.data.length, 0);
}
