import { poolOn } from "../../../manager/volumes/core/standby.ts";
import { STANDBYS, volumeView } from "../../../manager/volumes/volume-records.ts";
import { makeStandby } from "../../../model/generated/types.ts";
import { newId } from "../../../system/entropy.ts";
import type { CommandCall } from "./command-call.ts";

/**
 * A node deletes a pool with its last volume. Call this before an order that takes volumes out of their pools, and
 * its result afterwards. That leaves a record for each emptied pool, whose disposal is the deletion's event.
 */
export function watchPools(
  call: CommandCall,
  nodeId: string,
  names: readonly string[],
): (reason: string) => Promise<void> {
  const before = call.store.view(
    (tx) => new Set(names.map((name) => poolOn(volumeView(tx), nodeId, name))),
  );
  return async (releaseReason) => {
    const left = call.store.view((tx) =>
      Object.values(volumeView(tx).inventoryOf(nodeId)?.pools ?? {}),
    );
    for (const poolId of before) {
      if (poolId === "" || left.includes(poolId)) continue;
      const record = makeStandby({ id: newId(call.entropy), nodeId, poolId, names, releaseReason });
      await call.update((tx) => STANDBYS.put(tx, record.id, record));
    }
  };
}
