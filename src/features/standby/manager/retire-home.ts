import { precondition } from "../../../manager/validation/refuse.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { formerHome, vacated } from "../../../manager/volumes/core/standby-state.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isStandbyMode } from "../../../model/task/pool-mode.ts";
import { newId } from "../../../system/entropy.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { includes, latestIn } from "../core/lineage.ts";
import { takenMsOf } from "../core/snapshots.ts";
import { spareHomeOf } from "../core/spare-home.ts";
import { describePool } from "./compare.ts";
import { endWaivers } from "./end-waivers.ts";
import { linkRecord, sameGroup } from "./records.ts";
import { homeNodeOf, ignoreOperational, type TurnCall } from "./standby-call.ts";
import { demote, repeatSnapshot } from "./switch-over.ts";

/**
 * Makes the superseded copy of a home that has handed over the standby. If there is one, `disposalOf` decides on the
 * copy instead. Its node refuses if the files differ from its last snapshot. The caller must have the volumes' locks.
 */
export async function retireHome(call: TurnCall, planned: StandbyGroup): Promise<void> {
  const { store, entropy } = call;
  const spare = store.view((tx) => spareHomeOf(volumeView(tx), planned));
  if (!spare) return;
  const { node, poolId, names } = spare;
  const snapshot = latestIn((await describePool(call, node, poolId))?.history ?? []);
  const home = await describePool(call, homeNodeOf(call, planned), planned.poolId);
  if (snapshot === "" || !includes(home?.history ?? [], snapshot))
    precondition(`the superseded copy on ${displayName(node)} may have writes that the home lacks`);
  const group = store.view((tx) => sameGroup(tx, planned));
  const copy = { nodeId: node.id, poolId, snapshot, copiedMs: takenMsOf(snapshot), names };
  const record = formerHome(vacated({ id: newId(entropy), mode: group.mode ?? "" }), copy);
  const isNeeded = isStandbyMode(group.mode) && group.record?.nodeId === "";
  call.pending.add(record.id);
  try {
    await call.update((tx) => STANDBYS.put(tx, record.id, record));
    await demote(call, node, record, names);
    if (!isNeeded) return;
    // A waiver that remains still blocks the automatic failover.
    await endWaivers(call, group, names).catch(ignoreOperational);
    await call.update((tx) => linkRecord(tx, sameGroup(tx, group), record));
  } finally {
    call.pending.delete(record.id);
  }
  await repeatSnapshot(call, record);
}
