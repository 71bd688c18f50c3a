import test from "ava";
import { assert } from "../../../../src/base/assert.ts";
import type { Prng } from "../../../../src/base/prng.ts";
import { isWanted, stateOf } from "../../../../src/manager/orchestrator/task-order.ts";
import * as model from "../../../../src/model/generated/types.ts";
import { heldTaskOf, isHeld } from "../../../../src/model/node/hold.ts";
import { node } from "../../../support/build.ts";
import { chance } from "../../../support/random.ts";
import { forSeeds } from "../../../support/seeds.ts";
import { TestCluster, webService, withImage, withReplicas } from "../../support/cluster.ts";
import {
  HOST_PORT,
  NEVER_RESTART,
  WITH_VOLUME,
  appTask,
  endHold,
  job,
  progressOf,
  setAvailability,
  startHold,
} from "../../support/holds.ts";

const { ASSIGNED, COMPLETE, FAILED, RUNNING } = model.TaskState;
const { ACTIVE, PAUSE } = model.NodeSpec_Availability;
const NODE_IDS = ["n1", "n2", "n3"];
/** Single replicas that no fault touches. They must never leave their node. */
const FIXED = ["once", "db", "port"];
/** Services that fail, and are updated, scaled and removed. */
const CHANGING = ["web", "spread", "agent"];
const COMPLETIONS = 6;

function services(prng: Prng): readonly model.Service[] {
  const update = model.makeUpdateConfig({
    parallelism: prng.below(3),
    failureAction: model.UpdateConfig_FailureAction.CONTINUE,
    order: prng.pick(Object.values(model.UpdateConfig_UpdateOrder)),
  });
  const placement = model.makePlacement({ maxReplicas: 3 });
  const global = { replicated: undefined, global: model.makeGlobalService() };
  const replicatedJob = model.makeReplicatedJob({
    maxConcurrent: 2,
    totalCompletions: COMPLETIONS,
  });
  return [
    webService(1, { id: "once", spec: { task: appTask({ restart: NEVER_RESTART }) } }),
    webService(1, { id: "db", spec: { task: appTask({ container: WITH_VOLUME }) } }),
    webService(1, { id: "port", spec: { endpoint: HOST_PORT } }),
    webService(3, { id: "web", spec: { update } }),
    webService(3, { id: "spread", spec: { update, task: appTask({ placement }) } }),
    webService(0, { id: "agent", spec: { update, ...global } }),
    job("batch", { replicatedJob }),
  ];
}

/** Checks every commit. Returns the slot of each completed task of the job. */
function watch(cluster: TestCluster): readonly number[] {
  const completed: number[] = [];
  const nodeOf = new Map<string, string>();
  cluster.store.onCommit(({ changes }) => {
    for (const change of changes) {
      if (change.kind !== "task" || change.action === "remove") continue;
      const { object: task } = change;
      const report = (text: string): number => cluster.violations.push(`${task.serviceId} ${text}`);
      const held = cluster.store.view((tx) => tx.tasks.get(heldTaskOf(task) ?? ""));
      if (held && held.spec.container?.image !== task.spec.container?.image)
        report("changed its spec");
      if (change.action !== "update" || stateOf(change.previous) === stateOf(task)) continue;
      if (stateOf(task) === COMPLETE) completed.push(task.slot);
      if (stateOf(task) !== ASSIGNED) continue;
      const isNodeChanged = changes.some(({ object }) => object.id === task.nodeId);
      if (!isNodeChanged && cluster.store.view((tx) => isHeld(tx.nodes.get(task.nodeId))))
        report("was assigned to a held node");
      if (!nodeOf.has(task.serviceId)) nodeOf.set(task.serviceId, task.nodeId);
      if (FIXED.includes(task.serviceId) && nodeOf.get(task.serviceId) !== task.nodeId)
        report("moved");
    }
  });
  return completed;
}

