import test from "ava";
import { LogStore } from "../../../src/raft/disk/log-store.ts";
import { encodeMembershipChange } from "../../../src/raft/wire/membership-codec.ts";
import { CALM_DISK } from "../../simulator/disk.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { forSeeds } from "../../support/seeds.ts";
import { RaftCluster, type RaftHost } from "../support/raft-cluster.ts";

for (const role of ["leader", "follower"]) {
  test.serial(`removal of the ${role} of two: the other leads after a power loss`, async (t) => {
    await forSeeds(t, 18, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim, { managers: () => ["m1:2377", "m2:2377"] });
      await cluster.form(2);
      const [leader, follower] = [cluster.leader(), cluster.followers()[0]!];
      const [target, survivor] = role === "leader" ? [leader, follower] : [follower, leader];
      survivor.disk.options = { ...CALM_DISK, syncMs: 100 };
      leader.running.removeMember(target.raftId, cluster.signal).catch(() => undefined);
      await sim.runUntil(() => survivor.disk.isWriting, 1000, "the write of the removal");
      // This can leave a removed leader with the longer log.
      if (seed % 3 > 0) cluster.propose(leader, "late").catch(() => undefined);
      await sim.runUntil(() => target.running.status().removed, 1000, "the removal");

      cluster.kill(survivor);
      survivor.disk.losePower();
      await sim.advance(8000); // The removed member queries all managers, including itself.
      if (seed % 2 === 0) {
        target.controller.abort();
        await sim.runUntil(() => target.outcome === "stopped", 1000, "a stop that keeps the log");
        await cluster.restart(target);
      }
      await cluster.restart(survivor);

      await sim.runUntil(() => survivor.running.leading, 10_000, "the survivor to lead");
      await sim.runUntil(() => target.outcome === "removed", 10_000, "the removed member to stop");
      await sim.finish(cluster.propose(survivor, "alone"));
    });
  });
}

for (const event of ["removeMember resolves", "the removed member stops"]) {
  test.serial(`removal: it survives a power loss as soon as ${event}`, async (t) => {
    await forSeeds(t, 6, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim);
      await cluster.form(2);
      const [leader, target] = [cluster.leader(), cluster.followers()[0]!];
      leader.disk.options = { ...CALM_DISK, syncMs: 4000 };
      const removal = leader.running.removeMember(target.raftId, cluster.signal);
      if (event === "removeMember resolves") await sim.finish(removal);
      else await sim.runUntil(() => target.outcome === "removed", 20_000, event);

      for (const host of cluster.hosts) cluster.kill(host);
      leader.disk.losePower();
      leader.disk.options = CALM_DISK;
      await cluster.restart(leader);

      await sim.runUntil(() => leader.running.leading, 2000, "the survivor to lead");
    });
  });
}

/** Forces a new cluster like Docker and the first release, which stay in the same epoch. */
async function forceWithoutEpoch(cluster: RaftCluster, host: RaftHost): Promise<void> {
  const lastIndex = host.running.status().commitIndex;
  cluster.kill(host);
  const storage = host.disk.open(cluster.sim.process(host.name));
  const store = await LogStore.open(storage);
  const term = store.hardState.term + 1;
  const entries = cluster.hosts
    .filter((other) => other !== host)
    .map(({ raftId }, at) => ({
      term,
      index: lastIndex + 1 + at,
      ...encodeMembershipChange({ kind: "remove", raftId }, []),
    }));
  await store.append(entries, { term, vote: host.raftId, commitIndex: lastIndex + entries.length });
  await storage.close();
  await cluster.start(host, "restart");
}

for (const upgraded of [false, true]) {
  const manager = upgraded ? "a manager forced before its upgrade" : "a manager without epochs";
  test.serial(`removal: a report from ${manager} does not stop the majority`, async (t) => {
    const sim = new Simulation(1);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const healthy = [cluster.host(1), cluster.host(2)];
    cluster.isOfFirstRelease = !upgraded;

    await sim.finish(forceWithoutEpoch(cluster, cluster.host(3)));
    await sim.advance(5000);
    if (!upgraded) for (const host of healthy) await cluster.restart(host);
    await sim.advance(5000);

    t.false(healthy.some(({ running }) => running.status().removed));
    t.true(healthy.some(({ running }) => running.leading));
  });
}

test.serial("removal: a report from an older log does not stop a leaderless member", async (t) => {
  const sim = new Simulation(1);
  const cluster = new RaftCluster(sim);
  await cluster.form(3);
  const [first, second, forced] = [cluster.host(1), cluster.host(2), cluster.host(3)];
  cluster.isolate(forced);
  await sim.finish(forceWithoutEpoch(cluster, forced));
  for (let election = 0; election < 4; election++) {
    for (const host of [first, second]) await cluster.restart(host);
    await sim.runUntil(() => first.running.leading || second.running.leading, 5000, "a leader");
  }
  cluster.kill(second);
  await cluster.restart(first);

  cluster.network.links.heal();
  await sim.advance(10_000);

  t.false(first.running.status().removed);
  t.true(sim.logBook.lines.some(({ message }) => message.startsWith("ignoring an unconfirmed")));
});

for (const hasProof of [true, false]) {
  const rule = hasProof
    ? "one report with proof suffices"
    : "reports without proof need a majority";
  test.serial(`removal while offline: ${rule}`, async (t) => {
    const sim = new Simulation(1);
    const cluster = new RaftCluster(sim);
    cluster.isOfFirstRelease = !hasProof;
    await cluster.form(3);
    const target = cluster.host(3);
    await sim.advance(100); // Its admission becomes durable.
    cluster.kill(target);
    await sim.finish(cluster.leader().running.removeMember(target.raftId, cluster.signal));
    cluster.network.links.partition(["m1"], ["m3"]);

    await cluster.restart(target);
    await sim.advance(10_000);

    t.is(target.outcome, hasProof ? "removed" : undefined);
    cluster.network.links.heal();
    await sim.runUntil(() => target.outcome === "removed", 20_000, "the member to stop");
  });
}
