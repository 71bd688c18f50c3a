import test from "ava";
import { describeEndpoint } from "../../src/manager/assignment/describe-networks.ts";
import * as model from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { durationOf } from "../../src/model/time.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { replicatedSpec } from "../simulator/operator.ts";
import { shutDown } from "../simulator/shut-down.ts";
import { forSeeds } from "../support/seeds.ts";

const DATA = {
  mounts: [model.makeMount({ type: model.Mount_Type.BIND, source: "/srv", target: "/data" })],
};

function hostsOf({ machines }: SimCluster): readonly SimMachine[] {
  return machines.flatMap((machine) => machine.engine.running.map(() => machine));
}

function withTask(spec: model.ServiceSpec, task: Partial<model.TaskSpec>): model.ServiceSpec {
  return { ...spec, task: { ...spec.task, ...task } };
}

/** Runs one task in a cluster of three managers, and returns its host. */
async function runOne(spec: model.ServiceSpec): Promise<[SimCluster, SimMachine]> {
  const cluster = await SimCluster.boot(1, { workers: 0 });
  await cluster.sim.finish(cluster.operator.declare(spec));
  await cluster.sim.advance(1000);
  return [cluster, hostsOf(cluster)[0]!];
}

test.serial(
  "host shutdown: replicas leave balancing before they stop, and keep their connections",
  async (t) => {
    await forSeeds(t, 3, async (seed) => {
      const cluster = await SimCluster.boot(seed, {
        workers: 0,
        engine: { networkDrivers: ["overlay"] },
      });
      const { sim, operator } = cluster;
      const spec = model.makeNetworkSpec({ annotations: model.makeAnnotations({ name: "net" }) });
      const target = (await sim.finish(operator.call(ControlService.CreateNetwork, { spec })))
        .network!.id;
      const networks = [model.makeNetworkAttachmentConfig({ target })];
      await sim.finish(operator.declare(withTask(replicatedSpec("web", 3, {}), { networks })));
      await cluster.converge(10_000);
      const machine = cluster.machines[seed % 3]!;
      const container = machine.engine.running[0]!;
      const seen = new Set<string>();
      let [servedMs, ranMs] = [sim.nowMs, 0];
      sim.onTurn(() => {
        const endpoint =
          cluster.leader && cluster.view((tx) => describeEndpoint(tx, target, container.task.id));
        if (endpoint?.serving === true) servedMs = sim.nowMs;
        if (container.phase === "running") ranMs = sim.nowMs;
        if (endpoint?.givenUp === true) seen.add("connections reset");
      });

      t.deepEqual(await shutDown(cluster, machine), []);

      t.true(ranMs - servedMs >= 2000, `${ranMs - servedMs} ms`);
      t.deepEqual([...seen], []);
      t.truthy(cluster.leader);
      t.is(hostsOf(cluster).length, 3);
      machine.start();
      await cluster.converge(20_000);
    });
  },
);

test.serial(
  "host shutdown: a single replica moves at once, and uses no restart attempt",
  async (t) => {
    const condition = model.RestartPolicy_RestartCondition.ON_FAILURE;
    const restart = model.makeRestartPolicy({ condition, maxAttempts: 1 });
    const [cluster] = await runOne(withTask(replicatedSpec("web", 1, {}), { restart }));
    for (let round = 0; round < 3; round++) {
      const machine = hostsOf(cluster)[0]!;
      await shutDown(cluster, machine);
      await cluster.sim.advance(1000);
      t.is(hostsOf(cluster).length, 1);
      machine.start();
      await cluster.converge(20_000);
    }
  },
);

const labels = { [LABELS.patience.key]: "1m" };
const WAITING = {
  data: replicatedSpec("db", 1, DATA),
  "a patience of its own": {
    ...replicatedSpec("db", 1, {}),
    annotations: model.makeAnnotations({ name: "db", labels }),
  },
};
for (const [name, spec] of Object.entries(WAITING)) {
  test.serial(`host shutdown: a task with ${name} waits for the host`, async (t) => {
    const [cluster, machine] = await runOne(spec);
    await shutDown(cluster, machine);
    await cluster.sim.advance(40_000);
    t.is(hostsOf(cluster).length, 0);
    machine.start();
    await cluster.converge(20_000);
  });
}

test.serial(
  "host shutdown: a writer gets a long grace period, and no second one starts in it",
  async (t) => {
    const stopGracePeriod = durationOf(120_000);
    const [cluster, machine] = await runOne(replicatedSpec("db", 1, { ...DATA, stopGracePeriod }));
    machine.engine.setHung(true);
    cluster.sim.schedule(100_000, () => {
      t.is(hostsOf(cluster).length, 1);
      machine.engine.setHung(false);
    });
    t.deepEqual(await shutDown(cluster, machine), []);
  },
);

for (const cause of ["an update", "a drain"]) {
  test.serial(`host shutdown: after ${cause}, the next writer waits for the old one`, async (t) => {
    const stopGracePeriod = durationOf(120_000);
    const [cluster, machine] = await runOne(replicatedSpec("db", 1, { ...DATA, stopGracePeriod }));
    const { sim, operator } = cluster;
    const { nodeId } = machine.engine.running[0]!.task;
    machine.engine.setHung(true);
    await sim.finish(
      cause === "a drain"
        ? operator.setAvailability(nodeId, model.NodeSpec_Availability.DRAIN)
        : operator.renew("db"),
    );
    sim.schedule(100_000, () => {
      t.is(hostsOf(cluster).length, 1);
      machine.engine.setHung(false);
    });
    t.deepEqual(await shutDown(cluster, machine), []);
    await sim.advance(2000);
    t.is(hostsOf(cluster).length, 1);
  });
}

test.serial("host shutdown: an interrupted job that exits with 0 runs again", async (t) => {
  const replicatedJob = model.makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 });
  const [cluster, machine] = await runOne({
    ...replicatedSpec("job", 1, {}),
    replicated: undefined,
    replicatedJob,
  });
  await shutDown(cluster, machine);
  await cluster.sim.advance(1000);
  t.is(hostsOf(cluster).length, 1);
});

for (const missing of ["managers", "an engine"]) {
  test.serial(`host shutdown: without ${missing} it takes a few seconds`, async (t) => {
    const [cluster, machine] = await runOne(replicatedSpec("web", 1, {}));
    if (missing === "an engine") machine.engine.setDown(true);
    else for (const other of cluster.machines) if (other !== machine) other.losePower();
    const startMs = cluster.sim.nowMs;
    t.deepEqual(await shutDown(cluster, machine), missing === "managers" ? [] : ["web"]);
    t.true(cluster.sim.nowMs - startMs < 4000);
  });
}
