import test from "ava";
import { NodeStatus_State } from "../../src/model/generated/types.ts";
import { reconnectLimitMs } from "../../src/model/node/reconnect.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { forSeeds } from "../support/seeds.ts";

/** Breaks the quorum and returns a function that restores it. */
type Fault = (cluster: SimCluster, managers: readonly SimMachine[]) => () => void;

const FAULTS: Readonly<Record<string, Fault>> = {
  "two managers killed": (_cluster, [first, second]) => restartLater([first!, second!]),
  "all managers killed": (_cluster, managers) => restartLater(managers),
  "managers cut off from each other": (cluster, managers) => {
    for (const one of managers) {
      const others = managers.filter((other) => other !== one).map(({ name }) => name);
      cluster.network.links.partition([one.name], others);
    }
    return () => cluster.network.links.heal();
  },
  "managers cut off from every node": (cluster, managers) => {
    for (const one of managers) {
      const others = cluster.machines.filter((other) => other !== one).map(({ name }) => name);
      cluster.network.links.partition([one.name], others);
    }
    return () => cluster.network.links.heal();
  },
  "two managers without network": (cluster, [first, second]) => {
    for (const { name } of [first!, second!]) cluster.network.links.setUp(name, false);
    return () => {
      for (const { name } of [first!, second!]) cluster.network.links.setUp(name, true);
    };
  },
  "two managers without network, one of which never returns": (cluster, [first, second]) => {
    for (const { name } of [first!, second!]) cluster.network.links.setUp(name, false);
    return () => cluster.network.links.setUp(first!.name, true);
  },
};

function restartLater(machines: readonly SimMachine[]): () => void {
  for (const machine of machines) machine.kill();
  return () => {
    for (const machine of machines) machine.start();
  };
}

/** Records when each node is marked down. */
function trackDownNodes(cluster: SimCluster): ReadonlyMap<string, number> {
  const downAtMs = new Map<string, number>();
  cluster.history.witness(({ changes }) => {
    for (const change of changes) {
      if (change.kind !== "node" || change.action === "remove") continue;
      if (change.object.status?.state !== NodeStatus_State.DOWN) continue;
      downAtMs.set(change.object.id, cluster.sim.nowMs);
    }
  });
  return downAtMs;
}

function containersOf(machine: SimMachine): readonly string[] {
  return machine.engine.running.map(({ id }) => id).toSorted();
}

/** Allowance for elections and writes, on top of the agents' reconnect time. */
const SLACK_MS = 2_000;

async function loseQuorum(seed: number): Promise<string> {
  const cluster = await SimCluster.boot(seed);
  const { sim } = cluster;
  await sim.finish(cluster.operator.create("db", 6));
  await cluster.converge(10_000);
  const downAtMs = trackDownNodes(cluster);
  const prng = sim.fork("outage");
  const managers = prng.shuffle(cluster.machines.filter(({ name }) => name.startsWith("m")));
  const faultName = prng.pick(Object.keys(FAULTS));
  const outageMs = 10_000 * 60 ** prng.unit();

  const heal = FAULTS[faultName]!(cluster, managers);
  await sim.advance(outageMs / 2);
  const dead = cluster.machine("w3");
  dead.losePower();
  await sim.advance(outageMs / 2);
  heal();
  await sim.runUntil(() => cluster.leader !== undefined, 30_000, "a leader");
  const electedAtMs = sim.nowMs;
  const healthy = cluster.machines.filter((each) => each !== dead && each.hasPower);
  const before = healthy.map(containersOf);
  await sim.advance(30_000);

  const scenario = `${faultName} for ${Math.round(outageMs / 1_000)} s`;
  for (const [index, machine] of healthy.entries()) {
    const isDown = downAtMs.has(cluster.nodeIdOf(machine));
    if (isDown) throw new Error(`${scenario}: ${machine.name} was marked down`);
    const now = containersOf(machine);
    if (!before[index]!.every((id) => now.includes(id))) {
      throw new Error(`${scenario}: ${machine.name} replaced a container`);
    }
  }
  const tookMs = (downAtMs.get(cluster.nodeIdOf(dead)) ?? Infinity) - electedAtMs;
  if (tookMs > reconnectLimitMs(Infinity) + SLACK_MS) {
    throw new Error(`${scenario}: the dead worker was marked down after ${tookMs} ms`);
  }
  return scenario;
}

test.serial(
  "outages: after a long quorum loss only dead nodes are marked down, within the reconnect limit",
  async (t) => {
    t.timeout(300_000);
    await forSeeds(t, 12, async (seed) => {
      t.log(await loseQuorum(seed));
    });
  },
);

test.serial(
  "outages: a new leader assigns no task to a node that died before its election",
  async (t) => {
    await forSeeds(t, 2, async (seed) => {
      const cluster = await SimCluster.boot(seed);
      const { sim } = cluster;
      const dead = cluster.machine("w3");
      const deadId = cluster.nodeIdOf(dead);
      const assigned = new Set<string>();
      cluster.history.witness(({ changes }) => {
        for (const change of changes)
          if (change.kind === "task" && change.object.nodeId === deadId)
            assigned.add(change.object.id);
      });
      const heal = restartLater(cluster.machines.filter(({ name }) => name.startsWith("m")));
      dead.losePower();
      await sim.advance(20_000);
      heal();
      await sim.runUntil(() => cluster.leader !== undefined, 30_000, "a leader");

      await sim.finish(cluster.operator.create("web", 6));

      await sim.runUntil(
        () => cluster.machines.flatMap(containersOf).length === 6,
        30_000,
        "six tasks",
      );
      t.is(assigned.size, 0);
    });
  },
);

test.serial(
  "outages: in a new cluster, a dead leader's node is down after three heartbeats",
  async (t) => {
    await forSeeds(t, 6, async (seed) => {
      const cluster = await SimCluster.boot(seed);
      await cluster.sim.advance(300); // The last manager's promotion must reach the followers.
      const downAtMs = trackDownNodes(cluster);
      const leader = cluster.leader!;
      const [nodeId, diedAtMs] = [cluster.nodeIdOf(leader), cluster.sim.nowMs];
      if (seed % 2 === 0) leader.kill();
      else leader.losePower();

      await cluster.sim.runUntil(() => downAtMs.has(nodeId), 20_000, "the node to be down");
      const tookMs = downAtMs.get(nodeId)! - diedAtMs;
      t.true(tookMs > 2_800 && tookMs < 3_500, `down after ${tookMs} ms`);
      t.is(downAtMs.size, 1);
    });
  },
);
