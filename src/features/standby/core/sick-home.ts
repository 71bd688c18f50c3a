import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { Node } from "../../../model/generated/types.ts";
import { isConnected, isDownOrRemoved } from "../../../model/node/condition.ts";
import { findingOf, isEvacuated } from "../../../model/node/findings.ts";
import type { Symptom, SymptomKind } from "../../../model/node/symptoms.ts";
import type { StandbyGroup } from "./groups.ts";

const HUNG_ORDER_MS = 10_000;

/** With these, a node may never confirm that a task has stopped. */
const BLOCKING_STOPS: readonly SymptomKind[] = [
  "diskHangs",
  "diskReadOnly",
  "diskErrors",
  "engineHangs",
  "runtimeHangs",
  "cannotFork",
];

export function isFailing(home: Node | undefined): boolean {
  return isDownOrRemoved(home) || isEvacuated(home);
}

/** Includes the symptoms that have ended, until the node is fit again. */
export function isNotedFor(node: Node | undefined, kind: SymptomKind): boolean {
  return findingOf(node)?.symptoms.some((each) => each.kind === kind) === true;
}

/** True if the home's pool takes no writes, also if Skein only reports that. */
export function isPoolFrozen(view: VolumeView, group: StandbyGroup, poolWaitMs: number): boolean {
  const wasFrozen = group.record?.isFrozen === true;
  if (!isConnected(view.nodes.get(group.homeId))) return wasFrozen;
  if (hasPoolFault(view, group)) return true;
  // A node reports only the first of its disks and pools that hangs.
  const hangs = presentSymptoms(view, group).some(
    ({ kind }) => kind === "diskHangs" || kind === "poolHangs",
  );
  return hangs && (wasFrozen || poolWaitMs >= HUNG_ORDER_MS);
}

function hasPoolFault(view: VolumeView, group: StandbyGroup): boolean {
  const { homeId, names, poolId } = group;
  const isOwn = (name: string): boolean =>
    names.includes(name) || (poolId !== "" && poolOn(view, homeId, name) === poolId);
  return presentSymptoms(view, group).some(
    ({ kind, subject }) => (kind === "poolHangs" || kind === "poolFails") && isOwn(subject),
  );
}

/** True if a switch would take the services away, and then be unable to finish. */
export function blocksSwitch(view: VolumeView, group: StandbyGroup): boolean {
  return (
    hasPoolFault(view, group) ||
    presentSymptoms(view, group).some(({ kind }) => BLOCKING_STOPS.includes(kind))
  );
}

function presentSymptoms(view: VolumeView, { homeId }: StandbyGroup): readonly Symptom[] {
  const finding = findingOf(view.nodes.get(homeId));
  return finding && finding.returnsAtMs === undefined ? finding.symptoms : [];
}
