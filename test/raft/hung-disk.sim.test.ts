import test from "ava";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster } from "./support/raft-cluster.ts";

/** Hangs the disks of the leader and of some followers in a write. */
async function hang(
  seed: number,
  size: number,
  followers: number,
  ms: number,
): Promise<RaftCluster> {
  const cluster = new RaftCluster(new Simulation(seed));
  await cluster.form(size);
  await cluster.converge();
  for (const { disk } of [cluster.leader(), ...cluster.followers().slice(0, followers)])
    disk.hang(ms);
  cluster.propose(cluster.leader(), "first").catch(() => undefined);
  return cluster;
}

test.serial("hung disk: the leader hands over, and catches up once its disk works", async (t) => {
  await forSeeds(t, 5, async (seed) => {
    const cluster = await hang(seed, 3, 0, 20_000);
    const former = cluster.leader();

    await cluster.sim.advance(6000);
    t.not(cluster.leader().name, former.name);
    await cluster.sim.finish(cluster.propose(cluster.leader(), "second"));

    await cluster.converge(30_000);
    t.regex(former.ledger.lines.join(), /first.*second/);
  });
});

for (const [condition, size, followers, ms] of [
  ["its disk is only slow", 3, 0, 3000],
  ["the other disks hang too", 3, 2, 10_000],
  ["the others have no quorum without it", 2, 0, 10_000],
] as const) {
  test.serial(`hung disk: the leader stays if ${condition}`, async (t) => {
    await forSeeds(t, 3, async (seed) => {
      const cluster = await hang(seed, size, followers, ms);
      const { term } = cluster.leader().running.status();

      await cluster.sim.advance(ms + 2000);

      t.is(cluster.leader().running.status().term, term);
    });
  });
}
