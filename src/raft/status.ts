import type { LogIndex, RaftId, Term } from "./core/messages.ts";
import type { Role } from "./core/role-context.ts";
import type { Member } from "./state-machine.ts";

export interface MemberStatus extends Member {
  readonly leader: boolean;
  /**
   * On the leader: any message from the member arrived recently. On others: the last send to it
   * succeeded. Shows only that its process runs; for quorum decisions use `isReplicating`.
   */
  readonly reachable: boolean;
  /** On the leader: the member answers requests and acknowledges entries. Undefined on others. */
  readonly replicating?: boolean | undefined;
  /**
   * On the leader: monotonic time since which the member has responded without a gap. Undefined
   * during a gap. Unlike `reachable`, it does not depend on the election timeout, which stalls raise.
   */
  readonly steadySinceMs?: number | undefined;
  /** Monotonic time of the member's last message to this one. */
  readonly lastContactMs?: number | undefined;
  readonly learner: boolean;
  /** On the leader: the last entry that this member is known to hold durably. */
  readonly matchIndex: LogIndex | undefined;
}

export interface RaftStatus {
  readonly raftId: RaftId;
  readonly role: Role;
  readonly term: Term;
  readonly leaderId: RaftId | undefined;
  /** True on a leader that has applied all entries of earlier terms. */
  readonly leading: boolean;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  /** Of the last entry in the log, which may not be committed. */
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** Ascending by raft id. A changed address appears here before it is committed. */
  readonly members: readonly MemberStatus[];
  readonly removed: boolean;
}

/** True if the member can help to commit an entry. Users see this as `Reachable`. */
export function isReplicating(member: Pick<MemberStatus, "reachable" | "replicating">): boolean {
  return member.replicating ?? member.reachable;
}
