import { isOlder, type Message, type PreVoteRequest, type VoteRequest } from "../messages.ts";
import type { RoleBehaviour, RoleContext } from "../role-context.ts";

/** Grants or rejects a vote or pre-vote, in any role. */
export function answerVoteRequest(
  ctx: RoleContext,
  role: RoleBehaviour,
  request: VoteRequest | PreVoteRequest,
): void {
  if (role.leader === undefined && mayRemoveItself(ctx, request)) {
    ctx.campaign("timeout");
    return;
  }
  const isPreVote = request.type === "preVoteRequest";
  const canVote =
    ctx.vote === request.from ||
    (ctx.vote === undefined && role.leader === undefined) ||
    (isPreVote && request.term > ctx.term);
  // Learners vote too: this member may not have applied its own promotion yet.
  const granted = canVote && ctx.isUpToDate(request.from, request.last);
  const type = isPreVote ? "preVoteResponse" : "voteResponse";
  const term = granted ? request.term : ctx.term;
  if (granted && !isPreVote) {
    role.postponeCampaign();
    ctx.vote = request.from;
    ctx.options.trace?.({ kind: "vote", term, candidate: request.from });
  }
  ctx.sendAfterWrite({ from: ctx.id, to: request.from, term, type, granted });
  if (role.role !== "leader" && adoptCommittedChange(ctx, request)) {
    // Votes that were requested from the old voters must not be counted for the new ones.
    if (role.role !== "follower") ctx.becomeFollower(ctx.term, undefined);
  } else if (isPreVote && isOlder(request.last, ctx.log.last)) campaignInstead(ctx, role);
}

/**
 * True if the other of two voters could commit its own removal as the leader, and be gone before this
 * member learns of the commit. Their logs are equal, so this member can win instead.
 */
function mayRemoveItself(
  { options, configuration, log }: RoleContext,
  { last }: VoteRequest | PreVoteRequest,
): boolean {
  if (options.hasDockerMember !== true || configuration.voters.size !== 2) return false;
  if (!configuration.voters.has(options.id) || isOlder(log.last, last)) return false;
  return log.hasMembershipChangeAfter(log.commitIndex, log.lastIndex);
}

/**
 * Returns true if the request shows that a membership change is committed. Otherwise the member with
 * the longest log could wait forever for a majority of the old voters. Source: tikv/raft-rs,
 * maybe_commit_by_vote.
 */
function adoptCommittedChange(
  { log }: RoleContext,
  { last, commitIndex = 0 }: VoteRequest | PreVoteRequest,
): boolean {
  if (commitIndex > last.index || !log.matches(last)) return false;
  if (!log.hasMembershipChangeAfter(log.commitIndex, commitIndex)) return false;
  log.commitTo(commitIndex);
  return true;
}

/** Skips the rest of the timeout if the lease has expired and the candidate's log is behind. */
function campaignInstead(ctx: RoleContext, { role, holdsLease }: RoleBehaviour): void {
  if (ctx.options.checkQuorum && role === "follower" && !holdsLease) ctx.campaign("timeout");
}

/** Responds to a message from an earlier term if ignoring it could cause a deadlock. */
export function answerStaleTerm(ctx: RoleContext, message: Message): void {
  const from = message.from;
  if (message.type === "appendRequest" || message.type === "heartbeatRequest") {
    // Send our term to the stale leader. It cannot learn the term otherwise: its followers ignore
    // our vote requests, and we may not even be able to campaign.
    ctx.sendAfterWrite({ type: "appendResponse", ...ctx.envelope(from), index: 0 });
  } else if (message.type === "preVoteRequest") {
    // In a mixed cluster, the pre-candidate may be waiting for this rejection.
    ctx.sendAfterWrite({ type: "preVoteResponse", ...ctx.envelope(from), granted: false });
  }
}
