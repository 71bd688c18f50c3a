import type { Node } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { mayLead } from "./condition.ts";
import { FEATURES, hasFeature } from "./features.ts";
import { isAvoided, isUnfit } from "./findings.ts";
import { isHeld } from "./hold.ts";
import { isWitness } from "./witness.ts";

/** A member of the Raft group, as one of the members sees it. */
export interface Contender {
  readonly raftId: bigint;
  /** Undefined if the node is not in the store. */
  readonly node: Node | undefined;
  readonly isDocker: boolean;
  readonly isLeader: boolean;
  /** A voter that can take the lead at once. Only the leader knows this of other members. */
  readonly isReady: boolean;
}

export type LeadershipMove =
  /** Ask Docker's leader for the lead, after `turn` other members have had their chance. */
  | { readonly kind: "request"; readonly turn: number }
  | { readonly kind: "transfer"; readonly to: bigint };

export function isPilot(node: Node | undefined): boolean {
  return LABELS.pilot.read(node?.spec.annotations.labels) !== undefined;
}

/** True if Docker's managers are to lead while this node is a member. */
export function yieldsToDocker(node: Node | undefined): boolean {
  return LABELS.yieldToDocker.read(node?.spec.annotations.labels) !== undefined;
}

/** True during a takeover or hand-back. */
export function isMixed(members: readonly Contender[]): boolean {
  return members.some(({ isDocker, node }) => isDocker || isPilot(node));
}

/** True while `nextLeadershipMove` may have something to do. */
export function mayNeedMove(members: readonly Contender[]): boolean {
  const leader = members.find(({ isLeader }) => isLeader)?.node;
  return isMixed(members) || isUnfit(leader) || isWitness(leader);
}

/** Returns what the Skein member `self` must do so that the right member leads. */
export function nextLeadershipMove(
  members: readonly Contender[],
  self: bigint,
): LeadershipMove | undefined {
  const leader = members.find(({ isLeader }) => isLeader);
  if (!leader) return undefined;
  const rank = rankIn(members);
  const better = successorsOf(members).filter((member) => rank(member) > rank(leader));
  if (leader.raftId === self) return better[0] && { kind: "transfer", to: better[0].raftId };
  // A Skein leader hands over by itself. Two requests at once would split the vote.
  const turn = better.findIndex(({ raftId }) => raftId === self);
  return leader.isDocker && turn >= 0 ? { kind: "request", turn } : undefined;
}

/** Returns the followers that can take the lead, best first. */
export function successorsOf(members: readonly Contender[]): readonly Contender[] {
  const rank = rankIn(members);
  const ready = members.filter(({ isReady, isLeader }) => isReady && !isLeader);
  return ready.toSorted((a, b) => rank(b) - rank(a));
}

/** Only a Skein leader holds nodes and serves overlays. A pilot is temporary, and a held node is about to stop. */
function rankIn(members: readonly Contender[]): (member: Contender) => number {
  const isEnding = members.some(({ node }) => yieldsToDocker(node));
  // A leader of an earlier release would drop the finding, and with it the healing.
  const isHealing = members.some(({ node }) => isUnfit(node));
  return ({ isDocker, node }) => {
    if (isDocker) return isEnding ? Infinity : 0;
    if (isPilot(node)) return 2;
    if (isHealing && !hasFeature(node, FEATURES.symptoms)) return 1;
    if (isHeld(node) || !mayLead(node) || isAvoided(node)) return 1;
    return isWitness(node) ? 3 : 4;
  };
}
