import test from "ava";
import { PROJECTS } from "../../../src/manager/replicated-store/records/project-records.ts";
import {
  makePendingChange,
  makeProjectRecord,
  makeProjectState,
  makeUpdateServiceRequest,
} from "../../../src/model/generated/types.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { explainRoutes } from "../../../src/model/proxy/status-text.ts";
import { ControlService } from "../../../src/wire/generated/services.ts";
import { withReplicas } from "../../manager/support/cluster.ts";
import { RolloutScene } from "./rollout-scene.ts";

const NAME = "shop.example.org";
const ROUTE = { "skein.route": NAME };
const ALLOW = { "skein.route.allow": "192.0.2.7" };
const [BLUE, GREEN] = [
  [3, 0],
  [0, 3],
];

async function relabel(
  scene: RolloutScene,
  serviceId: string,
  own: object,
  replicas = 1,
): Promise<void> {
  const { spec: old, meta } = scene.service(serviceId);
  const labels = { [STACK_LABEL]: "shop", ...own };
  const spec = withReplicas(replicas)({ ...old, annotations: { ...old.annotations, labels } });
  await scene.call(
    ControlService.UpdateService,
    makeUpdateServiceRequest({ serviceId, serviceVersion: meta.version, spec }),
  );
  await scene.settle();
}

/** Blue has the route, and is the younger one. */
async function start(settings = {}): Promise<RolloutScene> {
  const scene = await RolloutScene.start();
  await scene.route("green", "");
  await scene.settle();
  await scene.route("blue", "");
  await scene.settle();
  await relabel(scene, "blue", { ...ROUTE, ...settings });
  return scene;
}

const served = (scene: RolloutScene): number[] =>
  ["blue", "green"].map((name) => scene.serving(`tasks.${name}.`));

test("route moves: one revision moves a name, when its service drops it", async (t) => {
  const scene = await start();
  const count = scene.revisions.length;
  await t.throwsAsync(relabel(scene, "green", { ...ROUTE, [STACK_LABEL]: "blog" }), {
    message: /already routed/,
  });

  await relabel(scene, "green", ROUTE);
  t.deepEqual(served(scene), BLUE);
  await relabel(scene, "blue", {});

  t.deepEqual([served(scene), scene.revisions.length], [GREEN, count + 1]);
});

test("route moves: the old service stays protected, and serves until the new one runs", async (t) => {
  const scene = await start({ "skein.route.allow": "192.0.2.7" });
  await relabel(scene, "green", ROUTE, 0);

  await relabel(scene, "blue", {});
  scene.restartRollout();
  await scene.settle();

  t.deepEqual([served(scene), scene.serving("192.0.2.7")], [BLUE, 3]);
  t.regex(explainRoutes(scene.status, "green").join(), /has not moved to green yet/);
  await relabel(scene, "green", ROUTE);
  t.deepEqual([served(scene), scene.serving("192.0.2.7")], [GREEN, 0]);
});

test("route moves: further updates of the old service do not end the wait", async (t) => {
  const scene = await start(ALLOW);
  await relabel(scene, "green", ROUTE, 0);

  for (const replicas of [1, 2, 3]) await relabel(scene, "blue", {}, replicas);

  t.deepEqual([served(scene), scene.serving("192.0.2.7")], [BLUE, 3]);
});

test("route moves: a name stays only while a deployment owes it to another service", async (t) => {
  const scene = await start();
  const owe = async (routes: string[]): Promise<void> => {
    const state = makeProjectState({ pending: [makePendingChange({ service: "front", routes })] });
    await scene.sim.finish(
      scene.store.update((tx) =>
        PROJECTS.put(tx, "shop", makeProjectRecord({ name: "shop", state })),
      ),
    );
    await scene.settle();
  };
  await owe([NAME]);

  await relabel(scene, "blue", {});
  t.deepEqual(served(scene), BLUE);

  await owe([]);
  t.is(scene.serving(NAME), 0);
  await owe([NAME]);
  t.is(scene.serving(NAME), 0);
});

test("route moves: a waiting service does not get a name whose protection has failed", async (t) => {
  const scene = await start(ALLOW);
  await relabel(scene, "green", ROUTE);

  await scene.updateService("blue", (spec) => {
    const labels = { ...spec.annotations.labels, "skein.route.auth": "lost" };
    return { ...spec, annotations: { ...spec.annotations, labels } };
  });
  await scene.settle();
  t.deepEqual(served(scene), [0, 0]);

  await relabel(scene, "blue", { ...ROUTE, ...ALLOW });
  t.deepEqual(served(scene), BLUE);
});

test("route moves: a protected name stays with its service when the proxy is enabled again", async (t) => {
  const scene = await start(ALLOW);
  await relabel(scene, "green", ROUTE);

  for (const value of ["off", "on"]) {
    await scene.set({ "skein.proxy": value });
    await scene.settle();
  }

  t.deepEqual(served(scene), BLUE);
});

test("route moves: the old service's wider protection does not apply to the name", async (t) => {
  const scene = await start(ALLOW);
  await relabel(scene, "green", { ...ROUTE, ...ALLOW }, 0);

  await relabel(scene, "blue", {
    "skein.route": "blog.example.org",
    "skein.route.allow": "192.0.2.0/24",
  });

  t.deepEqual([served(scene), scene.serving("192.0.2.7")], [BLUE, 3]);
  t.is(scene.status.state, "running");
});

test("route moves: the new service's protection applies while the old one serves", async (t) => {
  const scene = await start();
  await relabel(scene, "green", { ...ROUTE, ...ALLOW }, 0);

  await relabel(scene, "blue", {});

  t.deepEqual([served(scene), scene.serving("192.0.2.7")], [BLUE, 3]);
});
