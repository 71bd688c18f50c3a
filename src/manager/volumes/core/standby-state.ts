// The states of a standby's record, and every transition between them.
//
//   vacant ──reserved──▶ empty ──copied──▶ complete ◀──compared──▶ ahead
//      ▲                                    │  ↺ copied, reversed
//      └──────────────── vacated ───────────┘
//
// The state is derived from the stored fields, because earlier releases write the same record.

import { assert } from "../../../base/assert.ts";
import { shortened } from "../../../base/text.ts";
import { makeStandby, type Standby } from "../../../model/generated/types.ts";

/** Nodes write these texts. */
export const MAX_TEXT_CHARS = 400;

export type StandbyState =
  /** No node has a pool for the copy. */
  | "vacant"
  /** The node has a pool, without a recorded snapshot. */
  | "empty"
  /** The node has every write from before `copiedMs`, for the volumes in `names`. */
  | "complete"
  /** The copy has writes that the home lacks. It takes no rounds. */
  | "ahead";

export type CopyFields = Pick<Standby, "snapshot" | "copiedMs" | "names">;

/** What is measured or awaited in any state. */
export type Observations = Pick<
  Standby,
  | "spaceWarning"
  | "pullError"
  | "homeCheck"
  | "copyCheck"
  | "contentCheck"
  | "awaitsLeases"
  | "hasUncheckedStart"
  | "seenMs"
  | "slowRoundMs"
>;

export function stateOf({ nodeId, snapshot, conflict }: Standby): StandbyState {
  if (nodeId === "") return "vacant";
  if (conflict !== "") return "ahead";
  return snapshot === "" ? "empty" : "complete";
}

function expectState(record: Standby, ...states: readonly StandbyState[]): void {
  const state = stateOf(record);
  assert(states.includes(state), `standby ${record.id} is ${state}, not ${states.join(" or ")}`);
}

/** Keeps nothing of an earlier copy. */
export function vacated({ id, mode }: Pick<Standby, "id" | "mode">): Standby {
  return makeStandby({ id, mode });
}

/** The pool is named after the record. */
export function reserved(record: Standby, nodeId: string): Standby {
  expectState(record, "vacant");
  const next = { ...record, nodeId, poolId: record.id };
  expectState(next, "empty");
  return next;
}

/** The snapshot is on the node's disk, and the home has all its writes. That ends every doubt about the copy. */
export function copied(
  record: Standby,
  round: CopyFields & Pick<Standby, "seenMs" | "isExact" | "hasLastWrites">,
): Standby {
  expectState(record, "empty", "complete", "ahead");
  const next: Standby = {
    ...record,
    ...round,
    conflict: "",
    hasUncheckedStart: false,
    awaitsLeases: false,
    isFrozen: false,
    isRestored: false,
  };
  expectState(next, "complete");
  return next;
}

/** Takes what the two disks have said. */
export function compared(
  record: Standby,
  found: CopyFields & Pick<Standby, "conflict" | "hasUncheckedStart">,
): Standby {
  expectState(record, "empty", "complete", "ahead");
  assert(found.conflict === "" || found.snapshot !== "", "only a copy can be ahead of its home");
  return { ...record, ...found };
}

/** Each side may have writes that the other lacks. */
export function diverged(record: Standby): Standby {
  expectState(record, "complete", "ahead");
  return { ...record, conflict: "diverged" };
}

/** A surviving copy has writes that the home lacks, and becomes its standby. */
export function foundAhead(
  record: Standby,
  copy: CopyFields & Pick<Standby, "nodeId" | "poolId">,
): Standby {
  expectState(record, "vacant");
  return diverged({ ...record, ...copy });
}

/** The home and the standby have swapped their roles. */
export function reversed(
  record: Standby,
  formerHome: Pick<Standby, "id" | "nodeId" | "poolId">,
): Standby {
  expectState(record, "complete", "ahead");
  const { homeCheck: copyCheck, copyCheck: homeCheck } = record;
  return { ...record, ...formerHome, homeCheck, copyCheck, pullError: "" };
}

/** A former home keeps only its last snapshot, which it has taken itself. */
export function formerHome(
  record: Standby,
  copy: CopyFields & Pick<Standby, "nodeId" | "poolId">,
): Standby {
  expectState(record, "vacant");
  const next = { ...record, ...copy, seenMs: copy.copiedMs, isExact: true };
  expectState(next, "complete");
  return next;
}

/** The copy of this volume cannot be promoted until the next round. */
export function withoutVolume(record: Standby, name: string): Standby {
  return { ...record, names: record.names.filter((each) => each !== name) };
}

/** For a record that no home names: an order or a comparison has made its copy spare. */
export function released(record: Standby, releaseReason: string): Standby {
  assert(releaseReason !== "", "a copy is released for a reason");
  return { ...record, releaseReason };
}

/** For a record that no home names. "" takes the decision back. */
export function condemned(record: Standby, deletionReason: string): Standby {
  return { ...record, deletionReason };
}

export function observed(record: Standby, observations: Partial<Observations>): Standby {
  const next = { ...record, ...observations };
  return { ...next, spaceWarning: shortened(next.spaceWarning, MAX_TEXT_CHARS) };
}

export function failed(record: Standby, step: string, reason: string): Standby {
  assert(step !== "", "a failure has a step");
  return { ...record, errorStep: step, error: shortened(reason, MAX_TEXT_CHARS) };
}

export function withoutFailure(record: Standby): Standby {
  return { ...record, errorStep: "", error: "" };
}

/** Returns why one of these steps has failed, or "". An earlier release stores no step, so its reason counts for all. */
export function failureOf({ error, errorStep }: Standby, ...steps: readonly string[]): string {
  return errorStep === "" || steps.includes(errorStep) ? error : "";
}
