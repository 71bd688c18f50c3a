// Reads the records of src/features/standby, for the lists, the board and the advice of the core.

import {
  makeStandbyStatus,
  type Node,
  type Standby,
  type StandbyStatus,
} from "../../../model/generated/types.ts";
import { isDown, isUp } from "../../../model/node/condition.ts";
import { cutOffSymptomOf } from "../../../model/node/findings.ts";
import { isDrainedByUser } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import {
  wholeSeconds,
  replacementOf,
  slowRepliesText,
  unprotectedText,
} from "../../../model/status/standby-status.ts";
import { instantText } from "../../../model/time.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import { isRecreated } from "./identity.ts";
import { currentHome, hasCopy, type VolumeView } from "./volume-view.ts";
import { hasConfirmedWrites } from "./confirmations.ts";
import { homeWaitText } from "./awaited-homes.ts";
import {
  conflictProblem,
  damageProblem,
  differenceProblem,
  hasOtherContents,
  standbyAheadOf,
} from "./copy-faults.ts";
import { capitalized } from "../../../model/board/text.ts";

/** A copy that lags more is reported, and not promoted without a command. */
export const MAX_LAG_MS = 60_000;

export function standbyRecordOf(view: VolumeView, name: string): Standby | undefined {
  const id = currentHome(view, name)?.standbyId;
  return id ? view.standbyOf?.(id) : undefined;
}

/** Returns the ID of the pool that holds the node's copy, or "". */
export function poolOn(view: VolumeView, nodeId: string, name: string): string {
  return ownValue(view.inventoryOf(nodeId)?.pools ?? {}, name) ?? "";
}

/**
 * The lag at the last contact with the home. Its limit leaves out the lease, whose length the user has chosen.
 * A clock that was set back must not make an old copy look current.
 */
export function contactLagMsOf({ seenMs, copiedMs }: Standby): number {
  return copiedMs === 0 ? 0 : Math.abs(seenMs - copiedMs);
}

/** The time for which the home may have written since the copy. */
function lagMsOf(record: Standby): number {
  return Math.max(contactLagMsOf(record), record.writableMs - record.copiedMs);
}

/** Returns undefined for a volume without a standby. */
export function standbyStatusOf(view: VolumeView, name: string): StandbyStatus | undefined {
  const record = standbyRecordOf(view, name);
  if (!record) return undefined;
  const { mode, names: volumes, error, spaceWarning } = record;
  const node = view.nodes.get(record.nodeId);
  const hostname = node ? displayName(node) : "";
  const isCopied = node !== undefined && volumes.includes(name);
  const lagMs = isCopied ? lagMsOf(record) : 0;
  const copyState =
    (mode === "auto" ? contactLagMsOf(record) : lagMs) > MAX_LAG_MS ? "behind" : "current";
  const isLocal =
    mode === "history" && poolOn(view, currentHome(view, name)?.nodeId ?? "", name) !== "";
  const state = isCopied ? copyState : node ? "copying" : isLocal ? "local" : "missing";
  const cause = error === "" ? "" : `: ${error}`;
  const unprotectedMs = currentHome(view, name)?.unprotectedMs ?? 0;
  const slowRoundMs = delaysReplies(view, name, record) ? record.slowRoundMs : 0;
  const problems = {
    missing: error && missingText(name, record),
    local: error && `the pool of volume ${name} needs attention${cause}`,
    copying: error && `volume ${name} has no complete copy on ${hostname}${cause}`,
    behind: `the copy of volume ${name} on ${hostname} is ${wholeSeconds(lagMs)} behind: ${lagCause(record, node)}`,
    current:
      obstacleText(name, record, node, unprotectedMs) ||
      (homeWaitText(view, name) ?? slowRepliesText(name, slowRoundMs)),
  };
  const fault =
    conflictProblem(view, name) ??
    damageProblem(view, name, record) ??
    withDifference(
      view,
      name,
      record,
      cutOffProblem(view, name, record) ??
        (spaceWarning ? `volume ${name} runs out of space: ${spaceWarning}` : problems[state]),
    );
  return makeStandbyStatus({
    mode,
    state,
    nodeId: node?.id ?? "",
    hostname,
    copiedMs: isCopied ? record.copiedMs : 0,
    lagMs,
    problem: unprotectedMs > 0 ? withUnprotected(name, unprotectedMs, fault) : fault,
    unprotectedMs,
    slowRoundMs,
    volumes,
    progress: record.progress,
    failoverMs: record.failoverMs,
    awaitsGate: record.awaitsGate,
    ...faultsOf(record),
    isAhead: standbyAheadOf(view, name) !== undefined,
  });
}

function delaysReplies(view: VolumeView, name: string, { slowRoundMs }: Standby): boolean {
  const homeId = currentHome(view, name)?.nodeId ?? "";
  return slowRoundMs > 0 && isUp(view.nodes.get(homeId)) && hasConfirmedWrites(view, name);
}

function missingText(name: string, { mode, error }: Standby): string {
  return `volume ${name} has no ${mode === "history" ? "history" : "standby"}: ${error}`;
}

