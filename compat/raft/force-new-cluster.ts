import { forceNewCluster as forceWithEpoch } from "../../src/raft/disk/force-new-cluster.ts";
import type { LogStore } from "../../src/raft/disk/log-store.ts";
import type { Member } from "../../src/raft/state-machine.ts";
import { realEntropy } from "../../src/system/real/entropy.ts";

/** Picks a random epoch above the one in `store`. */
export function forceNewCluster(store: LogStore, self: Member): Promise<void> {
  return forceWithEpoch(store, self, 0, realEntropy.prng());
}
