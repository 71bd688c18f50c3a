import test from "ava";
import { must } from "../../src/base/assert.ts";
import { lanesOf } from "../../src/manager/board/lanes.ts";
import { explainService } from "../../src/manager/orchestrator/explain/explain.ts";
import {
  UpdateConfig_FailureAction as FailureAction,
  UpdateStatus_UpdateState as State,
  UpdateServiceRequest_Rollback,
  makeAnnotations,
  makeContainerSpec,
  makeGlobalService,
  makePlacement,
  makeReplicatedService,
  makeServiceSpec,
  makeTaskSpec,
  makeUpdateConfig,
  makeUpdateServiceRequest,
  type Service,
  type ServiceSpec,
  type TaskSpec,
} from "../../src/model/generated/types.ts";
import { earlyPullOf } from "../../src/model/labels/early-pull.ts";
import { FEATURES, RELEASE_FEATURES, hasFeature } from "../../src/model/node/features.ts";
import { durationOf } from "../../src/model/time.ts";
import { TaskCounts } from "../../src/node/monitor/task-counts.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCluster } from "../simulator/cluster.ts";
import type { SimMachine } from "../simulator/machine.ts";
import { forSeeds } from "../support/seeds.ts";

const PULL_MS = 3000;
const HANG_MS = 3_600_000;
const LIMIT_MS = 60_000;
const PASSWORD = "c2VjcmV0";

/** A cluster that runs `web` with `app:1`. Every other image takes `PULL_MS` to pull. */
class Scene {
  readonly cluster: SimCluster;
  /** Each request to the registry, as `NODE IMAGE`. */
  readonly requests: string[] = [];
  registry: (node: string, image: string, auth: string) => number | string = () => PULL_MS;

  constructor(cluster: SimCluster) {
    this.cluster = cluster;
    for (const { name, engine } of cluster.machines) {
      engine.images.add("app:1");
      engine.registry = (image, auth) => {
        this.requests.push(`${name} ${image}`);
        return this.registry(name, image, auth);
      };
    }
  }

  static async boot(
    { seed = 1, managers = 1, workers = 2, replicas = managers + workers }: Record<string, number>,
    spec: Partial<ServiceSpec> = {},
  ): Promise<Scene> {
    const cluster = await SimCluster.boot(seed, { managers, workers });
    const scene = new Scene(cluster);
    const base = {
      annotations: makeAnnotations({ name: "web" }),
      task: taskSpec("app:1"),
      update: makeUpdateConfig({ parallelism: 1, monitor: durationOf(0) }),
      replicated: spec.global ? undefined : makeReplicatedService({ replicas }),
    };
    await cluster.sim.finish(cluster.operator.declare(makeServiceSpec({ ...base, ...spec })));
    await cluster.converge(LIMIT_MS);
    return scene;
  }

  get service(): Service {
    return must(
      this.cluster.view((tx) => tx.services.byName("web")),
      "no service",
    );
  }

  get message(): string {
    return this.service.updateStatus?.message ?? "";
  }

  get pulling(): readonly string[] {
    return this.#fromEach(({ name, engine }) => engine.pulling.map((image) => `${name} ${image}`));
  }

  get runningIds(): readonly string[] {
    return this.#fromEach(({ engine }) => engine.running.map(({ task }) => task.id));
  }

  get explanation(): string {
    const { sim } = this.cluster;
    return this.cluster.view((tx) => explainService(tx, this.service.id, sim.wallMs)).join("\n");
  }

  nodesRunning(image: string): readonly string[] {
    return this.#fromEach(({ name, engine }) =>
      engine.running.filter(({ task }) => task.spec.container?.image === image).map(() => name),
    );
  }

  update(image: string): Promise<void> {
    const { sim, operator } = this.cluster;
    return sim.finish(operator.alter("web", (spec) => ({ ...spec, task: taskSpec(image) })));
  }

  async rollBack(): Promise<void> {
    const { sim, operator } = this.cluster;
    const { id: serviceId, meta, spec } = this.service;
    const rollback = UpdateServiceRequest_Rollback.PREVIOUS;
    const request = { serviceId, serviceVersion: meta.version, spec, rollback };
    await sim.finish(
      operator.call(ControlService.UpdateService, makeUpdateServiceRequest(request)),
    );
  }

  until(isDone: () => boolean, limitMs = LIMIT_MS): Promise<void> {
    const { cluster } = this;
    return cluster.sim.runUntil(() => cluster.leader !== undefined && isDone(), limitMs);
  }

  untilState(state: State, limitMs?: number): Promise<void> {
    return this.until(() => this.service.updateStatus?.state === state, limitMs);
  }

  async downgrade(name: string): Promise<void> {
    const machine = this.cluster.machine(name);
    machine.features = RELEASE_FEATURES.filter((each) => each !== FEATURES.earlyPulls);
    machine.kill();
    machine.start();
    const nodeId = this.cluster.nodeIdOf(machine);
    await this.until(() =>
      this.cluster.view((tx) => !hasFeature(tx.nodes.get(nodeId), FEATURES.earlyPulls)),
    );
  }

  #fromEach(read: (machine: SimMachine) => readonly string[]): readonly string[] {
    return this.cluster.machines.flatMap(read).sort();
  }
}

