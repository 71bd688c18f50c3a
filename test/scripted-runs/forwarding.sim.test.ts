import test from "ava";
import { must } from "../../src/base/assert.ts";
import { NodeStatus_State } from "../../src/model/generated/types.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { forSeeds } from "../support/seeds.ts";

interface Forwarding {
  readonly cluster: SimCluster;
  readonly leader: SimMachine;
  readonly follower: SimMachine;
  readonly worker: SimMachine;
  readonly wasWorkerDown: () => boolean;
}

/** Boots a cluster whose worker can reach only one follower, which forwards its calls. */
async function bootForwarding(seed: number): Promise<Forwarding> {
  const cluster = await SimCluster.boot(seed, { workers: 1 });
  const { sim, network } = cluster;
  const leader = must(cluster.leader, "no leader");
  const worker = cluster.machine("w1");
  const [follower, other] = cluster.machines.filter(
    (machine) => machine !== leader && machine !== worker,
  ) as [SimMachine, SimMachine];
  network.links.partition([worker.name], [leader.name, other.name]);
  await sim.advance(10_000 + sim.fork("heartbeat phase").below(1_000));
  await cluster.converge(10_000);
  let wasDown = false;
  cluster.history.witness(({ changes }) => {
    wasDown ||= changes.some(
      ({ kind, object }) =>
        kind === "node" &&
        object.id === cluster.nodeIdOf(worker) &&
        object.status?.state === NodeStatus_State.DOWN,
    );
  });
  return { cluster, leader, follower, worker, wasWorkerDown: () => wasDown };
}

/** Longer than the heartbeat timeout, like the failover of a Docker Engine. */
const FAILOVER_MS = 3_500;

/** Lets the worker reach all managers after a delay. */
async function failOverSlowly({ cluster, worker }: Forwarding, delayMs: number): Promise<void> {
  await cluster.sim.advance(delayMs);
  for (const { name } of cluster.machines) cluster.network.links.reconnect(worker.name, name);
  await cluster.sim.advance(15_000);
}

test.serial(
  "forwarding: a worker may fail over from a lost manager after a stall raised the election timeout",
  async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const scene = await bootForwarding(seed);
      const { cluster, follower } = scene;
      // All managers stall together, as on an overloaded host, so the leader stays the same.
      const managers = cluster.machines.filter((machine) => cluster.managerOf(machine));
      for (const machine of managers) machine.pause();
      await cluster.sim.advance(700);
      for (const machine of managers) machine.resume();
      await cluster.sim.advance(3_000);

      cluster.network.links.setUp(follower.name, false);
      await failOverSlowly(scene, FAILOVER_MS);

      t.false(scene.wasWorkerDown(), `seed ${seed}`);
    });
  },
);

test.serial(
  "forwarding: a worker may fail over from a manager that returns just before the timeout",
  async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const scene = await bootForwarding(seed);
      const { cluster, leader, follower, worker } = scene;
      const { links } = cluster.network;
      const outageMs = 1_800;

      links.partition([follower.name], [leader.name, worker.name]);
      await cluster.sim.advance(outageMs);
      links.reconnect(follower.name, leader.name);
      await failOverSlowly(scene, FAILOVER_MS - outageMs);

      t.false(scene.wasWorkerDown(), `seed ${seed}`);
    });
  },
);

test.serial(
  "forwarding: a dead worker behind a healthy manager is down after three heartbeats",
  async (t) => {
    await forSeeds(t, 5, async (seed) => {
      const { cluster, worker, wasWorkerDown } = await bootForwarding(seed);

      worker.losePower();
      await cluster.sim.advance(3_200);

      t.true(wasWorkerDown(), `seed ${seed}`);
    });
  },
);
