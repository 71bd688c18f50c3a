import { Wake } from "../system/async/wake.ts";
import type { Context } from "../system/context.ts";
import type { LogIndex, RaftId } from "./core/messages.ts";
import { majorityOf } from "./core/quorum.ts";
import type { RaftNode } from "./node.ts";
import { isReplicating, type MemberStatus, type RaftStatus } from "./status.ts";

export interface LearnerPromotionDeps extends Pick<Context, "clock" | "log"> {
  readonly raft: Pick<RaftNode, "status" | "observe" | "promoteLearner">;
  /** Returns a reason not to promote a node, such as a demotion since it joined. */
  readonly refusal: (nodeId: string) => string | undefined;
}

/** Length of a catch-up round. A voter that lags by this much does not slow the cluster. */
const ROUND_MS = 100;
/** Consecutive rounds that a learner must pass. A single one could be chance. */
const ROUNDS = 2;
/** Delay after a failed promotion. Also limits the rate of warnings. */
const RETRY_MS = 5000;

interface CatchUpRounds {
  /** Commit index at the start of the round. */
  readonly targetIndex: LogIndex;
  readonly roundsPassed: number;
}

/**
 * Leader loop that promotes learners once they have caught up. A learner passes a round by reaching
 * the commit index from the start of that round. Promoting earlier would enlarge the quorum without
 * adding a useful voter. Source: Raft thesis §4.2.1.
 */
export async function runLearnerPromotion(
  deps: LearnerPromotionDeps,
  signal: AbortSignal,
): Promise<void> {
  const { raft, clock } = deps;
  const wake = new Wake();
  const stopObserving = raft.observe(() => wake.set());
  let progress: ReadonlyMap<RaftId, CatchUpRounds> = new Map();
  try {
    while (!signal.aborted) {
      const status = raft.status();
      const learners = status.members.filter(({ learner }) => learner);
      if (learners.length === 0) {
        await wake.wait(signal);
        continue;
      }
      const eligible = learners.filter(({ nodeId }) => deps.refusal(nodeId) === undefined);
      progress = new Map(
        eligible.map((learner) => [
          learner.raftId,
          nextRound(progress.get(learner.raftId), learner, status.commitIndex),
        ]),
      );
      const ready = eligible.find(
        ({ raftId }) => (progress.get(raftId)?.roundsPassed ?? 0) >= ROUNDS,
      );
      const promoted = ready && (await promote(deps, status, ready, signal));
      await clock.sleep(promoted === false ? RETRY_MS : ROUND_MS, signal);
    }
  } finally {
    stopObserving();
  }
}

function nextRound(
  rounds: CatchUpRounds | undefined,
  learner: MemberStatus,
  commitIndex: LogIndex,
): CatchUpRounds {
  const { matchIndex = 0 } = learner;
  const passed = rounds !== undefined && isReplicating(learner) && matchIndex >= rounds.targetIndex;
  return { targetIndex: commitIndex, roundsPassed: passed ? rounds.roundsPassed + 1 : 0 };
}

/** Returns false if the promotion must be retried. */
async function promote(
  { raft, log }: LearnerPromotionDeps,
  status: RaftStatus,
  { raftId, nodeId, address }: MemberStatus,
  signal: AbortSignal,
): Promise<boolean> {
  const fields = { nodeId, peer: String(raftId), address };
  const reason = explainUnsafePromotion(status, raftId);
  if (reason !== undefined) {
    log.warn("learner promotion postponed", { ...fields, reason });
    return false;
  }
  try {
    await raft.promoteLearner(raftId, signal);
    log.info("learner promoted to voter", fields);
    return true;
  } catch (error) {
    if (!signal.aborted) log.warn("learner promotion postponed", { ...fields, error });
    return false;
  }
}

/** A new voter can enlarge the quorum, which must still be reachable. */
function explainUnsafePromotion({ members }: RaftStatus, raftId: RaftId): string | undefined {
  const voters = members.filter((member) => !member.learner || member.raftId === raftId);
  const unreachable = voters.filter((voter) => !isReplicating(voter));
  const needed = majorityOf(voters.length);
  if (voters.length - unreachable.length >= needed) return undefined;
  const missing = unreachable.map(({ nodeId }) => nodeId).join(", ");
  return `the quorum would be ${needed} of ${voters.length} managers, but these are unreachable: ${missing}`;
}