function taskSpec(image: string): TaskSpec {
  const pullOptions = { registryAuth: PASSWORD };
  return makeTaskSpec({ container: makeContainerSpec({ image, pullOptions }) });
}

for (const [mode, spec] of Object.entries({
  replicated: {},
  global: { global: makeGlobalService() },
})) {
  test.serial(`early pulls: five nodes of a ${mode} service pull at a time`, async (t) => {
    const scene = await Scene.boot({ workers: 6 }, spec);
    const before = scene.runningIds;

    await scene.update("app:2");
    await scene.cluster.sim.advance(PULL_MS / 2);
    t.is(scene.pulling.length, 5);
    const counts = new TaskCounts();
    for (const task of scene.cluster.view((tx) => tx.tasks.all())) counts.add(task, 1);
    t.is(counts.pullsByState.get("pulling"), 5);
    t.deepEqual(scene.runningIds, before);
    const progress = /New image: pulling on (\w+, ){4}\w+; queued on \w+, \w+\./;
    t.regex(scene.explanation, progress);
    const { cluster, service } = scene;
    t.regex(cluster.view((tx) => lanesOf(tx, service, cluster.sim.wallMs)).rollout, progress);

    await scene.until(() => scene.nodesRunning("app:2").length > 0);
    t.is(scene.pulling.length, 2);
    await scene.untilState(State.COMPLETED);
    t.is(scene.requests.length, 7);
  });
}

test.serial(
  "early pulls: only the service's node gets credentials, and keeps the task",
  async (t) => {
    const scene = await Scene.boot({ replicas: 1 });
    const { sim, operator, machines } = scene.cluster;
    const [node] = scene.nodesRunning("app:1");
    // Without the image, an empty node would be the better choice.
    const placement = {
      constraints: [`node.hostname==${node}`],
      preferences: [],
      platforms: [],
      maxReplicas: 0,
    };
    const annotations = makeAnnotations({ name: "other" });
    const task = { ...taskSpec("app:1"), placement };
    await sim.finish(operator.declare({ ...scene.service.spec, annotations, task }));
    await scene.cluster.converge(LIMIT_MS);
    const logged: string[] = [];
    sim.logBook.onLine((line) => logged.push(JSON.stringify(line)));
    scene.registry = (_node, _image, auth) => (auth === PASSWORD ? PULL_MS : "unauthorized");

    await scene.update("app:2");
    await scene.untilState(State.COMPLETED);

    t.deepEqual(scene.requests, [`${node} app:2`]);
    t.deepEqual(scene.nodesRunning("app:2"), [node]);
    const journal = must(
      machines.find(({ name }) => name === node),
      "no machine",
    ).disk("tasks");
    const stored = [...journal.contents.values()].map((value) => Buffer.from(value).toString());
    t.true(stored.some((text) => text.includes("app:2")));
    t.false([...logged, ...stored].some((text) => text.includes(PASSWORD)));
  },
);

for (const [action, state, message] of [
  ["PAUSE", State.PAUSED, /^update paused due to failure to pull the image on \w+: not found$/],
  ["CONTINUE", State.PAUSED, /^update paused due to failure to pull the image on \w+: not found$/],
  [
    "ROLLBACK",
    State.ROLLBACK_COMPLETED,
    /^rollback completed after failure to pull the image on \w+: not found$/,
  ],
] as const) {
  test.serial(
    `early pulls: a mistyped tag stops no task, also on an old node (${action})`,
    async (t) => {
      const update = makeUpdateConfig({ parallelism: 0, failureAction: FailureAction[action] });
      const scene = await Scene.boot({}, { update });
      await scene.downgrade("w1");
      const before = scene.runningIds;
      scene.registry = () => "not found";

      await scene.update("app:typo");
      await scene.untilState(state);
      await scene.cluster.sim.advance(PULL_MS);

      t.regex(scene.message, message);
      t.deepEqual(scene.runningIds, before);
      t.deepEqual(
        scene.cluster.view((tx) => tx.tasks.all().filter(earlyPullOf)),
        [],
      );

      // A failure is not remembered when the same spec returns.
      scene.registry = () => PULL_MS;
      if (action === "ROLLBACK") await scene.update("app:typo");
      else for (let count = 0; count < 2; count++) await scene.rollBack();
      await scene.until(() => scene.nodesRunning("app:typo").length === 3);
    },
  );
}

