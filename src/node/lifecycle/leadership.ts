import type { Change, Store } from "../../manager/store/store.ts";
import { mayLead } from "../../model/node/condition.ts";
import { isUnfit } from "../../model/node/findings.ts";
import {
  isMixed,
  isPilot,
  mayNeedMove,
  nextLeadershipMove,
  successorsOf,
  type Contender,
  type LeadershipMove,
} from "../../model/node/leadership.ts";
import { isWitness } from "../../model/node/witness.ts";
import type { RaftNode } from "../../raft/node.ts";
import { isReplicating, type MemberStatus, type RaftStatus } from "../../raft/status.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import type { Context } from "../../system/context.ts";

export interface LeadershipDeps extends Pick<Context, "clock" | "log"> {
  readonly raft: RaftNode;
  readonly store: Store;
}

const POLL_MS = 500;
/** Time for one member's request to succeed, before the next member makes its own. */
const TURN_MS = 3000;
/** A new leader keeps the lead this long, because its predecessor may be about to stop. */
const SETTLE_MS = 2000;
/** A failed transfer blocks writes for up to 10 s, so the leader works for a while before the next. */
const RETRY_MS = 20_000;
/** Longest delay of a manager's stop by the transfer of its leadership. */
const RESIGN_MS = 2000;
/** A follower that lacks more entries than this would block writes while it catches up. */
const MAX_LAG_ENTRIES = 256;

/** Moves the leadership to the right member while the group has Docker's managers or a pilot, or its leader is unfit or a witness. */
export class Leadership {
  readonly #deps: LeadershipDeps;
  #hasResigned = false;
  /** The current term, with the times at which this member first saw its leader and last acted. */
  #term = { term: 0, sinceMs: 0, movedAtMs: -Infinity };

  constructor(deps: LeadershipDeps) {
    this.#deps = deps;
  }

  /** Sets no timer in a group of ordinary Skein managers. */
  async run(signal: AbortSignal): Promise<void> {
    const { raft, store, clock } = this.#deps;
    using changed = watchStore(store, concernsLeadership);
    const unsubscribe = raft.observe(() => changed.set());
    try {
      while (!signal.aborted) {
        const members = this.#contenders();
        if (mayNeedMove(members) && !this.#hasResigned) await this.#step(members, signal);
        await changed.wait(signal, mayNeedMove(members) ? { clock, ms: POLL_MS } : undefined);
      }
    } finally {
      unsubscribe();
    }
  }

  /** Prepares for a stop: hands over the leadership, if any, and asks for it no more. Logs failures. */
  async resign(): Promise<void> {
    const { raft, clock, log } = this.#deps;
    this.#hasResigned = true;
    if (!raft.leading || raft.status().members.length <= 1) return;
    try {
      await withDeadline(clock, RESIGN_MS, new AbortController().signal, (signal) =>
        this.handOver(signal),
      );
    } catch (error) {
      log.warn("leadership could not be handed over", { error });
    }
  }

  /** Transfers the leadership to the best follower. */
  handOver(signal: AbortSignal): Promise<void> {
    const members = this.#contenders();
    const isRanked =
      isMixed(members) ||
      members.some(({ node, isLeader }) => !isLeader && (!mayLead(node) || isWitness(node)));
    const successor = isRanked ? successorsOf(members)[0] : undefined;
    return this.#deps.raft.transferLeadership(signal, successor?.raftId);
  }

  async #step(members: readonly Contender[], signal: AbortSignal): Promise<void> {
    const { raft, clock, log } = this.#deps;
    const { term, leaderId } = raft.status();
    const nowMs = clock.monotonicMs();
    if (leaderId === undefined) return;
    if (term !== this.#term.term) this.#term = { term, sinceMs: nowMs, movedAtMs: -Infinity };
    const move = nextLeadershipMove(members, raft.raftId);
    if (!move || nowMs < this.#term.sinceMs + (isMixed(members) ? delayMs(move) : 0)) return;
    if (nowMs < this.#term.movedAtMs + RETRY_MS) return;
    this.#term.movedAtMs = nowMs;
    if (move.kind === "request") {
      log.info("asking Docker's manager for the leadership", { peer: String(leaderId) });
      raft.requestLeadership();
      return;
    }
    log.info("handing over the leadership", { peer: String(move.to) });
    await raft.transferLeadership(signal, move.to).catch((error: unknown) => {
      if (!signal.aborted) log.warn("leadership could not be handed over", { error });
    });
  }

  #contenders(): readonly Contender[] {
    const { raft, store } = this.#deps;
    const status = raft.status();
    return status.members.map((member) => ({
      raftId: member.raftId,
      node: store.view((tx) => tx.nodes.get(member.nodeId)),
      isDocker: raft.docker.has(member),
      isLeader: member.leader,
      isReady: isReady(member, status),
    }));
  }
}

function concernsLeadership(change: Change): boolean {
  return (
    change.kind === "node" &&
    (isPilot(change.object) || isUnfit(change.object) || isWitness(change.object))
  );
}

function delayMs(move: LeadershipMove): number {
  return move.kind === "request" ? move.turn * TURN_MS : SETTLE_MS;
}

function isReady(member: MemberStatus, status: RaftStatus): boolean {
  const { role, commitIndex, appliedIndex } = status;
  if (member.learner) return false;
  // A member that has not applied the log would miss a label, and ignore the order to campaign.
  if (role !== "leader") return member.raftId !== status.raftId || appliedIndex === commitIndex;
  const lag = commitIndex - (member.matchIndex ?? 0);
  return isReplicating(member) && member.steadySinceMs !== undefined && lag <= MAX_LAG_ENTRIES;
}
