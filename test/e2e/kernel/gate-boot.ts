// Runs in the guest.

import { Cluster } from "../skein/cluster.ts";
import { GateScene } from "../standby/gate-scene.ts";
import { runSteps } from "./scene.ts";

const cluster = await Cluster.up({ hosts: 2 }, { managers: 1, nodes: 2 });
const [scene, home] = [new GateScene(cluster, 1), cluster.daemon(2)];
await runSteps(cluster, {
  "a server with a standby": () => scene.deploy(home),
  "a failover from its frozen home": async () => console.log(await scene.failOverFromFrozen(home)),
});
// Taking the rig down would try to delete the mount points. It ends with the guest.
process.exit(0);
