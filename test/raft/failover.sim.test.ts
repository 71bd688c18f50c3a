import test from "ava";
import { CALM_DISK } from "../sim/disk.ts";
import { Simulation } from "../sim/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster } from "./support/raft-cluster.ts";

test.serial("failover: an earlier disk stall on one follower does not delay it", async (t) => {
  await forSeeds(t, 6, async (seed) => {
    const sim = new Simulation(seed);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const { disk } = cluster.followers()[0]!;
    disk.options = { ...CALM_DISK, syncMs: 3000 };
    await sim.finish(cluster.propose(cluster.leader(), "slow"));
    await cluster.converge();
    disk.options = CALM_DISK;

    cluster.kill(cluster.leader());

    await sim.runUntil(() => cluster.hasLeader(), 1000, "a new leader");
  });
});

test.serial("failover: a leader that removes itself hands over within 100 ms", async (t) => {
  await forSeeds(t, 9, async (seed) => {
    const sim = new Simulation(seed);
    const cluster = new RaftCluster(sim);
    await cluster.form(3 + (seed % 3));
    const leader = cluster.leader().running;
    const others = cluster.followers();

    await sim.finish(leader.removeMember(leader.raftId, cluster.signal));

    await sim.runUntil(() => others.some(({ running }) => running.leading), 100, "a successor");
  });
});
