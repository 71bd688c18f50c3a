import type { LogIndex, RaftId } from "./core/messages.ts";
import { majorityOf } from "./core/quorum.ts";
import { isReplicating, type MemberStatus } from "./status.ts";

type MemberState = Pick<
  MemberStatus,
  "raftId" | "nodeId" | "reachable" | "replicating" | "learner"
>;

/**
 * Returns the reason why removing `raftId` would break the quorum, or undefined if it is safe.
 * Source: swarmkit manager/state/raft/membership, CanRemoveMember.
 */
export function explainUnsafeRemoval(
  members: readonly MemberState[],
  raftId: RaftId,
): string | undefined {
  const voters = members.filter(({ learner }) => !learner);
  const remaining = voters.filter((member) => member.raftId !== raftId);
  if (remaining.length === voters.length) return undefined; // Not a voter.
  if (remaining.length === 0) return "it is the only manager";
  const unreachable = remaining.filter((member) => !isReplicating(member));
  const reachable = remaining.length - unreachable.length;
  const needed = majorityOf(remaining.length);
  if (reachable >= needed) return undefined;
  const missing = unreachable.map(({ nodeId }) => nodeId).join(", ");
  return `only ${reachable} of the remaining ${remaining.length} managers can be reached, but the quorum is ${needed}; not reachable: ${missing}`;
}

/**
 * True if a majority of the remaining voters has been heard after `sinceMs` and holds `index`.
 * `isReplicating` is not enough for that: it stays true for a moment after a member has failed.
 */
export function isRemovalConfirmed(
  members: readonly MemberStatus[],
  raftId: RaftId,
  { index, sinceMs }: { readonly index: LogIndex; readonly sinceMs: number },
): boolean {
  const voters = members.filter(({ learner }) => !learner);
  const remaining = voters.filter((member) => member.raftId !== raftId);
  if (remaining.length === voters.length) return true; // Not a voter.
  const confirming = remaining.filter(
    ({ leader, matchIndex = 0, lastContactMs = -Infinity }) =>
      leader || (matchIndex >= index && lastContactMs > sinceMs),
  );
  return confirming.length >= majorityOf(remaining.length);
}
