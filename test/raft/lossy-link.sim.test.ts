import test from "ava";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster } from "./support/raft-cluster.ts";

/** A round trip of 80 ms. Linux retransmits after that time plus 200 ms, and then after twice as long. */
const DISTANT = { minLatencyMs: 38, maxLatencyMs: 42, lossProbability: 0, retransmitMs: 280 };

async function distantCluster(seed: number): Promise<RaftCluster> {
  const cluster = new RaftCluster(new Simulation(seed));
  await cluster.form(3);
  cluster.network.links.options = DISTANT;
  await cluster.sim.advance(1000 + 37 * seed);
  return cluster;
}

test.serial("lossy link: 3 % loss at a round trip of 80 ms causes no election", async (t) => {
  await forSeeds(t, 3, async (seed) => {
    const cluster = await distantCluster(seed);
    const leader = cluster.leader().running;
    const { term } = leader.status();

    cluster.network.links.options = { ...DISTANT, lossProbability: 0.03 };
    await cluster.sim.advance(60_000);

    t.like(leader.status(), { term, leading: true });
  });
});

test.serial("lossy link: a leader stays while all responses are retransmitted twice", async (t) => {
  await forSeeds(t, 6, async (seed) => {
    const cluster = await distantCluster(seed);
    const leader = cluster.leader();
    const { term } = leader.running.status();

    for (const { name } of cluster.followers()) cluster.network.links.block(name, leader.name);
    await cluster.sim.advance(3 * DISTANT.retransmitMs);
    cluster.network.links.heal();
    await cluster.sim.advance(2000);

    t.like(leader.running.status(), { term, leading: true });
  });
});

test.serial("lossy link: a leader that receives nothing is replaced", async (t) => {
  await forSeeds(t, 6, async (seed) => {
    const cluster = await distantCluster(seed);
    const [leader, others] = [cluster.leader(), cluster.followers()];

    for (const { name } of others) cluster.network.links.block(name, leader.name);

    await cluster.sim.runUntil(() => !leader.running.leading, 1600, "the leader steps down");
    await cluster.sim.runUntil(() => cluster.hasLeader(), 5000, "a new leader");
    t.true(others.includes(cluster.leader()));
  });
});

test.serial(
  "lossy link: a successor does not wait for a cut-off leader, which confirms nothing",
  async (t) => {
    await forSeeds(t, 6, async (seed) => {
      const cluster = new RaftCluster(new Simulation(seed));
      await cluster.form(3);
      const [former, others] = [cluster.leader(), cluster.followers()];
      const confirmed: string[] = [];

      cluster.isolate(former);
      const hasSuccessor = (): boolean => others.some(({ running }) => running.leading);
      await cluster.sim.runUntil(hasSuccessor, 1000, "a successor");
      await cluster.sim.finish(cluster.propose(cluster.leader(), "new"));
      t.true(former.running.leading);
      const note = (name: string, call: Promise<unknown>): void =>
        void call.then(() => confirmed.push(name)).catch(() => undefined);
      note("read", former.running.readIndex(cluster.signal));
      note("write", cluster.propose(former, "old"));
      await cluster.sim.advance(2000);

      t.false(former.running.leading);
      t.deepEqual(confirmed, []);
    });
  },
);

test.serial("lossy link: a follower's read succeeds at a round trip of 200 ms", async (t) => {
  const cluster = await distantCluster(1);
  cluster.network.links.options = { ...DISTANT, minLatencyMs: 100, maxLatencyMs: 102 };
  let isConfirmed = false;

  void cluster
    .followers()[0]!
    .running.readIndex(cluster.signal)
    .then(() => (isConfirmed = true));
  await cluster.sim.advance(450);

  t.true(isConfirmed);
});
