import { compareIds, votersOf } from "../membership.ts";
import type { Message, PreVoteResponse, RaftId, VoteResponse } from "../messages.ts";
import { tallyJointVotes } from "../quorum.ts";
import {
  isFromLeader,
  type CampaignReason,
  type RoleBehaviour,
  type RoleContext,
} from "../role-context.ts";

/** Runs an election or, as a pre-candidate, a pre-vote. */
export class Candidate implements RoleBehaviour {
  readonly role: "preCandidate" | "candidate";
  readonly leader = undefined;
  readonly holdsLease = false;
  readonly #ctx: RoleContext;
  readonly #reason: CampaignReason;
  #timeout: number;
  readonly #votes = new Map<RaftId, boolean>();
  #elapsed = 0;

  constructor(ctx: RoleContext, role: "preCandidate" | "candidate", reason: CampaignReason) {
    this.#ctx = ctx;
    this.role = role;
    this.#reason = reason;
    this.#timeout = ctx.drawElectionTimeout();
  }

  /**
   * Vote requests wait until the term and log are durable. Otherwise, after a crash, this member
   * could campaign in the same term with a shorter log and count votes granted for the longer one.
   */
  requestVotes(): void {
    const ctx = this.#ctx;
    const { last, commitIndex } = ctx.log;
    const term = this.role === "preCandidate" ? ctx.term + 1 : ctx.term;
    for (const voter of [...votersOf(ctx.configuration)].sort(compareIds)) {
      const envelope = { from: ctx.id, to: voter, term };
      if (voter === ctx.id) {
        ctx.sendAfterWrite({ type: this.#responseType, ...envelope, granted: true });
      } else if (this.role === "preCandidate") {
        ctx.send({ type: "preVoteRequest", ...envelope, last, commitIndex });
      } else {
        const transfer = this.#reason === "transfer";
        ctx.sendAfterWrite({ type: "voteRequest", ...envelope, last, commitIndex, transfer });
      }
    }
  }

  get #responseType(): "preVoteResponse" | "voteResponse" {
    return this.role === "preCandidate" ? "preVoteResponse" : "voteResponse";
  }

  postponeCampaign(): void {
    this.#elapsed = 0;
  }

  restartTimer(): void {
    this.#elapsed = 0;
    this.#timeout = this.#ctx.drawElectionTimeout();
  }

  tick(): void {
    this.#elapsed++;
    if (this.#elapsed < this.#timeout) return;
    this.#elapsed = 0;
    this.#ctx.campaign("timeout");
  }

  step(message: Message): void {
    if (isFromLeader(message)) {
      // Another member won this term.
      this.#ctx.becomeFollower(message.term, message.from).step(message);
    } else if (message.type === "voteResponse" || message.type === "preVoteResponse") {
      if (this.#isForThisCampaign(message)) this.#count(message);
    }
  }

  /** Filters out grants from an earlier pre-vote. */
  #isForThisCampaign(response: VoteResponse | PreVoteResponse): boolean {
    if (response.type !== this.#responseType) return false;
    const { term } = this.#ctx;
    return !response.granted || response.term === (this.role === "candidate" ? term : term + 1);
  }

  #count(vote: VoteResponse | PreVoteResponse): void {
    // Only each voter's first response counts.
    if (!this.#votes.has(vote.from)) this.#votes.set(vote.from, vote.granted);
    switch (tallyJointVotes(this.#ctx.configuration, this.#votes)) {
      case "won":
        if (this.role === "preCandidate") this.#ctx.elect(this.#reason);
        else this.#ctx.becomeLeader(this.#reason);
        break;
      case "lost":
        this.#ctx.becomeFollower(this.#ctx.term, undefined);
        break;
      case "pending":
        break;
    }
  }
}
