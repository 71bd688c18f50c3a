import { isShutDown } from "../../model/node/condition.ts";
import type { Store } from "../store/store.ts";
import { autoHomeIds } from "./core/awaited-homes.ts";
import { AWAITED_HOMES, volumeView } from "./volume-records.ts";

/**
 * Makes the standbys wait for a node whose daemon stops: its tasks write until their leases end, and
 * nothing copies that. A host that shuts down has stopped them, and sent their last writes.
 */
export async function recordStop(store: Store, nodeId: string, wallMs: number): Promise<void> {
  const isNeeded = store.view(
    (tx) => autoHomeIds(volumeView(tx)).has(nodeId) && !isShutDown(tx.nodes.get(nodeId)),
  );
  if (!isNeeded) return;
  await store.update((tx) =>
    AWAITED_HOMES.put(tx, nodeId, { cause: "stop", sinceMs: Math.floor(wallMs) }),
  );
}
