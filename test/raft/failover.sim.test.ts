import test from "ava";
import { CALM_DISK } from "../simulator/disk.ts";
import { Simulation } from "../simulator/simulation.ts";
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

    cluster.isolate(cluster.leader()); // No connection is reset, so the timeout must expire.
    cluster.kill(cluster.leader());

    await sim.runUntil(() => cluster.hasLeader(), 1000, "a new leader");
  });
});

test.serial("failover: a killed leader is replaced before the election timeout", async (t) => {
  await forSeeds(t, 9, async (seed) => {
    const sim = new Simulation(seed);
    const cluster = new RaftCluster(sim);
    await cluster.form(3 + (seed % 3));
    await sim.advance(1000);
    const { term } = cluster.leader().running.status();

    cluster.kill(cluster.leader());

    await sim.runUntil(() => cluster.hasLeader(), 140, "a new leader");
    t.is(cluster.leader().running.status().term, term + 1);
  });
});

test.serial(
  "failover: resetting the connections of a live leader causes no early election",
  async (t) => {
    await forSeeds(t, 6, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim);
      await cluster.form(3);
      await sim.advance(1000);
      const leader = cluster.leader();
      const { term } = leader.running.status();
      let preVotes = 0;
      for (const { running } of cluster.followers()) {
        running.observe(({ role }) => (preVotes += Number(role !== "follower")));
      }

      cluster.network.reset(leader.name);
      await sim.advance(140);

      t.is(preVotes, 0);
      t.like(leader.running.status(), { term, leading: true });
    });
  },
);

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