/** True if the volume has its pool, and its only problem is that the cluster has no second node. */
export function awaitsSecondNode(view: VolumeView, name: string, status: StandbyStatus): boolean {
  const record = standbyRecordOf(view, name);
  return (
    record?.errorStep === "choose" &&
    status.problem === missingText(name, record) &&
    view.nodes.all().length === 1
  );
}

/** One problem names both the cause and its consequence. */
function withUnprotected(name: string, sinceMs: number, fault: string): string {
  const text = unprotectedText(name, sinceMs);
  return fault === "" ? text : `${fault}. ${capitalized(text)}`;
}

/** A difference in metadata must not hide a problem that is more urgent. */
function withDifference(view: VolumeView, name: string, record: Standby, other: string): string {
  const difference = differenceProblem(view, name, record) ?? "";
  return hasOtherContents(record) ? difference : other || difference;
}

/** With `auto`, the lease ends the home's writes. */
function cutOffProblem(view: VolumeView, name: string, { mode }: Standby): string | undefined {
  const home = view.nodes.get(currentHome(view, name)?.nodeId ?? "");
  if (mode !== "manual" || !home || !cutOffSymptomOf(home)) return undefined;
  return `${displayName(home)} is still running, and its writes to volume ${name} are not copied: to keep them, restore its connection to the managers instead of failing over`;
}

function faultsOf({ homeCheck, copyCheck, contentCheck }: Standby): Partial<StandbyStatus> {
  return {
    damage: copyCheck?.damage ?? "",
    homeDamage: homeCheck?.damage ?? "",
    checkedMs: Math.min(homeCheck?.atMs ?? 0, copyCheck?.atMs ?? 0),
    comparedMs: contentCheck?.atMs ?? 0,
    difference: contentCheck?.difference ?? "",
  };
}

function lagCause(record: Standby, node: Node | undefined): string {
  if (contactLagMsOf(record) <= MAX_LAG_MS)
    return "its home is down, but keeps writing if it is only cut off";
  const cause = isDown(node)
    ? "that node is down"
    : "the network or a disk is slower than the writes";
  return [record.error || cause, replacementOf(record)].filter(Boolean).join(", and ");
}

function obstacleText(
  name: string,
  { failoverObstacle }: Standby,
  node: Node | undefined,
  unprotectedMs: number,
): string {
  if (node && isDrainedByUser(node))
    return `the standby of volume ${name} is on ${displayName(node)}, which is drained: keep that node until another has a copy`;
  if (unprotectedMs > 0) return "";
  return (
    failoverObstacle && `volume ${name} cannot fail over without a command: ${failoverObstacle}`
  );
}

/** Returns the volume's standby if it has a complete copy, on a node that is ready. */
export function completeStandby(view: VolumeView, name: string): StandbyStatus | undefined {
  const status = standbyStatusOf(view, name);
  return status?.copiedMs && isUp(view.nodes.get(status.nodeId)) ? status : undefined;
}

/** Words the way out that a complete copy offers when the home is down or has lost the data. */
export function failoverAdvice(name: string, standby: StandbyStatus): string {
  const { copiedMs, hostname, mode, problem, damage } = standby;
  const command = `run "skein volume failover ${name}" to use the ${damage ? "damaged " : ""}copy on ${hostname} from ${instantText(copiedMs)}`;
  return mode === "auto" && problem === "" ? `wait for the failover, or ${command}` : command;
}

/**
 * Returns the advice to fail over if the standby has the only copy within reach. Any other change of the
 * home would delete that copy.
 */
export function lastCopyAdviceOf(view: VolumeView, name: string): string | undefined {
  const standby = completeStandby(view, name);
  const homeId = currentHome(view, name)?.nodeId ?? "";
  const isAtHome =
    isUp(view.nodes.get(homeId)) &&
    hasCopy(view, homeId, name) !== false &&
    !isRecreated(view, name) &&
    !standbyAheadOf(view, name);
  return standby && !isAtHome ? failoverAdvice(name, standby) : undefined;
}

/** True if the node's volume is the standby's own copy. A restored cluster does not know of a promotion since its backup. */
export function isPromotedOn(view: VolumeView, nodeId: string, name: string): boolean {
  const record = standbyRecordOf(view, name);
  return nodeId !== "" && record?.nodeId === nodeId && poolOn(view, nodeId, name) === record.poolId;
}

/** Says why the volume must not get other data yet. */
export function lastCopyProblem(view: VolumeView, name: string): string | undefined {
  const advice = lastCopyAdviceOf(view, name);
  return advice && `this would delete the standby of volume ${name}: first ${advice}`;
}

/** Returns each group's status under the name of its first volume. A volume that the copy lacks has its own. */
export function standbyStatuses(view: VolumeView): ReadonlyMap<string, StandbyStatus> {
  const byKey = new Map<string, readonly [string, StandbyStatus]>();
  for (const { name, standbyId } of view.homes
    .all()
    .toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const status = standbyId === "" ? undefined : standbyStatusOf(view, name);
    const key = `${standbyId} ${status?.state}`;
    if (status && !byKey.has(key)) byKey.set(key, [name, status]);
  }
  return new Map(byKey.values());
}