/** One random fault or change. Only the held node goes down. */
async function disturb(cluster: TestCluster, prng: Prng, heldId?: string): Promise<void> {
  const id = prng.pick(CHANGING);
  const service = cluster.store.view((tx) => tx.services.get(id));
  const choice = prng.below(8);
  if (choice === 0 && service?.spec.replicated)
    await cluster.updateService(id, withReplicas(prng.below(4)));
  if (choice === 1 && service) await cluster.updateService(id, withImage(`app:${prng.below(99)}`));
  if (choice === 2 && service && chance(prng, 0.2))
    await cluster.sim.finish(cluster.store.update((tx) => tx.remove("service", id)));
  if (choice === 3 && heldId !== undefined) {
    await cluster.killNode(heldId);
    await cluster.sim.advance(prng.pick([1000, 100_000, 700_000]));
  }
  if (choice === 4 && heldId !== undefined) await cluster.reviveNode(heldId);
  if (choice === 5) {
    await cluster.depose();
    await cluster.sim.advance(prng.below(500));
    cluster.lead();
  }
  // Running tasks reconsider their exit.
  if (choice === 6)
    for (const other of NODE_IDS) if (other !== heldId) cluster.agents.plugIn(other);
  await cluster.sim.advance(prng.pick([0, 10, 100, 2000]));
}

/** Holds and releases a node. Some holds are given up before the node is empty. */
async function switchHost(cluster: TestCluster, prng: Prng, nodeId: string): Promise<void> {
  const wasPaused = chance(prng, 0.2);
  if (wasPaused) await setAvailability(cluster, nodeId, PAUSE);
  await startHold(cluster, nodeId);
  for (let step = prng.below(6); step > 0; step--) await disturb(cluster, prng, nodeId);
  await cluster.reviveNode(nodeId);
  const isEmpty = (): boolean => progressOf(cluster, nodeId).live.length === 0;
  if (chance(prng, 0.8)) await cluster.sim.runUntil(isEmpty, 60_000, `${nodeId} to be empty`);
  await endHold(cluster, nodeId);
  if (chance(prng, 0.5)) await disturb(cluster, prng);
  const isBack = (): boolean => progressOf(cluster, nodeId).waiting.length === 0;
  await cluster.sim.runUntil(isBack, 60_000, `the tasks of ${nodeId} to run`);
  if (wasPaused) await setAvailability(cluster, nodeId, ACTIVE);
}

function checkConverged(cluster: TestCluster, { id, spec }: model.Service): void {
  const running = cluster.running(id);
  const declared = spec.global ? NODE_IDS.length : (spec.replicated?.replicas ?? 0);
  assert(running.length === declared, `${id} runs ${running.length} of ${declared} tasks`);
  const surplus = cluster.tasks(id).filter((task) => isWanted(task) && stateOf(task) < RUNNING);
  assert(surplus.length === 0, `${id} has tasks that wait`);
  const image = spec.task.container?.image;
  assert(
    running.every((task) => task.spec.container?.image === image),
    `${id} is outdated`,
  );
}

test.serial("hold: under faults, single replicas stay and all services converge", async (t) => {
  await forSeeds(t, 20, async (seed) => {
    // Everything starts on n1, so that replicas must first move.
    const nodes = NODE_IDS.map((id) => node(id, { availability: id === "n1" ? ACTIVE : PAUSE }));
    const cluster = new TestCluster(seed, nodes);
    const { prng } = cluster.sim;
    const completed = watch(cluster);
    cluster.agents.stepMs = 1 + prng.below(100);
    for (const service of services(prng)) await cluster.createService(service);
    await cluster.sim.advance(2000);
    for (const id of NODE_IDS) await setAvailability(cluster, id, ACTIVE);
    const faults = cluster.sim.fork("faults");
    cluster.agents.exitState = ({ serviceId }) => {
      if (serviceId === "batch") return chance(faults, 0.3) ? COMPLETE : undefined;
      return CHANGING.includes(serviceId) && chance(faults, 0.15) ? FAILED : undefined;
    };

    for (let round = 0; round < 5; round++)
      await switchHost(cluster, prng, chance(prng, 0.5) ? "n1" : prng.pick(NODE_IDS));
    cluster.agents.exitState = ({ serviceId }) => (serviceId === "batch" ? COMPLETE : undefined);
    for (const id of NODE_IDS) cluster.agents.plugIn(id);
    await cluster.sim.advance(90_000);

    for (const service of cluster.store.view((tx) => tx.services.all()))
      checkConverged(cluster, service);
    assert(completed.toSorted().join() === "0,1,2,3,4,5", `the job completed ${completed.join()}`);
    assert(cluster.violations.length === 0, cluster.violations.join());
  });
});
