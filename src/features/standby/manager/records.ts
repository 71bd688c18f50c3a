import { OperationalError } from "../../../base/errors.ts";
import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import {
  observed,
  released,
  stateOf,
  vacated,
  type Observations,
} from "../../../manager/volumes/core/standby-state.ts";
import { recordHome } from "../../../manager/volumes/locks.ts";
import { STANDBYS, VOLUME_HOMES, volumeView } from "../../../manager/volumes/volume-records.ts";
import { type Standby, type TaskLease } from "../../../model/generated/types.ts";
import { orderRow } from "../../../model/task/order-table.ts";
import { newId } from "../../../system/entropy.ts";
import { groupWith, type StandbyGroup } from "../core/groups.ts";
import { currentRecord } from "../core/record.ts";
import { needsRecord } from "../core/relocation.ts";
import type { HomeContact } from "../core/write-times.ts";
import { leasesOf } from "../../../manager/replicated-store/records/lease-records.ts";
import type { StandbyCall } from "./standby-call.ts";
import { withMount } from "../../../manager/volumes/core/confirmations.ts";

type Deps = Pick<StandbyCall, "clock" | "entropy" | "relay" | "progress" | "fills">;

function contactOf(
  tx: ReadTx,
  { clock, relay, progress, fills }: Deps,
  group: StandbyGroup,
): HomeContact {
  const isConnected = relay.calls.isListening(group.homeId);
  const poolWaitMs = relay.waitedMs(group.homeId, ({ action, pool }) => {
    const { time, queue } = orderRow(action);
    return pool?.id === group.poolId && (time === "short" || queue === "pool");
  });
  const [step = fills.get(group.poolId)?.progress] = group.names.flatMap(
    (name) => progress.get(name) ?? [],
  );
  return {
    progress: step && { ...step },
    wallMs: clock.wallMs(),
    isConnected,
    poolWaitMs,
    leases: homeLeases(tx, group),
  };
}

export function homeLeases(tx: ReadTx, { homeId, services }: StandbyGroup): readonly TaskLease[] {
  return services
    .flatMap(({ spec }) => leasesOf(tx, spec.annotations.name))
    .filter(({ nodeId }) => nodeId === homeId);
}

/** Returns the group as it is now. Throws if its home or standby has changed since `planned` was read. */
export function sameGroup(tx: ReadTx, planned: StandbyGroup): StandbyGroup {
  const group = groupWith(volumeView(tx), planned.names[0] ?? "");
  if (group?.homeId === planned.homeId && group.record?.id === planned.record?.id) return group;
  throw new OperationalError(
    "aborted",
    `the standby of ${planned.names.join(", ")} has changed: try again`,
  );
}

/** Like `sameGroup`, after a successor has replaced the standby. */
export function withNewStandby(tx: ReadTx, planned: StandbyGroup): StandbyGroup {
  const record = groupWith(volumeView(tx), planned.names[0] ?? "")?.record;
  return sameGroup(tx, { ...planned, record });
}

export function isRecordCurrent(tx: ReadTx, deps: Deps, group: StandbyGroup): boolean {
  const { record, names } = group;
  if (!record)
    return (
      !needsRecord(volumeView(tx), group) &&
      !names.some((name) => VOLUME_HOMES.get(tx, name)?.standbyId)
    );
  return (
    names.every((name) => VOLUME_HOMES.get(tx, name)?.standbyId === record.id) &&
    deepEqual(record, currentRecord(volumeView(tx), group, record, contactOf(tx, deps, group)))
  );
}

/** Gives the group a record if it has none, and brings that up to date. */
export function refreshRecord(tx: WriteTx, deps: Deps, name: string): void {
  const group = groupWith(volumeView(tx), name);
  if (!group) return;
  // Volumes that leave a shared pool still name its record.
  if (!group.record && !needsRecord(volumeView(tx), group)) return linkRecord(tx, group, undefined);
  const record = group.record ?? vacated({ id: newId(deps.entropy), mode: "history" });
  linkRecord(tx, group, currentRecord(volumeView(tx), group, record, contactOf(tx, deps, group)));
}

/** Makes `record` the group's standby. Without one, the group has none. `disposalOf` then decides on the former copy. */
export function linkRecord(tx: WriteTx, group: StandbyGroup, record: Standby | undefined): void {
  if (record) STANDBYS.put(tx, record.id, record);
  const node = tx.nodes.get(group.homeId);
  const standbyId = record?.id ?? "";
  for (const name of group.names) {
    if (node) recordHome(tx, name, node, group.uses);
    const home = VOLUME_HOMES.get(tx, name);
    if (home && home.standbyId !== standbyId) VOLUME_HOMES.put(tx, name, { ...home, standbyId });
  }
}

/** Applies a transition to the stored record, unless that has ended or lost its pool since `planned` was read. */
export function changeRecord(
  tx: WriteTx,
  planned: Standby | undefined,
  transition: (record: Standby) => Standby,
): void {
  const record = planned && STANDBYS.get(tx, planned.id);
  if (!record || record.poolId !== planned.poolId) return;
  const next = transition(record);
  if (!deepEqual(record, next)) STANDBYS.put(tx, record.id, next);
}

export function observe(
  tx: WriteTx,
  planned: Standby | undefined,
  observations: Partial<Observations>,
): void {
  changeRecord(tx, planned, (record) => observed(record, observations));
}

/** Begins a new generation if the home's pool has been mounted again. */
export function recordMount(
  tx: WriteTx,
  { clock }: Pick<Deps, "clock">,
  { names, strays, homeId }: StandbyGroup,
  mountId: string,
): void {
  for (const home of names.flatMap((name) => VOLUME_HOMES.get(tx, name) ?? [])) {
    if (home.nodeId !== homeId || strays.includes(home.name)) continue;
    const next = withMount(home, mountId, clock.wallMs());
    if (next !== home) VOLUME_HOMES.put(tx, home.name, next);
  }
}

/** Leaves the record without a copy. That moves to a record which no home names, and is then deleted. */
export function releaseCopy(
  tx: WriteTx,
  { entropy }: Pick<Deps, "entropy">,
  id: string,
  releaseReason: string,
): void {
  const record = STANDBYS.get(tx, id);
  if (!record || stateOf(record) === "vacant") return;
  const abandoned = released({ ...record, id: newId(entropy) }, releaseReason);
  STANDBYS.put(tx, abandoned.id, abandoned);
  STANDBYS.put(tx, id, vacated(record));
}

/** Returns the records that no home names. */
export function abandonedRecords(tx: ReadTx): readonly Standby[] {
  const used = new Set(
    volumeView(tx)
      .homes.all()
      .map(({ standbyId }) => standbyId),
  );
  return STANDBYS.keys(tx).flatMap((id) => (used.has(id) ? [] : (STANDBYS.get(tx, id) ?? [])));
}
