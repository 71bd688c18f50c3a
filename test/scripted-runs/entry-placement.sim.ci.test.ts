import test from "ava";
import { NodeSpec_Availability } from "../../src/model/generated/types.ts";
import { ROUND_MS, startSite } from "./one-writer/scene.ts";

test.serial(
  "entry job: stays on a manager although it fails, and uses a worker only after a drain",
  async (t) => {
    const { sim, cluster } = await startSite({ workers: 2, hasBackups: false });
    const hosts: string[] = [];
    for (const { name, engine } of cluster.members)
      engine.onStart = ({ id }) => {
        hosts.push(name);
        sim.schedule(500, () => engine.endContainer(id, 1));
      };

    await sim.advance(2 * ROUND_MS);

    t.true(hosts.length > 5);
    t.deepEqual([...new Set(hosts)], ["m1"]);
    await sim.finish(
      cluster.operator.setAvailability(
        cluster.nodeIdOf(cluster.leader!),
        NodeSpec_Availability.DRAIN,
      ),
    );
    await sim.advance(10_000);
    t.regex(hosts.at(-1)!, /^w/);
  },
);
