import test from "ava";
import { assert } from "../../../../src/base/assert.ts";
import { explainBalancing } from "../../../../src/manager/control-api/services/explanations.ts";
import { isWanted } from "../../../../src/manager/orchestrator/task-order.ts";
import * as model from "../../../../src/model/generated/types.ts";
import { stoppedBecause } from "../../../../src/model/labels/task-cause.ts";
import { chance } from "../../../support/random.ts";
import { forSeeds } from "../../../support/seeds.ts";
import { webService, withImage, withReplicas } from "../../support/cluster.ts";
import {
  HOST_PORT,
  WITH_VOLUME,
  appTask,
  endHold,
  setAvailability,
  startHold,
} from "../../support/holds.ts";
import { BalancingCluster, labelled } from "../../support/rebalancing.ts";

const MINUTE = 60_000;
const { ACTIVE, DRAIN, PAUSE } = model.NodeSpec_Availability;
const AUTO = { "skein.rebalance": "auto" };

/** Creates the services while n3 is down, and lets it return. */
async function afterReturn(...services: readonly model.Service[]): Promise<BalancingCluster> {
  const cluster = new BalancingCluster(1, 3);
  await cluster.killNode("n3");
  for (const service of services) await cluster.createService(service);
  await cluster.sim.advance(MINUTE);
  await cluster.reviveNode("n3");
  return cluster;
}

test.serial("rebalancer: a returned node stays empty until a request", async (t) => {
  const cluster = await afterReturn(webService(6));
  await cluster.sim.advance(10 * MINUTE);
  t.deepEqual(cluster.tasksPerNode(), [3, 3, 0]);
  t.is(
    cluster.store.view((tx) => tx.resources.size),
    0,
  );

  await cluster.rebalance();
  t.deepEqual(cluster.tasksPerNode(), [2, 2, 2]);
  const reasons = cluster.tasks("web").flatMap((task) => stoppedBecause(task) ?? []);
  t.regex(
    reasons.join(),
    /moved it to host-n3: host-n1 had 3 of the service's tasks and host-n3 had 0/,
  );
  t.regex(
    cluster.store.view((tx) => explainBalancing(tx, "web", 0)).join(),
    /Rebalancing moved web/,
  );
});

test.serial("rebalancer: services that are spread already still fill the node", async (t) => {
  const cluster = await afterReturn(
    ...["a", "b", "c"].map((id) => labelled(webService(2, { id }), AUTO)),
  );
  await cluster.sim.advance(29_000);
  t.is(cluster.created.length, 0);
  await cluster.sim.advance(MINUTE);

  t.deepEqual(cluster.tasksPerNode(), [2, 2, 2]);
  t.is(cluster.created.length, 2);
});

/** Leaves both replicas of `web` on n1 of two nodes, just after n2 has returned. */
async function afterCrowding(): Promise<BalancingCluster> {
  const cluster = new BalancingCluster(1, 2);
  await cluster.killNode("n2");
  await cluster.createService(labelled(webService(2), AUTO));
  await cluster.sim.advance(MINUTE);
  await cluster.reviveNode("n2");
  return cluster;
}

test.serial("rebalancer: replicas that share one node spread 10 s after a return", async (t) => {
  const cluster = await afterCrowding();
  await cluster.sim.advance(9000);
  t.is(cluster.created.length, 0);
  await cluster.sim.advance(11_000);
  t.deepEqual(cluster.tasksPerNode(), [1, 1]);
});

test.serial(
  "rebalancer: replicas that share one node wait for the delay that is set",
  async (t) => {
    const cluster = await afterCrowding();
    await cluster.sim.finish(
      cluster.store.update((tx) => {
        const old = tx.clusters.all()[0]!;
        const annotations = { ...old.spec.annotations, labels: { "skein.rebalance.after": "30s" } };
        tx.update("cluster", { ...old, spec: { ...old.spec, annotations } });
      }),
    );
    await cluster.sim.advance(29_000);
    t.is(cluster.created.length, 0);
    await cluster.sim.advance(11_000);
    t.deepEqual(cluster.tasksPerNode(), [1, 1]);
  },
);

test.serial("rebalancer: replicas that share one node retry a failed move", async (t) => {
  const cluster = await afterCrowding();
  const before = cluster.placements("web");
  cluster.agents.shouldReject = ({ nodeId }) => nodeId === "n2";
  await cluster.sim.advance(20 * MINUTE);
  t.is(cluster.placements("web"), before);
  t.is(cluster.created.length, 4);
  t.is(cluster.state.failures.length, 1, "the retries must not block other services");

  cluster.agents.shouldReject = () => false;
  await cluster.sim.advance(6 * MINUTE);
  t.deepEqual(cluster.tasksPerNode(), [1, 1]);
  t.deepEqual(cluster.violations, []);
});

