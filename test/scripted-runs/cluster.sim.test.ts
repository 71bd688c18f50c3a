import test from "ava";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { forSeeds } from "../support/seeds.ts";

async function bootWithService(seed: number, replicas = 6): Promise<SimCluster> {
  const cluster = await SimCluster.boot(seed);
  await cluster.sim.finish(cluster.operator.create("web", replicas));
  await cluster.converge(10_000);
  return cluster;
}

function leaderOf(cluster: SimCluster): SimMachine {
  const { leader } = cluster;
  if (leader === undefined) throw new Error("No leader");
  return leader;
}

async function newLeader(cluster: SimCluster, old: SimMachine): Promise<SimMachine> {
  const hasNewLeader = (): boolean => cluster.leader !== undefined && cluster.leader !== old;
  await cluster.sim.runUntil(hasNewLeader, 5_000, "another leader");
  return leaderOf(cluster);
}

/** Lists all running containers as `machine: id`. */
function containers(cluster: SimCluster): readonly string[] {
  return cluster.machines
    .flatMap(({ name, engine }) => engine.running.map(({ id }) => `${name}: ${id}`))
    .sort();
}

function countOn(machine: SimMachine): number {
  return machine.engine.running.length;
}

const SEEDS = 3;

test.serial(
  "cluster: containers follow the creation, scaling and removal of a service",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await bootWithService(seed);
      t.is(containers(cluster).length, 6);
      // Spread over all six machines.
      t.true(cluster.machines.every((machine) => countOn(machine) === 1));

      await cluster.sim.finish(cluster.operator.scale("web", 10));
      await cluster.converge(10_000);
      t.is(containers(cluster).length, 10);

      await cluster.sim.finish(cluster.operator.remove("web"));
      await cluster.converge(10_000);
      t.is(containers(cluster).length, 0);
    });
  },
);

test.serial("cluster: a write succeeds within 1.5 s after the leader is killed", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const cluster = await bootWithService(seed);
    const before = containers(cluster);
    const leader = leaderOf(cluster);
    const killedAtMs = cluster.sim.nowMs;

    leader.kill();
    await newLeader(cluster, leader);
    await cluster.sim.finish(cluster.operator.create("next", 1), 2_000);
    const tookMs = cluster.sim.nowMs - killedAtMs;

    t.true(tookMs < 1_500, `${tookMs} ms`);
    leader.start();
    await cluster.converge(30_000);
    // The outage was short, so no container was replaced.
    t.deepEqual(
      before.filter((one) => !containers(cluster).includes(one)),
      [],
    );
  });
});

test.serial("cluster: replicas are rescheduled when their machine loses power", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const cluster = await bootWithService(seed);
    const lost = cluster.machine("w2");
    const lostAtMs = cluster.sim.nowMs;

    lost.losePower();
    const isRescheduled = (): boolean => containers(cluster).length === 6;
    await cluster.sim.runUntil(isRescheduled, 20_000, "six containers elsewhere");

    t.is(countOn(lost), 0);
    t.true(cluster.sim.nowMs - lostAtMs < 10_000, `${cluster.sim.nowMs - lostAtMs} ms`);
    lost.start();
    await cluster.converge(30_000);
  });
});

test.serial(
  "cluster: the majority side of a partition keeps working, and the cluster converges after healing",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await bootWithService(seed);
      const old = leaderOf(cluster);
      const others = cluster.machines.filter((machine) => machine !== old);

      cluster.network.links.partition(
        [old.name],
        others.map(({ name }) => name),
      );
      await newLeader(cluster, old);
      await cluster.sim.finish(cluster.operator.scale("web", 9), 10_000);
      const hasNineReplicas = (): boolean =>
        others.reduce((sum, each) => sum + countOn(each), 0) === 9;
      await cluster.sim.runUntil(hasNineReplicas, 20_000, "nine containers with the majority");
      // The isolated node receives no new assignments, so it keeps its container.
      t.is(countOn(old), 1);

      cluster.heal();
      await cluster.converge(30_000);
      t.is(containers(cluster).length, 9);
    });
  },
);

test.serial("cluster: a paused machine stops its rescheduled tasks when it resumes", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const cluster = await bootWithService(seed);
    const frozen = cluster.machine("w1");
    const [stale] = frozen.engine.running;

    frozen.pause();
    const replaced = (): boolean => containers(cluster).length === 7;
    await cluster.sim.runUntil(replaced, 20_000, "a replacement for the paused machine's task");
    frozen.resume();
    await cluster.converge(30_000);

    t.is(containers(cluster).length, 6);
    t.false(frozen.engine.running.some(({ id }) => id === stale?.id));
  });
});

test.serial("cluster: containers and node ids survive a restart of all daemons", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const cluster = await bootWithService(seed);
    const before = containers(cluster);
    const ids = cluster.machines.map((machine) => cluster.nodeIdOf(machine));

    for (const machine of cluster.machines) machine.kill();
    await cluster.sim.advance(5_000);
    for (const machine of cluster.machines) machine.start();
    await cluster.converge(30_000);

    t.deepEqual(containers(cluster), before);
    t.deepEqual(
      cluster.machines.map((machine) => cluster.nodeIdOf(machine)),
      ids,
    );
  });
});

test.serial("cluster: services recover from a power loss on all machines", async (t) => {
  await forSeeds(t, SEEDS, async (seed) => {
    const cluster = await bootWithService(seed);
    const ids = cluster.machines.map((machine) => cluster.nodeIdOf(machine));
    // Lose power while a write is in flight.
    const writing = cluster.operator.create("late", 3);
    writing.catch(() => undefined);
    await cluster.sim.advance(cluster.sim.prng.unit() * 10);

    for (const machine of cluster.machines) machine.losePower();
    await cluster.sim.advance(5_000);
    for (const machine of cluster.machines) machine.start();
    await cluster.converge(30_000);

    t.deepEqual(
      cluster.machines.map((machine) => cluster.nodeIdOf(machine)),
      ids,
    );
    t.true(containers(cluster).length >= 6);
  });
});

