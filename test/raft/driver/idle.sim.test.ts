import test from "ava";
import { CALM_DISK } from "../../simulator/disk.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { forSeeds } from "../../support/seeds.ts";
import { RaftCluster } from "../support/raft-cluster.ts";

async function idleCluster(
  size: number,
  seed = 1,
  onHeartbeat?: (atMs: number) => void,
): Promise<RaftCluster> {
  const cluster = new RaftCluster(new Simulation(seed));
  cluster.onMessage = ({ type }) => {
    if (type === "heartbeatRequest") onHeartbeat?.(cluster.sim.nowMs);
  };
  await cluster.form(size);
  await cluster.sim.advance(2000 + 7 * seed);
  return cluster;
}

/** Returns the timers per second of the leader and of each follower. */
async function wakeUpRates(cluster: RaftCluster): Promise<number[]> {
  const clocks = [cluster.leader(), ...cluster.followers()].map(({ process }) => process!.clock);
  for (const clock of clocks) clock.wakeUps = 0;
  await cluster.sim.advance(30_000);
  return clocks.map(({ wakeUps }) => wakeUps / 30);
}

test.serial("idle raft: a lone member wakes less than three times a second", async (t) => {
  const [rate = NaN] = await wakeUpRates(await idleCluster(1));
  t.true(rate < 3, String(rate));
});

test.serial("idle raft: only heartbeats need a timer, and they keep their rate", async (t) => {
  let heartbeats = 0;
  const cluster = await idleCluster(3, 1, () => heartbeats++);
  heartbeats = 0;

  const [leader = NaN, ...followers] = await wakeUpRates(cluster);

  t.true(leader < 13, String(leader));
  t.true(Math.max(...followers) < 4, String(followers));
  t.is(heartbeats, 2 * 10 * 30);
});

test.serial("idle raft: a lone member cancels a proposal within two ticks", async (t) => {
  const cluster = await idleCluster(1);
  const { disk, running } = cluster.leader();
  disk.options = { ...CALM_DISK, syncMs: 60_000 };
  const controller = new AbortController();
  let isCancelled = false;

  running.propose(Uint8Array.of(1), undefined, controller.signal).catch(() => (isCancelled = true));
  controller.abort();
  await cluster.sim.advance(100);

  t.true(isCancelled);
});

test.serial("idle raft: a follower campaigns 5 to 11 ticks after the last heartbeat", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    let lastHeartbeatMs = NaN;
    const cluster = await idleCluster(2, seed, (atMs) => (lastHeartbeatMs = atMs));
    const { sim } = cluster;
    const follower = cluster.followers()[0]!.running;

    cluster.leader().process!.pause();
    await sim.runUntil(() => follower.status().role !== "follower", 1000, "a campaign");

    const silenceMs = sim.nowMs - lastHeartbeatMs;
    t.true(silenceMs >= 250 && silenceMs <= 550, String(silenceMs));
  });
});