test.serial("rebalancer: replicas spread to a node that gets its label later", async (t) => {
  const cluster = new BalancingCluster(1, 2);
  const label = (id: string): Promise<void> =>
    cluster.setNode(id, (node) => {
      const annotations = { ...node.spec.annotations, labels: { web: "yes" } };
      return { ...node, spec: { ...node.spec, annotations } };
    });
  await cluster.killNode("n2");
  await label("n1");
  const placement = model.makePlacement({ constraints: ["node.labels.web==yes"] });
  const spec = { task: appTask({ placement }) };
  await cluster.createService(labelled(webService(2, { spec }), AUTO));
  await cluster.reviveNode("n2");
  await cluster.sim.advance(5 * MINUTE);
  t.deepEqual(cluster.tasksPerNode(), [2, 0]);

  await label("n2");
  await cluster.sim.advance(MINUTE);
  t.deepEqual(cluster.tasksPerNode(), [1, 1]);
});

test.serial("rebalancer: volumes, host ports and single replicas need permission", async (t) => {
  const services = [
    webService(4, { id: "db", spec: { task: appTask({ container: WITH_VOLUME }) } }),
    webService(2, { id: "port", spec: { endpoint: HOST_PORT } }),
    webService(1, { id: "solo" }),
  ];
  const cluster = await afterReturn(...services);
  const { notes } = await cluster.rebalance();
  t.is(cluster.created.length, 0);
  t.deepEqual(notes, [
    "db stays, because it has a volume or bind mount. skein.rebalance.allow=volume allows the move.",
    "port stays, because it has a host port. skein.rebalance.allow=host-port allows the move.",
    "solo stays, because it has no second replica. skein.rebalance.allow=single allows the move.",
  ]);

  const allow = { "skein.rebalance.allow": "volume,host-port,single" };
  const allowed = await afterReturn(...services.map((service) => labelled(service, allow)));
  await allowed.rebalance();
  t.is(allowed.tasksPerNode()[2], 2);
});

test.serial(
  "rebalancer: of the read-only mounts, only the time zone lets a task move",
  async (t) => {
    const reading = (id: string, type: model.Mount_Type, source: string): model.Service => {
      const mounts = [model.makeMount({ type, source, target: "/in", readonly: true })];
      const container = { ...WITH_VOLUME, mounts };
      return webService(3, { id, spec: { task: appTask({ container }) } });
    };
    const { BIND, VOLUME } = model.Mount_Type;
    const cluster = await afterReturn(
      reading("path", BIND, "/etc/localtime"),
      reading("volume", VOLUME, "data"),
      reading("socket", BIND, "/var/run/docker.sock"),
      reading("site", BIND, "/srv/www"),
    );

    await cluster.rebalance();

    const isOnThird = (id: string): boolean =>
      cluster.running(id).some(({ nodeId }) => nodeId === "n3");
    t.deepEqual(["path", "volume"].map(isOnThird), [true, false]);
    t.deepEqual(["socket", "site"].map(isOnThird), [false, false]);
  },
);

test.serial("rebalancer: a flapping node gets tasks after 10 steady minutes", async (t) => {
  const cluster = await afterReturn(labelled(webService(6), AUTO));
  for (const upMs of [10_000, 5 * MINUTE, 9 * MINUTE]) {
    await cluster.sim.advance(upMs);
    await cluster.killNode("n3");
    await cluster.changeLeader();
    await cluster.reviveNode("n3");
  }
  await cluster.sim.advance(9 * MINUTE);
  t.is(cluster.created.length, 0);
  t.regex((await cluster.preview()).notes.join(), /host-n3 went down repeatedly/);

  await cluster.sim.advance(2 * MINUTE);
  t.deepEqual(cluster.tasksPerNode(), [2, 2, 2]);
});

test.serial(
  "rebalancer: a new task that fails soon leaves the old one, and is not retried",
  async (t) => {
    const cluster = await afterReturn(labelled(webService(6), AUTO));
    const before = cluster.placements("web");
    await cluster.sim.runUntil(() => cluster.tasksPerNode()[2] === 2, MINUTE, "the new tasks");
    await cluster.sim.advance(3000);
    cluster.agents.exitState = ({ nodeId }) =>
      nodeId === "n3" ? model.TaskState.FAILED : undefined;
    cluster.agents.plugIn("n3");
    await cluster.sim.advance(120 * MINUTE);

    t.is(cluster.placements("web"), before);
    t.is(cluster.tasks("web").length, 6);
    t.is(cluster.created.length, 2);
    t.regex(cluster.state.failures[0]?.error ?? "", /the new task ended/);
  },
);

test.serial(
  "rebalancer: an update cancels the moves, and a paused one prevents them",
  async (t) => {
    const cluster = await afterReturn(labelled(webService(6), AUTO));
    await cluster.sim.runUntil(() => cluster.created.length === 2, MINUTE, "the moves");
    cluster.agents.shouldReject = (task) => task.spec.container?.image === "broken";
    await cluster.updateService("web", withImage("broken"));
    await cluster.sim.advance(2 * MINUTE);

    t.deepEqual(
      cluster.state.moves.map(({ state }) => state),
      ["cancelled", "cancelled"],
    );
    t.is(cluster.tasks("web").filter(isWanted).length, 6);
  },
);

