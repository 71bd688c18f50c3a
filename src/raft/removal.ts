import type { RaftId } from "./core/messages.ts";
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
