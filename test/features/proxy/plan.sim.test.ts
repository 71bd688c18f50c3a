import test from "ava";
import {
  makeCheckStackRequest,
  makePlanRequest,
  makeServiceChange,
  type PlanRequest,
} from "../../../src/model/generated/types.ts";
import { planRequest } from "../../../src/features/plans/node/plan-request.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { webService } from "../../manager/support/cluster.ts";
import { RolloutScene, routedSpec } from "./rollout-scene.ts";

/** Returns the actions on the proxy's service and tasks. */
async function plan(
  { store, process }: RolloutScene,
  request: Partial<PlanRequest>,
): Promise<readonly string[]> {
  // The plan imports the proxy's code, and the simulation cannot wait for an import.
  const deps = {
    store,
    clock: realClock,
    entropy: process.entropy,
    log: process.log,
    members: () => [],
  };
  const { objects, tasks } = await planRequest(
    deps,
    makePlanRequest(request),
    new AbortController().signal,
  );
  return [...objects, ...tasks].flatMap((each) =>
    each.name.startsWith("skein-proxy") ? each.action + ("reason" in each ? each.reason : "") : [],
  );
}

test.serial("plan: shows the proxy's update for a new route, and for nothing else", async (t) => {
  const scene = await RolloutScene.start();
  const create = (routes: string) => {
    const { spec } = webService(1, { spec: routedSpec("web", routes) });
    return plan(scene, { services: [makeServiceChange({ spec })] });
  };

  t.deepEqual(await create(""), []);
  t.deepEqual(await create("shop.example.org:80"), ["update", "replace", "replace", "replace"]);
  t.is(scene.revisions.length, 1);
});

test.serial("plan: shows the tasks that disabling and enabling the proxy affect", async (t) => {
  const scene = await RolloutScene.start();
  const enable = () => plan(scene, { cluster: { labels: { "skein.proxy": "on" } } });

  t.deepEqual(await enable(), []);
  t.deepEqual(await plan(scene, { cluster: { labels: {} } }), ["remove", "stop", "stop", "stop"]);
  await scene.set({ "skein.proxy": "off" });
  await scene.settle();
  t.deepEqual(await enable(), ["create", "start", "start", "start"]);
});

test.serial("plan: the removal of the proxy's service is refused like the real one", async (t) => {
  const scene = await RolloutScene.start();
  const stack = makeCheckStackRequest({ removedServiceIds: [scene.proxy!.id] });

  await t.throwsAsync(plan(scene, { stack }), { message: /"skein proxy disable"/ });
});
