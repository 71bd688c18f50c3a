import test from "ava";
import { SimCluster } from "../simulator/cluster.ts";

test.serial("Manager: control() returns the same channel until the leader changes", async (t) => {
  const cluster = await SimCluster.boot(1);

  // Log streams resubscribe whenever the channel's identity changes.
  for (const manager of cluster.managers) t.is(manager.control(), manager.control());
});
