// Load: busy
import { measure, unreachedListeners, violationsOf } from "./measure.ts";
import { deployScene, RIG } from "./scene.ts";
import { EXCEPTIONS } from "./table.ts";
import { rigTests } from "../rig/guard.ts";
import { Cluster } from "../skein/cluster.ts";

const rigTest = await rigTests();

rigTest("reachability: every cell is open or closed as the table specifies", async (t) => {
  await using cluster = await Cluster.up(RIG, { managers: 1, nodes: 2 });
  const socketOf = ({ name }: { name: string }): string =>
    cluster.daemon(Number(name.slice(1))).socket;
  const scene = await deployScene(cluster.rig, socketOf);

  const results = await measure(scene, EXCEPTIONS, { withinMs: 60_000, timeoutMs: 2_000 });

  t.log(`${results.length} probes`);
  t.deepEqual(violationsOf(results), []);
  t.deepEqual(unreachedListeners(results), []);
});
