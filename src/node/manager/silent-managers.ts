import { OperationalError, messageOf, reasonOf } from "../../base/errors.ts";
import { nodeName } from "../../manager/orchestrator/explain/cluster-view.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { stepSentence } from "../../model/node/finding-text.ts";
import { quorumAdvice } from "../../model/node/quorum-advice.ts";
import type { MemberStatus, RaftStatus } from "../../raft/status.ts";

/** Without a leader, managers ask each other for votes several times in this period. */
const SILENT_MS = 5000;

/** Applies only while there is no leader: followers do not contact each other. `nowMs` is monotonic. */
export function answers(member: MemberStatus, ownId: bigint | undefined, nowMs: number): boolean {
  const { raftId, reachable, lastContactMs = -Infinity } = member;
  return reachable && (raftId === (ownId ?? raftId) || nowMs - lastContactMs < SILENT_MS);
}

/** Extends the error for a missing leader. Clients match Docker's sentence, so that stays first. */
export function withQuorumAdvice(
  error: unknown,
  tx: ReadTx,
  { raftId, members }: RaftStatus,
  nowMs: number,
): unknown {
  if (reasonOf(error) !== "noLeader") return error;
  const namesOf = (isAnswering: boolean): readonly string[] =>
    members
      .filter((each) => !each.learner && answers(each, raftId, nowMs) === isAnswering)
      .map(({ nodeId }) => nodeName(tx, nodeId));
  const isVoter = members.some((each) => each.raftId === raftId && !each.learner);
  const advice = isVoter ? quorumAdvice(namesOf(true), namesOf(false)) : undefined;
  if (!advice) return error;
  const ways = advice.procedures.map(
    ({ condition, steps }) => `${condition}: ${steps.map(stepSentence).join(" ")}`,
  );
  const message = [messageOf(error), advice.cause, ...ways].join(" ");
  return new OperationalError("unavailable", message, { reason: "noLeader" });
}