test.serial(
  "early pulls: a mistyped tag stops no task that must move to another node",
  async (t) => {
    const scene = await Scene.boot({ replicas: 1 });
    const { sim, operator } = scene.cluster;
    const [before, [node]] = [scene.runningIds, scene.nodesRunning("app:1")];
    const placement = makePlacement({ constraints: [`node.hostname!=${node}`] });
    const moveTo = (image: string): Promise<void> =>
      sim.finish(
        operator.alter("web", (spec) => ({ ...spec, task: { ...taskSpec(image), placement } })),
      );
    scene.registry = (_node, image) => (image === "app:typo" ? "not found" : PULL_MS);

    await moveTo("app:typo");
    await scene.untilState(State.PAUSED);
    t.deepEqual(scene.runningIds, before);

    await moveTo("app:2");
    await scene.untilState(State.COMPLETED);
    t.notDeepEqual(scene.nodesRunning("app:2"), [node]);
  },
);

test.serial(
  "early pulls: hanging pulls delay only their own nodes, until the update limit",
  async (t) => {
    const annotations = makeAnnotations({ name: "web", labels: { "skein.update.limit": "70s" } });
    const scene = await Scene.boot({ workers: 5 }, { annotations });
    scene.registry = () => (scene.requests.length <= 5 ? HANG_MS : PULL_MS);

    await scene.update("app:2");
    await scene.until(() => scene.nodesRunning("app:2").length === 1, 2 * LIMIT_MS);
    t.regex(scene.explanation, /New image: pulling for over a minute on (\w+, ){4}\w+\./);

    await scene.untilState(State.PAUSED);
    t.regex(scene.message, /failure to pull the image on \w+: it did not finish within 1.2 min$/);
    t.is(scene.nodesRunning("app:1").length, 5);
    await scene.until(() => scene.pulling.length === 0);
  },
);

test.serial(
  "early pulls: scaling continues them, and a new image, rollback or removal cancels them",
  async (t) => {
    const scene = await Scene.boot({ workers: 1, replicas: 4 });
    const { sim, operator } = scene.cluster;
    const untilPulling = (...pulls: readonly string[]): Promise<void> =>
      scene.until(() => scene.pulling.join() === pulls.join());
    scene.registry = () => HANG_MS;

    await scene.update("app:2");
    await untilPulling("m1 app:2", "w1 app:2");
    await scene.rollBack();
    await untilPulling();

    await scene.update("app:3");
    await untilPulling("m1 app:3", "w1 app:3");
    await sim.finish(operator.scale("web", 5));
    await sim.advance(PULL_MS);
    // The new replica pulls for itself.
    t.is(scene.requests.filter((each) => each.endsWith("app:3")).length, 3);

    await scene.update("app:4");
    await scene.until(() => scene.pulling.every((each) => each.endsWith("app:4")));
    await sim.finish(operator.remove("web"));
    await untilPulling();
  },
);

test.serial(
  "early pulls: they continue under a new leader, and resume after a restart",
  async (t) => {
    await forSeeds(t, 3, async (seed) => {
      const scene = await Scene.boot({ seed, managers: 3, workers: 1 });
      const { cluster } = scene;
      const leader = must(cluster.leader, "no leader");

      await scene.update("app:2");
      // The leader fails before the requests, during the pulls, or with the reports.
      await cluster.sim.advance([30, PULL_MS / 2, PULL_MS + 50][seed % 3] ?? 0);
      leader.kill();
      leader.start();
      await scene.untilState(State.COMPLETED);

      const others = cluster.machines.filter((each) => each !== leader);
      for (const { name } of others)
        t.is(scene.requests.filter((each) => each === `${name} app:2`).length, 1);
      t.is(scene.nodesRunning("app:2").length, 4);
    });
  },
);

test.serial(
  "early pulls: the update does not wait for a node that fails during its pull",
  async (t) => {
    const scene = await Scene.boot({});
    scene.registry = (node) => (node === "w1" ? HANG_MS : PULL_MS);

    await scene.update("app:2");
    await scene.until(() => scene.pulling.length === 3);
    scene.cluster.machine("w1").losePower();
    await scene.untilState(State.COMPLETED);

    t.is(scene.nodesRunning("app:2").length, 3);
  },
);

test.serial(
  "early pulls: parallelism 0 stops no task until the slowest node has pulled",
  async (t) => {
    const scene = await Scene.boot({}, { update: makeUpdateConfig({ parallelism: 0 }) });
    const before = scene.runningIds;
    scene.registry = (node) => (node === "w1" ? 2 * PULL_MS : 0);

    await scene.update("app:2");
    await scene.cluster.sim.advance(PULL_MS);

    t.deepEqual(scene.runningIds, before);
    await scene.until(() => scene.nodesRunning("app:2").length === 3);
  },
);

for (const [old, pulling] of [
  ["w1", ["m1 app:2", "w2 app:2"]],
  ["m1", []],
] as const) {
  test.serial(`early pulls: an update completes with an earlier release on ${old}`, async (t) => {
    const scene = await Scene.boot({});
    await scene.downgrade(old);

    await scene.update("app:2");
    await scene.cluster.sim.advance(PULL_MS / 2);

    // Without early pulls, the first task has been replaced.
    if (pulling.length > 0) t.deepEqual(scene.pulling, pulling);
    else t.is(scene.nodesRunning("app:1").length, 2);
    await scene.untilState(State.COMPLETED);
  });
}
