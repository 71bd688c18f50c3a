import type { RaftId } from "../messages.ts";
import type { Progress } from "../progress.ts";
import { isJointQuorum, type Voters } from "../quorum.ts";

/**
 * Ranks followers by match index. The fastest ones receive entries immediately, so they keep their
 * rank until they slow down or become unreachable.
 */
export class FastestQuorum {
  #order: RaftId[] = [];

  /** Returns `leader` plus the fastest followers needed for a majority. */
  members(
    followers: ReadonlyMap<RaftId, Progress>,
    leader: RaftId,
    voters: Voters,
  ): ReadonlySet<RaftId> {
    const known = this.#order.filter((follower) => followers.has(follower));
    const added = [...followers.keys()].filter((follower) => !known.includes(follower));
    const rank = (follower: RaftId): number => {
      const progress = followers.get(follower);
      return progress?.mode === "replicate" ? progress.match : -1;
    };
    this.#order = [...known, ...added].sort((a, b) => rank(b) - rank(a));
    const quorum = new Set([leader]);
    for (const follower of this.#order) {
      if (isJointQuorum(voters, (member) => quorum.has(member))) break;
      quorum.add(follower);
    }
    return quorum;
  }
}