/** Starts random services on a few nodes, and then activates the others. */
async function skewed(seed: number, labels: Record<string, string>): Promise<BalancingCluster> {
  const cluster = new BalancingCluster(seed, 5);
  const { prng } = cluster.sim;
  const late = cluster.nodeIds.slice(1 + prng.below(3));
  for (const id of late) await setAvailability(cluster, id, PAUSE);
  for (const id of ["a", "b", "c", "d"]) {
    const spread = model.makeSpreadOver({ spreadDescriptor: "node.labels.zone" });
    const placement = model.makePlacement({
      preferences: chance(prng, 0.5) ? [model.makePlacementPreference({ spread })] : [],
      constraints: chance(prng, 0.3) ? ["node.id!=n4"] : [],
    });
    const reservations = model.makeResources({ nanoCpus: prng.pick([0, 1e8, 2e8]) });
    const task = appTask({
      placement,
      resources: model.makeResourceRequirements({ reservations }),
    });
    await cluster.createService(
      labelled(webService(2 + prng.below(4), { id, spec: { task } }), labels),
    );
  }
  await cluster.sim.advance(MINUTE);
  cluster.agents.stepMs = 1 + prng.below(2000);
  for (const id of late) await setAvailability(cluster, id, ACTIVE);
  return cluster;
}

test.serial("rebalancer: the moves equal the plan, also across leader changes", async (t) => {
  await forSeeds(t, 10, async (seed) => {
    const cluster = await skewed(seed, {});
    const planned = (await cluster.preview()).moves.map(
      ({ name, toNodeId }) => `${name}>${toNodeId}`,
    );
    await cluster.request();
    for (let change = 0; change < 3; change++) {
      await cluster.sim.advance(cluster.sim.prng.below(40_000));
      await cluster.changeLeader();
    }
    await cluster.rebalance();

    const made = cluster.created.map(
      ({ serviceId, slot, nodeId }) => `${serviceId}.${slot}>${nodeId}`,
    );
    assert(
      made.length > 0 && made.sort().join() === planned.sort().join(),
      `${made.join()} for ${planned.join()}`,
    );
    assert((await cluster.preview()).moves.length === 0, "a second run would move tasks");
    assert(cluster.violations.length === 0, cluster.violations.join());
  });
});

/** One fault or change. A node's fault ends before this returns. */
async function disturb(cluster: BalancingCluster): Promise<void> {
  const { prng } = cluster.sim;
  const [id, nodeId] = [prng.pick(["a", "b", "c", "d"]), prng.pick(cluster.nodeIds)];
  const pause = (): Promise<void> => cluster.sim.advance(prng.below(20_000));
  const faults = [
    () => cluster.changeLeader(),
    () => cluster.updateService(id, withReplicas(2 + prng.below(4))),
    () => cluster.updateService(id, withImage(`app:${prng.below(99)}`)),
    () => cluster.request(),
    async () => cluster.agents.plugIn(nodeId), // Its tasks may fail.
    async () => {
      await cluster.killNode(nodeId);
      await pause();
      await cluster.reviveNode(nodeId);
    },
    async () => {
      await setAvailability(cluster, nodeId, prng.pick([DRAIN, PAUSE]));
      await pause();
      await setAvailability(cluster, nodeId, ACTIVE);
    },
    async () => {
      await startHold(cluster, nodeId);
      await pause();
      await endHold(cluster, nodeId);
    },
  ];
  await prng.pick(faults)();
  // Most faults should hit a move.
  for (let second = 0; second < 40 && !cluster.isMoving; second++) await cluster.sim.advance(1000);
  await cluster.sim.advance(prng.below(4000));
}

test.serial("rebalancer: under faults, it stops no unreplaced task, and settles", async (t) => {
  await forSeeds(t, 12, async (seed) => {
    const cluster = await skewed(seed, AUTO);
    const faults = cluster.sim.fork("faults");
    cluster.agents.exitState = () => (chance(faults, 0.1) ? model.TaskState.FAILED : undefined);
    for (let step = 0; step < 15; step++) await disturb(cluster);
    cluster.agents.exitState = () => undefined;
    await cluster.sim.advance(15 * MINUTE);

    const count = cluster.created.length;
    await cluster.sim.advance(5 * MINUTE);
    assert(cluster.created.length === count && !cluster.isMoving, "tasks still move");
    for (const { id, spec } of cluster.store.view((tx) => tx.services.all())) {
      const counts = [cluster.running(id).length, cluster.tasks(id).filter(isWanted).length];
      assert(
        counts.every((each) => each === spec.replicated?.replicas),
        `${id} has ${counts.join()} tasks`,
      );
    }
    assert(cluster.violations.length === 0, cluster.violations.join());
  });
});
