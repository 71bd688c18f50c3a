import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import type { PoolFacts, Standby } from "../../../model/generated/types.ts";
import type { StandbyGroup } from "./groups.ts";
import { includes, latestIn } from "./lineage.ts";
import { roundOf, takenMsOf } from "./snapshots.ts";

/** What the two disks say. A side is undefined if it was not asked, as in release 0.4, or has not answered. */
export interface Sides {
  readonly home: Pick<PoolFacts, "history" | "names"> | undefined;
  readonly copy: Pick<PoolFacts, "snapshot" | "names"> | undefined;
}

/**
 * Returns the record as the disks show it, or undefined if the copy is of no use. The record may itself
 * be old: the store can go back in time, with or without the home's disk.
 */
export function comparedRecord(
  view: VolumeView,
  group: StandbyGroup,
  record: Standby,
  { home, copy }: Sides,
): Standby | undefined {
  const found = copy ? withSnapshot(group, record, copy) : record;
  const lead = roundOf(found.snapshot) - roundOf(record.snapshot);
  if (group.poolId !== "" && !home) return lead > 1 ? found : record;
  if (found.snapshot === "" || (home && includes(home.history, found.snapshot))) {
    if (lead < 0) return undefined;
    // A lead of one is a round whose result has not been recorded.
    const hasUncheckedStart = record.hasUncheckedStart && !copy;
    return { ...(lead > 1 ? found : record), conflict: "", hasUncheckedStart };
  }
  const isOfHome = (name: string): boolean =>
    group.names.includes(name) && poolOn(view, group.homeId, name) === group.poolId;
  if (!found.names.some(isOfHome)) return undefined;
  return { ...found, conflict: isOnlyOlder(found, { home, copy }) ? "older" : "diverged" };
}

function withSnapshot(
  group: StandbyGroup,
  record: Standby,
  { snapshot, names }: NonNullable<Sides["copy"]>,
): Standby {
  if (snapshot === record.snapshot) return record;
  // A volume that the record omits may have been replaced on the home, as by a restore.
  const known = record.snapshot === "" ? group.names : record.names;
  const copiedMs = takenMsOf(snapshot);
  return { ...record, snapshot, copiedMs, names: known.filter((name) => names.includes(name)) };
}

/** True if a failover gives up nothing, so that it needs no command. */
function isOnlyOlder(record: Standby, { home, copy }: Sides): boolean {
  if (!home || record.conflict === "diverged" || record.hasUncheckedStart) return false;
  const latest = latestIn(home.history);
  // A promotion omits the volumes that the store does not know.
  const isKnown = (name: string): boolean =>
    record.names.includes(name) || home.names.includes(name);
  return (
    latest !== "" &&
    takenMsOf(latest) <= takenMsOf(record.snapshot) &&
    (copy?.names ?? []).every(isKnown)
  );
}
