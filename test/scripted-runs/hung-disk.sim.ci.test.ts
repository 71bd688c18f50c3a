import test from "ava";
import { SimCluster } from "../simulator/cluster.ts";
import { forSeeds } from "../support/seeds.ts";

test.serial("hung disk: a crashed task is replaced while the leader's disks hang", async (t) => {
  await forSeeds(t, 3, async (seed) => {
    const cluster = await SimCluster.boot(seed);
    await cluster.sim.finish(cluster.operator.create("web", 6));
    await cluster.converge(10_000);
    const leader = cluster.leader!;
    const { engine } = cluster.machines.find((each) => each !== leader)!;

    for (const disk of leader.disks) disk.hang(60_000);
    engine.endContainer(engine.running[0]!.task.id, 1);
    await cluster.sim.advance(20_000);

    t.is(cluster.machines.flatMap((each) => each.engine.running).length, 6);
    await cluster.converge(90_000);
  });
});
