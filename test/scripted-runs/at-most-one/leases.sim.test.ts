import test from "ava";
import { assert, must } from "../../../src/base/assert.ts";
import { TASK_LEASES } from "../../../src/manager/replicated-store/records/lease-records.ts";
import { explainService } from "../../../src/manager/orchestrator/explain/explain.ts";
import {
  NodeSpec_Availability,
  TaskState,
  makeReplicatedJob,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";
import { FEATURES, RELEASE_FEATURES } from "../../../src/model/node/features.ts";
import { needsLease } from "../../../src/model/node/leases.ts";
import { SimCluster } from "../../simulator/cluster.ts";
import type { SimMachine } from "../../simulator/machine.ts";
import { SINGLE, watchWriters, withLabel, writerSpec } from "./writers.ts";

const { DRAIN, PAUSE } = NodeSpec_Availability;
const LIMIT_MS = 120_000;

/** Managers that get no tasks, and two workers. Any overlap of containers fails the run. */
class Scene {
  readonly cluster: SimCluster;

  private constructor(cluster: SimCluster) {
    this.cluster = cluster;
  }

  static async up(managers = 1): Promise<Scene> {
    const scene = new Scene(await SimCluster.boot(1, { managers, workers: 2 }));
    for (const machine of scene.cluster.machines.slice(0, managers))
      await scene.setAvailability(machine, PAUSE);
    watchWriters(scene.cluster);
    return scene;
  }

  static async running(spec = writerSpec(SINGLE), managers = 1): Promise<[Scene, SimMachine]> {
    const scene = await Scene.up(managers);
    await scene.do(scene.cluster.operator.declare(spec));
    return [scene, await scene.untilRunning()];
  }

  get hosts(): readonly SimMachine[] {
    return this.cluster.machines.filter(({ engine }) => engine.running.length > 0);
  }

  async do(work: Promise<unknown>, thenMs = 500): Promise<void> {
    await this.cluster.sim.finish(work);
    await this.cluster.sim.advance(thenMs);
  }

  alter(change: (spec: ServiceSpec) => ServiceSpec): Promise<void> {
    return this.do(this.cluster.operator.alter(SINGLE, change));
  }

  setAvailability(machine: SimMachine, availability: NodeSpec_Availability): Promise<void> {
    const { cluster } = this;
    return this.do(cluster.operator.setAvailability(cluster.nodeIdOf(machine), availability));
  }

  cut(...machines: readonly SimMachine[]): void {
    const others = this.cluster.machines.filter((machine) => !machines.includes(machine));
    const names = (list: readonly SimMachine[]): string[] => list.map(({ name }) => name);
    this.cluster.network.links.partition(names(machines), names(others));
  }

  /** Returns the host of a running container, other than `former`. */
  async untilRunning(former?: SimMachine, limitMs = LIMIT_MS): Promise<SimMachine> {
    const find = (): SimMachine | undefined => this.hosts.find((host) => host !== former);
    await this.cluster.sim.runUntil(() => find() !== undefined, limitMs, "a container to run");
    await this.cluster.sim.advance(500);
    return must(find(), "the container has ended");
  }

  explain(): string {
    const { cluster } = this;
    return cluster
      .view((tx) => explainService(tx, tx.services.byName(SINGLE)?.id ?? "", cluster.sim.wallMs))
      .join("\n");
  }
}

const FAULTS: Readonly<Record<string, (scene: Scene, host: SimMachine) => void>> = {
  "is cut off": (scene, host) => scene.cut(host),
  "has a dead daemon": (_scene, host) => host.kill(),
  "has a frozen daemon": (_scene, host) => host.pause(),
};

for (const [name, inject] of Object.entries(FAULTS)) {
  test(`at most one: the successor of a task whose node ${name} waits, and says until when`, async (t) => {
    const [scene, host] = await Scene.running();
    const { sim } = scene.cluster;
    inject(scene, host);
    await sim.advance(18_000);
    t.deepEqual(scene.hosts, [host]);
    const pattern = `task \\w+ on ${host.name} has stopped, or its lease runs out at (\\S+Z)`;
    const promisedMs = Date.parse(new RegExp(pattern).exec(scene.explain())?.[1] ?? "");

    await scene.untilRunning(host);
    t.true(Math.abs(sim.wallMs - promisedMs) < 2_000);
    scene.cluster.heal();
    await scene.cluster.converge(LIMIT_MS);
    t.is(scene.cluster.view(TASK_LEASES.keys.bind(TASK_LEASES)).length, 1);
  });
}

const PATHS: Readonly<Record<string, (scene: Scene, host: SimMachine) => Promise<unknown>>> = {
  "a drain": (scene, host) => scene.setAvailability(host, DRAIN),
  "the node's removal": ({ cluster }, host) =>
    cluster.sim.finish(cluster.operator.removeNode(cluster.nodeIdOf(host))),
  "a forced update": (scene) => scene.do(scene.cluster.operator.renew(SINGLE)),
  "a shorter patience and grace period": (scene) =>
    scene.alter(() => writerSpec(SINGLE, { patience: "0s", graceMs: 0 })),
  "the removal of the label and the node": async (scene, host) => {
    await scene.alter((spec) => withLabel(spec, LABELS.atMostOne.key, "false"));
    await scene.do(scene.cluster.operator.removeNode(scene.cluster.nodeIdOf(host)));
    assert(scene.explain().includes(`on ${host.name} has stopped, or its lease`), "no reason");
  },
  "scaling down and up": async (scene) => {
    for (const count of [0, 1]) await scene.do(scene.cluster.operator.scale(SINGLE, count));
  },
  "removal and creation": async (scene) => {
    await scene.do(scene.cluster.operator.remove(SINGLE));
    await scene.do(scene.cluster.operator.declare(writerSpec(SINGLE, { patience: "0s" })));
  },
  "a restart of the only manager": async (scene, host) => {
    await scene.setAvailability(host, DRAIN);
    scene.cluster.machine("m1").kill();
    scene.cluster.machine("m1").start();
  },
};

for (const [name, act] of Object.entries(PATHS)) {
  test(`at most one: after ${name}, the successor still waits for a node that is cut off`, async (t) => {
    const [scene, host] = await Scene.running(writerSpec(SINGLE, { patience: "70s" }));
    scene.cut(host);
    await scene.cluster.sim.advance(5_000);
    await act(scene, host);
    t.deepEqual([await scene.untilRunning(host)], scene.hosts);
  });
}

test("at most one: the only replica waits for a lease in another slot", async (t) => {
  const scene = await Scene.up();
  const { operator, sim } = scene.cluster;
  await scene.do(operator.declare(writerSpec("pair", { replicas: 2, patience: "1m" })), 3_000);
  const host = must(
    scene.hosts.find(({ engine }) => engine.running[0]?.task.slot === 2),
    "host",
  );
  scene.cut(host);
  await scene.do(operator.remove("pair"), 15_000);
  await scene.do(operator.declare(writerSpec("pair")));
  await sim.advance(20_000);
  t.deepEqual(scene.hosts, [host]);
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: a container that has stopped frees its lease at once", async (t) => {
  const [scene, host] = await Scene.running(writerSpec(SINGLE, { patience: "1h", command: [] }));
  await scene.setAvailability(host, DRAIN);
  const next = await scene.untilRunning(host, 3_000);
  next.losePower();
  next.start();
  t.is(await scene.untilRunning(undefined, 15_000), next);
});

test("at most one: a task outlives a restart of its daemon and a change of leader", async (t) => {
  const [scene, host] = await Scene.running(writerSpec(SINGLE, { command: [] }), 3);
  const before = host.engine.running.map(({ id }) => id);
  host.kill();
  host.start();
  await scene.cluster.sim.advance(5_000);
  scene.cluster.leader?.losePower();
  await scene.cluster.sim.advance(30_000);
  t.deepEqual(
    host.engine.running.map(({ id }) => id),
    before,
  );
});

test("at most one: a leader that is cut off with the node does not extend the lease", async (t) => {
  const [scene, host] = await Scene.running(writerSpec(SINGLE), 3);
  scene.cut(host, must(scene.cluster.leader, "no leader"));
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: a lost quorum fails a job's task that exits with 0, and it runs again", async (t) => {
  const replicatedJob = makeReplicatedJob({ maxConcurrent: 1, totalCompletions: 1 });
  const spec = { ...writerSpec(SINGLE, { command: [] }), replicated: undefined, replicatedJob };
  const [scene] = await Scene.running(spec);
  const { cluster } = scene;
  cluster.machine("m1").losePower();
  await cluster.sim.advance(12_000);
  t.deepEqual(scene.hosts, []);
  cluster.machine("m1").start();
  await scene.untilRunning();
  const failed = cluster.view((tx) =>
    tx.tasks.all().find(({ status }) => status.state === TaskState.FAILED),
  );
  t.regex(failed?.status.err ?? "", /^stopped: its node could not renew the lease/);
});

test("at most one: a node that misses a shorter patience keeps its longer lease", async (t) => {
  const [scene, host] = await Scene.running(writerSpec(SINGLE, { patience: "90s" }));
  await scene.alter((spec) => withLabel(spec, LABELS.patience.key, "5s"));
  await scene.cluster.sim.advance(12_000);
  scene.cut(host);
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: a slow clock on the node and a fast one on the leader leave a margin", async (t) => {
  const scene = await Scene.up();
  const { cluster } = scene;
  for (const { engine } of cluster.machines) engine.watchdog.rate = 0.955;
  cluster.machine("m1").process?.clock.skew(1.045);
  await scene.do(cluster.operator.declare(writerSpec(SINGLE, { patience: "3m" })));
  const host = await scene.untilRunning();
  scene.cut(host);
  t.deepEqual([await scene.untilRunning(host, 300_000)], scene.hosts);
});

test("at most one: a response that reaches a frozen daemon late does not start the task", async (t) => {
  const scene = await Scene.up();
  const { cluster } = scene;
  const holder = (): SimMachine | undefined => {
    const [id = ""] = cluster.view((tx) => TASK_LEASES.keys(tx));
    const nodeId = cluster.view((tx) => TASK_LEASES.get(tx, id)?.nodeId);
    return cluster.machines.find((machine) => cluster.nodeIdOf(machine) === nodeId);
  };
  await cluster.sim.finish(cluster.operator.declare(writerSpec(SINGLE)));
  await cluster.sim.runUntil(() => holder() !== undefined, LIMIT_MS, "a lease");
  const late = must(holder(), "no lease");
  late.pause();
  const next = await scene.untilRunning();
  scene.cut(late);
  late.resume();
  await cluster.sim.advance(5_000);
  t.deepEqual(scene.hosts, [next]);
});

test("at most one: a node whose engine cannot confirm the stop keeps the lease", async (t) => {
  const [scene, host] = await Scene.running();
  host.engine.setHung(true);
  await scene.setAvailability(host, DRAIN);
  await scene.cluster.sim.advance(90_000);
  t.deepEqual(scene.hosts, [host]);
  host.engine.setHung(false);
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: a forced cluster whose log lacks the lease waits for it all the same", async (t) => {
  const scene = await Scene.up(3);
  const { cluster } = scene;
  const stale = must(
    cluster.machines.find((machine) => machine !== cluster.leader),
    "no follower",
  );
  const spec = writerSpec(SINGLE, { patience: "1m" });
  await scene.do(cluster.operator.declare({ ...spec, replicated: { replicas: 0 } }));
  stale.pause();
  scene.cut(stale);
  await scene.do(cluster.operator.scale(SINGLE, 1));
  const host = await scene.untilRunning();
  for (const machine of cluster.machines.slice(0, 3)) if (machine !== stale) machine.losePower();
  cluster.network.links.heal();
  scene.cut(host);
  stale.resume();
  await cluster.force(stale);
  await cluster.sim.advance(15_000);
  await scene.do(cluster.operator.scale(SINGLE, 1), 15_000);
  t.regex(scene.explain(), /the leases from before the swarm's recovery run out at/);
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: the first task with the label waits for its predecessor without one", async (t) => {
  const { key } = LABELS.atMostOne;
  const [scene, host] = await Scene.running(withLabel(writerSpec(SINGLE), key, "false"));
  scene.cut(host);
  await scene.alter((spec) => withLabel(spec, key, "true"));
  await scene.cluster.sim.advance(90_000);
  t.regex(scene.explain(), /which started without a lease, has stopped/);
  scene.cluster.heal();
  await scene.cluster.converge(LIMIT_MS);
});

test("at most one: an older worker gets no task, and an older manager blocks the label", async (t) => {
  const scene = await Scene.up();
  const { cluster } = scene;
  const downgrade = async (name: string): Promise<void> => {
    const machine = cluster.machine(name);
    machine.features = RELEASE_FEATURES.filter((feature) => feature !== FEATURES.atMostOne);
    machine.kill();
    machine.start();
    await cluster.sim.advance(5_000);
  };
  await downgrade("w1");
  await scene.do(cluster.operator.declare(writerSpec("pair", { replicas: 2 })), 3_000);
  t.deepEqual(scene.hosts, [cluster.machine("w2")]);
  await scene.do(cluster.operator.remove("pair"));
  await downgrade("m1");
  await t.throwsAsync(cluster.sim.finish(cluster.operator.declare(writerSpec(SINGLE))), {
    message: /cannot use at-most-one tasks: not supported by manager m1/,
  });
});

test("at most one: an evicted task keeps its lease while its container runs, also without a journal", async (t) => {
  const spec = writerSpec(SINGLE, { patience: "1m", graceMs: 30_000 });
  const [scene, host] = await Scene.running(spec);
  const { cluster } = scene;
  const { store } = must(cluster.managers[0], "no manager");
  host.kill();
  host.disk("tasks").erase("task/");
  await scene.setAvailability(host, PAUSE);
  await scene.do(
    store.update((tx) => {
      const task = must(tx.tasks.all()[0], "no task");
      tx.update("task", { ...task, status: { ...task.status, state: TaskState.REJECTED } });
    }),
  );
  host.start();
  t.deepEqual([await scene.untilRunning(host)], scene.hosts);
});

test("at most one: a task that can run on no other node restarts when its node reconnects", async (t) => {
  const [scene, host] = await Scene.running();
  for (const other of scene.cluster.machines)
    if (other !== host) await scene.setAvailability(other, PAUSE);
  scene.cut(host);
  await scene.cluster.sim.advance(40_000);
  t.deepEqual(scene.hosts, []);
  scene.cluster.network.links.heal();
  t.is(await scene.untilRunning(undefined, 20_000), host);
  t.is(host.engine.running.length, 1);
});

test("at most one: a successor on a node that was cut off before keeps running", async (t) => {
  const [scene, first] = await Scene.running(writerSpec(SINGLE, { command: [] }));
  scene.cut(first);
  const second = await scene.untilRunning(first);
  scene.cluster.network.links.heal();
  scene.cut(second);
  t.is(await scene.untilRunning(second), first);
  const before = first.engine.running.map(({ id }) => id);
  scene.cluster.network.links.heal();
  await scene.cluster.sim.advance(40_000);
  t.deepEqual(
    scene.hosts.flatMap(({ engine }) => engine.running.map(({ id }) => id)),
    before,
  );
});

test("at most one: a task whose node reaches the forced cluster in time keeps running", async (t) => {
  const [scene, host] = await Scene.running(writerSpec(SINGLE, { patience: "30s" }));
  const { cluster } = scene;
  const before = host.engine.running.map(({ id }) => id);
  await cluster.force(cluster.machine("m1"));
  await cluster.sim.advance(40_000);
  t.deepEqual(
    host.engine.running.map(({ id }) => id),
    before,
  );
});

test("at most one: removing the label replaces the task as soon as the old one has stopped", async (t) => {
  const [scene] = await Scene.running(writerSpec(SINGLE, { patience: "1h", command: [] }));
  await scene.alter((spec) => withLabel(spec, LABELS.atMostOne.key, "false"));
  const { engine } = await scene.untilRunning(undefined, 3_000);
  t.false(engine.running.some(({ task }) => needsLease(task)));
});
