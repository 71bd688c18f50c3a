import test from "ava";
import type { Prng } from "../../../src/base/prng.ts";
import {
  NodeSpec_Availability,
  NodeStatus_State,
  RestartPolicy_RestartCondition,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateConfig_UpdateOrder,
  makeContainerSpec,
  makeGlobalService,
  makeNodeSpec,
  makeRestartPolicy,
  makeTaskSpec,
  makeUpdateConfig,
  type Service,
} from "../../../src/model/generated/types.ts";
import { durationOf } from "../../../src/model/time.ts";
import { node } from "../../support/build.ts";
import { forSeeds } from "../../support/seeds.ts";
import { TestCluster, webService, withImage, withReplicas } from "../support/cluster.ts";
import { between, chance } from "../../support/random.ts";

const NODE_IDS = ["n1", "n2", "n3", "n4"];
const HISTORY_LIMIT = 5;

/** Builds a random service whose policies guarantee convergence once faults stop. */
function anyService(id: string, prng: Prng): Service {
  const policy = makeUpdateConfig({
    parallelism: prng.below(3),
    delay: durationOf(prng.below(1000)),
    monitor: durationOf(1000),
    failureAction: UpdateConfig_FailureAction.CONTINUE,
    order: prng.pick(Object.values(UpdateConfig_UpdateOrder)),
  });
  const restart = makeRestartPolicy({
    condition: RestartPolicy_RestartCondition.ANY,
    delay: durationOf(prng.below(2000)),
  });
  const task = makeTaskSpec({ container: makeContainerSpec({ image: "app:0" }), restart });
  const spec = { task, update: policy, rollback: policy };
  return chance(prng, 0.3)
    ? webService(0, { id, spec: { ...spec, replicated: undefined, global: makeGlobalService() } })
    : webService(prng.below(6), { id, spec });
}

/** Performs one random fault or user action. */
async function disturb(cluster: TestCluster, prng: Prng): Promise<void> {
  const services = cluster.store.view((tx) => tx.services.all());
  const nodeId = prng.pick(NODE_IDS);
  const storedNode = cluster.store.view((tx) => tx.nodes.get(nodeId));
  const service = services.length > 0 ? prng.pick(services) : undefined;
  switch (prng.below(10)) {
    case 0:
    case 1:
      if (services.length < 4) await cluster.createService(anyService(`s${prng.below(1e6)}`, prng));
      return;
    case 2:
      if (service?.spec?.replicated) {
        await cluster.updateService(service.id, withReplicas(prng.below(8)));
      }
      return;
    case 3:
      if (service) await cluster.updateService(service.id, withImage(`app:${prng.below(100)}`));
      return;
    case 4:
      if (service && chance(prng, 0.3)) {
        await cluster.sim.finish(cluster.store.update((tx) => tx.remove("service", service.id)));
      }
      return;
    case 5:
      if (storedNode) await cluster.killNode(nodeId);
      return;
    case 6:
      if (storedNode) await cluster.reviveNode(nodeId);
      return;
    case 7: {
      const availability = prng.pick(Object.values(NodeSpec_Availability));
      if (storedNode) {
        await cluster.setNode(nodeId, (current) => ({
          ...current,
          spec: makeNodeSpec({ availability }),
        }));
      }
      return;
    }
    case 8:
      if (storedNode && chance(prng, 0.3)) {
        cluster.agents.unplug(nodeId);
        await cluster.sim.finish(cluster.store.update((tx) => tx.remove("node", nodeId)));
      }
      return;
    default:
      await cluster.depose();
      await cluster.sim.advance(prng.below(500));
      cluster.lead();
  }
}

/** Leaves some nodes down permanently, restores the others and returns the restored ids. */
async function settle(cluster: TestCluster, prng: Prng): Promise<readonly string[]> {
  cluster.agents.exitState = () => undefined;
  const alive = prng.shuffle(NODE_IDS).slice(0, between(prng, 1, NODE_IDS.length));
  for (const id of NODE_IDS) {
    const storedNode = cluster.store.view((tx) => tx.nodes.get(id));
    if (!alive.includes(id)) {
      if (storedNode) await cluster.killNode(id);
      continue;
    }
    if (storedNode) await cluster.setNode(id, (current) => ({ ...current, spec: makeNodeSpec() }));
    else await cluster.sim.finish(cluster.store.update((tx) => tx.create("node", node(id))));
    await cluster.reviveNode(id);
  }
  return alive;
}

test.serial("leader: all services converge to their specs after random faults", async (t) => {
  await forSeeds(t, 25, async (seed) => {
    const cluster = new TestCluster(
      seed,
      NODE_IDS.map((id) => node(id)),
    );
    const { prng } = cluster.sim;
    cluster.agents.stepMs = 1 + prng.below(100);
    const faults = cluster.sim.fork("faults");
    cluster.agents.exitState = () =>
      chance(faults, 0.3) ? faults.pick([TaskState.FAILED, TaskState.COMPLETE]) : undefined;

    for (let step = 0; step < 40; step++) {
      await disturb(cluster, prng);
      await cluster.sim.advance(prng.below(1500));
    }
    const alive = await settle(cluster, prng);
    await cluster.sim.advance(90_000);

    for (const service of cluster.store.view((tx) => tx.services.all())) {
      const running = cluster.running(service.id).filter(({ nodeId }) => alive.includes(nodeId)); // Task states on dead nodes are stale.
      const { spec: declared } = service;
      const replicas = declared?.global
        ? alive.length
        : Number(declared?.replicated?.replicas ?? 0);
      const wanted = running.filter(({ desiredState }) => desiredState === TaskState.RUNNING);
      t.is(wanted.length, replicas, `seed ${seed}: ${service.id} runs as often as declared`);
      t.is(running.length, wanted.length, `seed ${seed}: nothing else of ${service.id} runs`);
      const image = service.spec?.task?.container?.image;
      t.true(
        wanted.every(({ spec }) => spec?.container?.image === image),
        `seed ${seed}: ${service.id} runs its newest image`,
      );
    }
    // Tasks on dead nodes never stop, so they are never reaped.
    const remaining = cluster.store.view((tx) =>
      tx.tasks.all().filter(({ nodeId }) => alive.includes(nodeId)),
    );
    const countsBySlot = new Map<string, number>();
    for (const task of remaining) {
      const slotKey = `${task.serviceId} ${task.slot > 0 ? task.slot : task.nodeId}`;
      countsBySlot.set(slotKey, (countsBySlot.get(slotKey) ?? 0) + 1);
      const service = cluster.store.view((tx) => tx.services.get(task.serviceId));
      t.not(service, undefined, `seed ${seed}: nothing is left of removed services`);
    }
    t.true(
      Math.max(0, ...countsBySlot.values()) <= HISTORY_LIMIT,
      `seed ${seed}: history is short`,
    );
    t.deepEqual(cluster.violations, []);
  });
});

test.serial("leader: a simulation is deterministic for a fixed seed", async (t) => {
  const run = async (): Promise<string> => {
    const cluster = new TestCluster(
      7,
      NODE_IDS.map((id) => node(id)),
    );
    await cluster.createService(webService(9));
    await cluster.sim.advance(50);
    await cluster.killNode("n2");
    await cluster.setState("n3", NodeStatus_State.UNKNOWN);
    await cluster.sim.advance(2000);
    return JSON.stringify(cluster.store.view((tx) => tx.tasks.all()));
  };
  t.is(await run(), await run());
});
