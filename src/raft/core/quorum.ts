import type { Configuration } from "./membership.ts";
import type { LogIndex, RaftId } from "./messages.ts";

/** One set of voters, or two that must both agree. */
export type Voters = Pick<Configuration, "voters" | "outgoing">;

export type Tally = "won" | "lost" | "pending";

export function majorityOf(voterCount: number): number {
  return Math.floor(voterCount / 2) + 1;
}

/**
 * Returns the highest index replicated on a majority of `voters`, or 0 if there are no voters.
 *
 * `matchOf` returns 0 for a voter that has not responded. The leader commits the result only if
 * that entry is from the current term.
 * Source: Raft thesis §3.6.2.
 */
export function majorityIndex(
  voters: ReadonlySet<RaftId>,
  matchOf: (voter: RaftId) => LogIndex,
): LogIndex {
  const descending = [...voters].map(matchOf).sort((a, b) => b - a);
  return descending[majorityOf(voters.size) - 1] ?? 0;
}

/** An election without voters counts as lost. */
export function tallyVotes(
  voters: ReadonlySet<RaftId>,
  votes: ReadonlyMap<RaftId, boolean>,
): Tally {
  let granted = 0;
  let missing = 0;
  for (const voter of voters) {
    const vote = votes.get(voter);
    if (vote === undefined) missing++;
    else if (vote) granted++;
  }
  const needed = majorityOf(voters.size);
  if (granted >= needed) return "won";
  return granted + missing >= needed && voters.size > 0 ? "pending" : "lost";
}

export function isQuorum(
  voters: ReadonlySet<RaftId>,
  predicate: (voter: RaftId) => boolean,
): boolean {
  let count = 0;
  for (const voter of voters) if (predicate(voter)) count++;
  return count >= majorityOf(voters.size);
}

/** Returns the highest index on a majority of both voter sets. Source: Raft thesis §4.3. */
export function jointIndex(
  { voters, outgoing }: Voters,
  matchOf: (voter: RaftId) => LogIndex,
): LogIndex {
  const index = majorityIndex(voters, matchOf);
  return outgoing.size === 0 ? index : Math.min(index, majorityIndex(outgoing, matchOf));
}

/** An election must be won in both sets; it is lost as soon as it is lost in one. */
export function tallyJointVotes(
  { voters, outgoing }: Voters,
  votes: ReadonlyMap<RaftId, boolean>,
): Tally {
  const tally = tallyVotes(voters, votes);
  if (outgoing.size === 0) return tally;
  const other = tallyVotes(outgoing, votes);
  if (tally === other) return tally;
  return tally === "lost" || other === "lost" ? "lost" : "pending";
}

/** True if a majority of each voter set satisfies `predicate`. */
export function isJointQuorum(
  { voters, outgoing }: Voters,
  predicate: (voter: RaftId) => boolean,
): boolean {
  return isQuorum(voters, predicate) && (outgoing.size === 0 || isQuorum(outgoing, predicate));
}
