import { unreachable } from "../../base/assert.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { isJoint, simple, type Configuration } from "./membership.ts";
import type { RaftId } from "./messages.ts";

/** A single-member change. `addVoter` also promotes a learner; `addLearner` demotes a voter. */
export interface MembershipChange {
  readonly kind: "addVoter" | "addLearner" | "remove" | "update";
  readonly raftId: RaftId;
}

/**
 * Several changes applied atomically through joint consensus. `auto` skips the joint state for a
 * single change. `auto` and `implicit` leave it automatically; `explicit` waits for `LEAVE_JOINT`.
 * Source: raft.proto, ConfChangeV2.
 */
export interface JointChange {
  readonly transition: "auto" | "implicit" | "explicit";
  readonly changes: readonly MembershipChange[];
}

/** Ends a joint configuration and drops the outgoing voters. */
export const LEAVE_JOINT: JointChange = { transition: "auto", changes: [] };

/**
 * Returns the configuration after `change`, or the reason it is invalid. Used both to validate and
 * to apply a change, so the two cannot disagree. Removing an unknown member or changing member 0 is
 * a no-op.
 */
export function nextConfiguration(
  from: Configuration,
  change: MembershipChange | JointChange,
): Result<Configuration, string> {
  if ("kind" in change) return changeOne(from, [change]);
  const { transition, changes } = change;
  if (transition === "auto" && changes.length === 0) return leaveJoint(from);
  if (transition === "auto" && changes.length === 1) return changeOne(from, changes);
  return enterJoint(from, changes, { autoLeave: transition !== "explicit" });
}

/** With one voter added or removed, old and new majorities overlap. Source: Raft thesis §4.1. */
function changeOne(
  from: Configuration,
  changes: readonly MembershipChange[],
): Result<Configuration, string> {
  if (isJoint(from)) return err("an earlier change is not finished: the membership is joint");
  return applyAll(from, changes);
}

function enterJoint(
  from: Configuration,
  changes: readonly MembershipChange[],
  { autoLeave }: { readonly autoLeave: boolean },
): Result<Configuration, string> {
  if (isJoint(from)) return err("an earlier change is not finished: the membership is joint");
  if (from.voters.size === 0) return err("the current membership has no voters");
  return applyAll({ ...from, outgoing: from.voters, autoLeave }, changes);
}

function leaveJoint(from: Configuration): Result<Configuration, string> {
  if (!isJoint(from)) return err("there is no joint membership to leave");
  return ok(simple(from.voters, new Set([...from.learners, ...from.learnersNext])));
}

function applyAll(
  from: Configuration,
  changes: readonly MembershipChange[],
): Result<Configuration, string> {
  const next = {
    ...from,
    voters: new Set(from.voters),
    learners: new Set(from.learners),
    learnersNext: new Set(from.learnersNext),
  };
  for (const change of changes) if (change.raftId !== 0n) applyOne(next, change);
  if (next.voters.size === 0 && from.voters.size > 0) return err("it would remove the last voter");
  return ok(next);
}

interface Draft extends Configuration {
  readonly voters: Set<RaftId>;
  readonly learners: Set<RaftId>;
  readonly learnersNext: Set<RaftId>;
}

function applyOne(draft: Draft, { kind, raftId }: MembershipChange): void {
  switch (kind) {
    case "update":
      return;
    case "addVoter":
      removeMember(draft, raftId);
      draft.voters.add(raftId);
      return;
    case "addLearner":
      removeMember(draft, raftId);
      // An outgoing voter cannot become a learner until the joint configuration ends.
      (draft.outgoing.has(raftId) ? draft.learnersNext : draft.learners).add(raftId);
      return;
    case "remove":
      removeMember(draft, raftId);
      return;
    default:
      unreachable(kind);
  }
}

function removeMember({ voters, learners, learnersNext }: Draft, raftId: RaftId): void {
  voters.delete(raftId);
  learners.delete(raftId);
  learnersNext.delete(raftId);
}
