import test from "ava";
import type { Prng } from "../../src/base/prng.ts";
import { NodeRole, type RaftEpoch } from "../../src/model/generated/types.ts";
import { epochOf } from "../../src/raft/core/epoch.ts";
import type { UnaryHandler } from "../../src/system/rpc.ts";
import { Simulation } from "../simulator/simulation.ts";
import { forSeeds } from "../support/seeds.ts";
import { RaftCluster, type RaftHost } from "./support/raft-cluster.ts";
import { between, chance } from "../support/random.ts";

const outcomesOf = (hosts: readonly RaftHost[]): readonly unknown[] =>
  hosts.map(({ outcome }) => outcome);

/** Forces a new cluster on `host`, with all other hosts as former managers. */
async function force(cluster: RaftCluster, host: RaftHost): Promise<void> {
  const others = cluster.hosts.filter((other) => other !== host);
  cluster.kill(host);
  const formerManagers = others.map(({ address }) => address);
  await cluster.sim.finish(
    cluster.start(host, "force", { epochs: { formerManagers, address: host.address } }),
  );
  await cluster.sim.runUntil(() => host.running.status().leading, 2000, `${host.name} to lead`);
}

test.serial(
  "epochs: a leader with a majority stops when a later forced cluster appears",
  async (t) => {
    await forSeeds(t, 20, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim);
      await cluster.form(3);
      const survivor = cluster.followers()[0]!;
      const others = cluster.hosts.filter((host) => host !== survivor);
      cluster.isolate(survivor);
      await force(cluster, survivor);
      await sim.finish(cluster.propose(survivor, "kept"));
      await sim.advance(2000);
      const former = others.find(({ running }) => running.status().leading)!;
      await sim.finish(cluster.propose(former, "set aside"));

      cluster.network.links.heal();
      await sim.runUntil(() => others.every(({ outcome }) => outcome), 5000, "both to stop");

      t.deepEqual(outcomesOf(others), ["replaced", "replaced"]);
      t.is(survivor.outcome, undefined);
      t.true(survivor.running.status().leading);
      t.true(survivor.ledger.lines.some((line) => line.endsWith(":kept")));
      t.false(survivor.ledger.lines.some((line) => line.endsWith(":set aside")));
      for (const { running } of others) {
        t.is(running.newerCluster?.epoch, epochOf(survivor.running.status().term));
        t.is(running.newerCluster?.address, survivor.address);
      }
    });
  },
);

test.serial(
  "epochs: a forced cluster finds former managers by polling unreachable nodes",
  async (t) => {
    const sim = new Simulation(3);
    const cluster = new RaftCluster(sim);
    await cluster.form(3);
    const survivor = cluster.followers()[0]!;
    const older = others(cluster, survivor);
    cluster.isolate(survivor);
    await sim.runUntil(() => older.some(leads), 5000, "the others to have a leader");
    const leader = older.find(leads)!;
    await sim.finish(leader.running.removeMember(survivor.raftId, cluster.signal));
    cluster.kill(survivor);
    // More addresses than one poll covers. Only the last ones respond.
    const down = Array.from({ length: 20 }, (_, index) => `down${index}:2377`);
    const lostNodes = (): readonly string[] => [...down, ...older.map(({ address }) => address)];
    await sim.finish(
      cluster.start(survivor, "force", { epochs: { lostNodes, address: survivor.address } }),
    );
    await sim.advance(1000);
    cluster.network.links.heal();

    await sim.runUntil(() => older.every(({ outcome }) => outcome), 20_000, "both to stop");

    t.deepEqual(outcomesOf(older), ["replaced", "replaced"]);
    t.is(survivor.outcome, undefined);
  },
);

test.serial(
  "epochs: a manager that joined a forced cluster finds its former managers",
  async (t) => {
    await forSeeds(t, 10, async (seed) => {
      const sim = new Simulation(seed);
      const cluster = new RaftCluster(sim);
      await cluster.form(3);
      const survivor = cluster.followers()[0]!;
      const older = others(cluster, survivor);
      const forget = (host: RaftHost): void =>
        void cluster.hosts.splice(cluster.hosts.indexOf(host), 1);
      cluster.isolate(survivor);
      await force(cluster, survivor);
      for (const host of older) forget(host);
      cluster.network.links.partition(
        ["m4"],
        older.map(({ name }) => name),
      );
      const joined = await cluster.admit(4);
      await sim.runUntil(() => joined.running.formerManagers.length === 2, 10_000, "the addresses");
      // The manager that forced the cluster is lost before the others return.
      await cluster.converge();
      await sim.finish(survivor.running.removeMember(survivor.raftId, cluster.signal));
      cluster.kill(survivor);
      await sim.runUntil(() => leads(joined), 5000, "the new manager to lead");

      cluster.network.links.heal();

      await sim.runUntil(() => older.every(({ outcome }) => outcome), 20_000, "both to stop");
      t.deepEqual(outcomesOf(older), ["replaced", "replaced"]);
      t.is(joined.outcome, undefined);
    });
  },
);

