import test from "ava";
import {
  makeAnnotations,
  makeConfig,
  makeConfigSpec,
  type ServiceSpec,
} from "../../../src/model/generated/types.ts";
import { withReplicaCount } from "../../../src/model/labels/autoscaling.ts";
import { STACK_LABEL } from "../../../src/model/labels/stack-labels.ts";
import { withStop, withoutStop } from "../../../src/model/task/stopped.ts";
import { RolloutScene, routedSpec } from "./rollout-scene.ts";

const MAINTENANCE = "down for maintenance";

function addConfig(scene: RolloutScene, name: string, data: Uint8Array): Promise<void> {
  const spec = makeConfigSpec({ annotations: makeAnnotations({ name }), data });
  return scene.sim.finish(
    scene.store.update((tx) => tx.create("config", makeConfig({ id: name, spec }))),
  );
}

function withPage(name: string, page: string, more = {}): Partial<ServiceSpec> {
  const spec = routedSpec(name, `${name}.example.org`);
  const labels = { ...spec.annotations!.labels, "skein.route.page": page, ...more };
  return { ...spec, annotations: { ...spec.annotations!, labels } };
}

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

test("pages: a stop and a scale to 0 are the maintenance mode, and the service keeps its route", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();
  const pagesAfter = async (change: (spec: ServiceSpec) => ServiceSpec): Promise<number> => {
    await scene.updateService("web", change);
    await scene.settle();
    return scene.serving(MAINTENANCE);
  };

  t.is(await pagesAfter(withStop), 3);
  await scene.route("rival", "shop.example.org");
  t.is(await pagesAfter(withoutStop), 0);
  t.is(await pagesAfter((spec) => withReplicaCount(spec, 0)), 3);
  t.is(scene.serving("tasks.rival."), 0);
});

test("pages: a page that is missing, too large, no text or another stack's is refused", async (t) => {
  const scene = await RolloutScene.start();
  await addConfig(scene, "large", encode("x".repeat(16_385)));
  await addConfig(scene, "binary", Uint8Array.of(0xff));
  await addConfig(scene, "fine", encode("ä"));
  const refuses = (spec: Partial<ServiceSpec>, message: RegExp): Promise<unknown> =>
    t.throwsAsync(scene.create(spec), { message });

  await refuses(withPage("web", "none"), /does not exist.*skein config create none/);
  await refuses(withPage("web", "large"), /more than 16384 bytes/);
  await refuses(withPage("web", "binary"), /Save the page as UTF-8/);
  await refuses(
    withPage("web", "fine", { [STACK_LABEL]: "shop" }),
    /not among the service's configs/,
  );
});

test("pages: the newest ones give way if all do not fit, and the status names their routes", async (t) => {
  const scene = await RolloutScene.start();
  for (let index = 0; index < 20; index++) {
    await addConfig(scene, `page${index}`, encode(`<${index}>`.padEnd(16_000, ".")));
    await scene.create(withPage(`web${index}`, `page${index}`));
    await scene.sim.advance(1000);
  }
  await scene.settle();

  t.deepEqual(
    [scene.serving("<17>"), scene.serving("<18>"), scene.serving("tasks.web19.")],
    [3, 0, 3],
  );
  t.deepEqual(
    scene.status.problems.flatMap(({ key }) => (key.startsWith("route-page") ? key : [])),
    ["route-page/web18.example.org", "route-page/web19.example.org"],
  );
});
