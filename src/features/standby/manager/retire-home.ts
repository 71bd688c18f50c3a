import { precondition } from "../../../manager/validation/refuse.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { formerHome } from "../../../manager/volumes/core/standby-state.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { newId } from "../../../system/entropy.ts";
import type { StandbyGroup } from "../core/groups.ts";
import { includes, latestIn } from "../core/history.ts";
import { spareHomeOf } from "../core/spare-home.ts";
import { describePool } from "./compare.ts";
import { homeNodeOf, type StandbyCall } from "./standby-call.ts";
import { demote } from "./switch-over.ts";

/**
 * Turns the superseded copy of a home that has handed over into a former standby, on which `disposalOf` decides.
 * Its node refuses if the files differ from the last snapshot. The caller must have the volumes' locks.
 */
export async function retireHome(call: StandbyCall, group: StandbyGroup): Promise<void> {
  const spare = call.store.view((tx) => spareHomeOf(volumeView(tx), group));
  if (!spare) return;
  const { node, poolId, names } = spare;
  const snapshot = latestIn((await describePool(call, node, poolId))?.history ?? []);
  const home = await describePool(call, homeNodeOf(call, group), group.poolId);
  if (snapshot === "" || !includes(home?.history ?? [], snapshot))
    precondition(`the superseded copy on ${displayName(node)} may have writes that the home lacks`);
  const record = formerHome({ id: newId(call.entropy), nodeId: node.id, poolId, snapshot, names });
  call.pending.add(record.id);
  try {
    await call.update((tx) => STANDBYS.put(tx, record.id, record));
    await demote(call, node, record, names);
  } finally {
    call.pending.delete(record.id);
  }
}