test.serial(
  "cluster: a failed task is replaced, and a missing image is reported in the task status",
  async (t) => {
    await forSeeds(t, 1, async (seed) => {
      const cluster = await bootWithService(seed, 3);
      const [victim] = cluster.machines.flatMap(({ engine }) => engine.running);
      for (const { engine } of cluster.machines) engine.endContainer(victim!.task.id, 1);
      await cluster.sim.advance(1_000);
      await cluster.converge(30_000);
      t.is(containers(cluster).length, 3);

      await cluster.sim.finish(cluster.operator.create("bad", 1, ["unpullable"]));
      await cluster.sim.advance(3_000);
      const [manager] = cluster.managers;
      const errors = manager!.store.view((tx) =>
        tx.tasks.all().flatMap(({ status }) => status?.err ?? []),
      );
      t.true(
        errors.some((error) => error.includes("No such image")),
        errors.join(),
      );
    });
  },
);

test.serial(
  "cluster: a former leader's fast clock does not delay a replacement task",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await bootWithService(seed);
      const ahead = leaderOf(cluster);
      ahead.process?.clock.stepWall(300_000);
      const worker = cluster.machine("w1");
      const [victim] = worker.engine.running;
      worker.engine.endContainer(victim!.task.id, 1);
      // Long enough to create the replacement, but shorter than its restart delay.
      await cluster.sim.advance(2_000);

      ahead.kill();
      await newLeader(cluster, ahead);
      await cluster.sim.runUntil(() => containers(cluster).length >= 6, 30_000, "a replacement");
      ahead.start();
      await cluster.converge(30_000);

      t.is(containers(cluster).length, 6);
    });
  },
);

test.serial(
  "cluster: a node finds another manager after a power loss if its first manager is down",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await SimCluster.boot(seed);
      await cluster.sim.advance(1_000);
      // All nodes joined through m1.
      cluster.machine("m1").losePower();
      const worker = cluster.machine("w3");
      worker.losePower();
      worker.start();

      const isReady = (): boolean =>
        !cluster.complaints().some((each) => each.includes(cluster.nodeIdOf(worker)));
      await cluster.sim.advance(3_000);
      await cluster.sim.runUntil(isReady, 30_000, "the worker to be back");
      t.pass();
    });
  },
);

test.serial(
  "cluster: the first manager rejoins the raft group after a demotion and a promotion",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await bootWithService(seed);
      const [firstManager] = cluster.machines;
      if (firstManager === undefined) throw new Error("No machines");
      const nodeId = cluster.nodeIdOf(firstManager);
      const isManager = (): boolean => cluster.memberOf(firstManager)?.manager !== undefined;
      const voters = (): number =>
        cluster
          .memberOf(firstManager)
          ?.manager?.status()
          .members.filter(({ learner }) => !learner).length ?? 0;
      t.true(isManager());

      await cluster.sim.finish(cluster.operator.changeRole(nodeId));
      await cluster.sim.runUntil(() => !isManager(), 20_000, "a worker");
      await cluster.sim.advance(2_000);
      await cluster.sim.finish(cluster.operator.changeRole(nodeId));
      // This process created the cluster. It must now join instead of bootstrapping again.
      await cluster.sim.runUntil(() => voters() === 3, 20_000, "one of three managers");
      await cluster.converge(30_000);
      t.is(containers(cluster).length, 6);
    });
  },
);

test.serial(
  "cluster: a manager that is demoted and promoted while down becomes a voter",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await bootWithService(seed);
      const machine = cluster.machine("w1");
      const nodeId = cluster.nodeIdOf(machine);
      const members = (): readonly { nodeId: string; learner: boolean }[] =>
        cluster.managers[0]?.status().members.filter((member) => member.nodeId === nodeId) ?? [];
      await cluster.changeRole(machine);
      const hasRaftId = (): boolean => cluster.memberOf(machine)?.state.raftId !== undefined;
      await cluster.sim.runUntil(hasRaftId, 20_000, "a member");
      // Still a learner: it will not campaign, and the group will not contact it after its removal.
      t.true(members().every(({ learner }) => learner));

      machine.losePower();
      await cluster.changeRole(machine);
      await cluster.sim.runUntil(() => members().length === 0, 20_000, "its removal");
      await cluster.changeRole(machine);
      await cluster.sim.advance(5_000);
      machine.start();

      const votes = (): boolean => members().some(({ learner }) => !learner);
      await cluster.sim.runUntil(votes, 20_000, "its vote");
      await cluster.converge(20_000);
      t.is(containers(cluster).length, 6);
    });
  },
);

test.serial(
  "cluster: a promotion followed immediately by a demotion keeps the quorum",
  async (t) => {
    await forSeeds(t, SEEDS, async (seed) => {
      const cluster = await SimCluster.boot(seed, { managers: 1, workers: 1 });
      const machine = cluster.machine("w1");
      for (let gapMs = 0; gapMs <= 30; gapMs += 3) {
        await cluster.changeRole(machine);
        await cluster.sim.advance(gapMs);
        await cluster.changeRole(machine);
        await cluster.sim.advance(2_000);
        t.not(cluster.leader, undefined, `demoted after ${gapMs} ms`);
        await cluster.converge(20_000);
      }
      t.is(cluster.managers.length, 1);
    });
  },
);
