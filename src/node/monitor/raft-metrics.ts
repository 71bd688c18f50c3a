import { isReplicating, type RaftStatus } from "../../raft/status.ts";
import { counter, gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

/** A learner never starts an election, so it keeps the id of a leader that has died. */
export function knowsLeader({ leaderId, members }: RaftStatus): boolean {
  return leaderId !== undefined && !members.some(({ leader, reachable }) => leader && !reachable);
}

export class RaftMetrics {
  #elections = 0;
  #lastLeaderTerm = 0;

  observe({ term, leaderId }: RaftStatus): void {
    if (leaderId === undefined || term === this.#lastLeaderTerm) return;
    this.#lastLeaderTerm = term;
    this.#elections++;
  }

  collect(status: RaftStatus): readonly MetricFamily[] {
    const { leading, term, commitIndex, appliedIndex } = status;
    // Only the leader tracks the other members.
    const members = leading ? status.members : [];
    const lags = members.map(({ nodeId, leader, matchIndex = 0 }): Sample => [
      { node_id: nodeId },
      leader ? 0 : Math.max(0, commitIndex - matchIndex),
    ]);
    const reached = members.map((member): Sample => [
      { node_id: member.nodeId },
      Number(isReplicating(member)),
    ]);
    return [
      gauge("skein_raft_has_leader", "1 if this manager knows a leader.", knowsLeader(status)),
      gauge("skein_raft_term", "Current term.", term),
      gauge("skein_raft_commit_index", "Last entry known to be committed.", commitIndex),
      gauge("skein_raft_applied_index", "Last applied entry.", appliedIndex),
      counter("skein_raft_elections_total", "Terms in which a leader was seen.", this.#elections),
      gauge("skein_raft_member_lag_entries", "Committed entries missing on a member.", lags),
      gauge("skein_raft_member_reachable", "1 if a member answers the leader.", reached),
    ];
  }
}