/** Partitions all members, forces a cluster on one or two, then reconnects them pair by pair. */
async function reconnect(seed: number): Promise<void> {
  const sim = new Simulation(seed);
  const prng: Prng = sim.fork("epochs");
  const cluster = new RaftCluster(sim);
  await cluster.form(3 + 2 * prng.below(2));
  const { links } = cluster.network;
  const forcing = prng.shuffle([...cluster.hosts]).slice(0, between(prng, 1, 2));
  for (const host of forcing) cluster.isolate(host);
  await sim.advance(1000);
  // If the others remove the isolated member, neither side sends raft messages to the other.
  if (forcing.length === 1 && chance(prng, 0.5)) {
    const [isolated] = forcing as [RaftHost];
    await sim.runUntil(
      () => others(cluster, isolated).some(leads),
      5000,
      "the others to have a leader",
    );
    const leader = others(cluster, isolated).find(leads)!;
    await sim.finish(leader.running.removeMember(isolated.raftId, cluster.signal));
  }
  for (const host of forcing) await force(cluster, host);
  const pairs = cluster.hosts.flatMap((one, at) =>
    cluster.hosts.slice(at + 1).map((other) => [one.name, other.name] as const),
  );
  for (const [one, other] of pairs) links.partition([one], [other]);
  await sim.advance(prng.below(2000));
  for (const [one, other] of prng.shuffle([...pairs])) {
    links.reconnect(one, other);
    await sim.advance(prng.pick([0, 10, 300, 3000]));
  }
  const winner = forcing.reduce((best, host) => (termOf(host) > termOf(best) ? host : best));

  await sim.runUntil(
    () => others(cluster, winner).every(({ outcome }) => outcome !== undefined),
    15_000,
    "one cluster to remain",
  );
  await sim.finish(cluster.propose(winner, "after"));
  for (const { name, outcome } of others(cluster, winner)) {
    if (outcome !== "replaced") throw new Error(`${name} ended as ${JSON.stringify(outcome)}`);
  }
  if (winner.outcome !== undefined) throw new Error("The newest cluster stopped");
}

const leads = ({ node, outcome }: RaftHost): boolean =>
  outcome === undefined && node?.status().leading === true;
const termOf = ({ running }: RaftHost): number => running.status().term;
const others = (cluster: RaftCluster, except: RaftHost): readonly RaftHost[] =>
  cluster.hosts.filter((host) => host !== except);

test.serial("epochs: one cluster remains, in whatever order managers reconnect", async (t) => {
  await forSeeds(t, 60, reconnect);
});

test.serial("epochs: a worker or a node of another cluster cannot stop a manager", async (t) => {
  const sim = new Simulation(1);
  const cluster = new RaftCluster(sim, { epochs: { organization: "swarm", address: "m1:2377" } });
  await cluster.form(1);
  const manager = cluster.leader();
  const route = manager.running
    .routes()
    .find(({ method }) => method.path.endsWith("CompareEpochs"))!;
  const handler = route.handler as UnaryHandler<RaftEpoch, RaftEpoch>;
  const compareAs = async (role: NodeRole, organization: string): Promise<unknown> => {
    const caller = { nodeId: "other", role, organization };
    const context = { caller, remoteAddress: "", metadata: {}, signal: cluster.signal };
    return sim.finish(handler({ epoch: 9, address: "other:2377" }, context).catch(String));
  };

  t.deepEqual(await compareAs(NodeRole.WORKER, "swarm"), { epoch: 0, address: manager.address });
  t.regex(
    String(await compareAs(NodeRole.MANAGER, "another")),
    /needs a certificate of this cluster/,
  );
  t.true(manager.running.status().leading);

  t.deepEqual(await compareAs(NodeRole.MANAGER, "swarm"), { epoch: 0, address: manager.address });
  await sim.runUntil(() => manager.outcome !== undefined, 3000, "the manager to stop");
  t.is(manager.outcome, "replaced");
});

test.serial("epochs: a removal is still detected if peers do not support epochs", async (t) => {
  const sim = new Simulation(1);
  const cluster = new RaftCluster(sim);
  cluster.isOfFirstRelease = true;
  await cluster.form(3);
  const removedHost = cluster.followers()[0]!;
  cluster.isolate(removedHost);
  await sim.finish(cluster.leader().running.removeMember(removedHost.raftId, cluster.signal));
  await sim.advance(10_000); // Wait until its peers stop sending to it.
  cluster.network.links.heal();

  await sim.runUntil(() => removedHost.outcome !== undefined, 10_000, "the removed member to stop");

  t.is(removedHost.outcome, "removed");
  t.is(epochOf(cluster.leader().running.status().term), 0);
});

test.serial(
  "epochs: a new member adopts the forced cluster's epoch and keeps it across a restart",
  async (t) => {
    const sim = new Simulation(2);
    const cluster = new RaftCluster(sim);
    await cluster.form(2);
    const survivor = cluster.host(1);
    cluster.kill(cluster.host(2));
    cluster.hosts.pop();
    await force(cluster, survivor);
    const joined = await cluster.admit(3);
    await cluster.converge();

    await cluster.restart(joined);
    await sim.finish(cluster.propose(cluster.leader(), "after"));
    await cluster.converge();

    const epochs = cluster.hosts.map(({ running }) => epochOf(running.status().term));
    t.true(epochs[0]! > 0);
    t.is(epochs[0], epochs[1]);
  },
);
