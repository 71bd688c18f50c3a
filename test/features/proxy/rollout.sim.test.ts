import test from "ava";
import { WITHDRAWAL_LIMIT_MS } from "../../../src/manager/overlays/withdrawals.ts";
import {
  NodeSpec_Availability,
  TaskState,
  makeSiteCertificate,
  type Task,
} from "../../../src/model/generated/types.ts";
import { CERTIFICATES, storeKey } from "../../../src/features/proxy/manager/issuance/records.ts";
import { reserving } from "../../board/scene.ts";
import { webService, withImage, withReplicas } from "../../manager/support/cluster.ts";
import { forSeeds } from "../../support/seeds.ts";
import { RolloutScene, routedSpec } from "./rollout-scene.ts";

const MINUTE_MS = 60_000;
const hasBadImage = ({ spec }: Task): boolean => spec.container?.image === "bad:1";
const secretCount = ({ store }: RolloutScene): number => store.view((tx) => tx.secrets.size);

/** Records the least number of proxies that serve at any time. */
function watchServing(scene: RolloutScene): () => number {
  let least = Infinity;
  scene.store.onCommit(() => {
    const nodes = scene.proxyTasks.filter((task) => task.desiredState === TaskState.RUNNING);
    least = Math.min(least, new Set(nodes.map(({ nodeId }) => nodeId)).size);
  });
  return () => least;
}

test("rollout: a new route reaches every node, and no node is ever without a proxy", async (t) => {
  const scene = await RolloutScene.start();
  const least = watchServing(scene);

  await scene.route("web", "shop.example.org");
  await scene.settle();

  t.is(scene.serving("tasks.web.shop."), 3);
  t.deepEqual([scene.networkIds, scene.revisions.length, least()], [["shop"], 2, 3]);
  t.like(scene.status, { state: "running", routes: [{ healthyTasks: 2, desiredTasks: 2 }] });
});

test("rollout: scaling, an update, a new network and a new leader do not restart the proxy", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("front", "10.0.2.0/24");
  await scene.route("web", "shop.example.org", ["front"]);
  await scene.settle();
  const before = scene.proxyTasks;

  for (const change of [withReplicas(9), withReplicas(1), withImage("app:2")]) {
    await scene.updateService("web", change);
    await scene.settle();
  }
  await scene.updateService("web", (spec) => {
    const networks = spec.task.networks.flatMap((each) => [{ ...each, target: "shop" }, each]);
    return { ...spec, task: { ...spec.task, networks } };
  });
  scene.restartRollout();
  await scene.sim.advance(2 * MINUTE_MS);

  t.deepEqual(scene.proxyTasks, before);
});

test("rollout: routes that arrive while tasks start share the next revision", async (t) => {
  const scene = await RolloutScene.start();
  scene.agents.stepMs = 2000;

  for (let index = 0; index < 100; index++) {
    await scene.route(`web${index}`, `w${index}.example.org`);
    await scene.sim.advance(100);
  }
  await scene.sim.advance(MINUTE_MS);

  t.is(scene.serving("w99.example.org"), 3);
  t.true(scene.revisions.length <= 10, `${scene.revisions.length} revisions`);
  t.is(secretCount(scene), 2);
});

test("rollout: a rejected revision replaces no task, and is retried ever more rarely", async (t) => {
  const scene = await RolloutScene.start();
  const before = scene.proxyTasks;
  scene.agents.shouldReject = hasBadImage;

  await scene.set({ "skein.proxy.image": "bad:1" });
  await scene.sim.advance(4 * MINUTE_MS);
  t.is(scene.revisions.length, 3);
  t.like(scene.status, {
    state: "failed",
    problems: [{ title: "The proxy's latest change was rolled back" }],
  });

  for (let minutes = 4; minutes < 60; minutes += 4) {
    scene.restartRollout();
    await scene.sim.advance(4 * MINUTE_MS);
  }
  // Attempts after 0, 5, 10, 20 and 40 minutes.
  t.is(scene.revisions.length, 1 + 2 * 5);
  t.deepEqual(scene.proxyTasks, before);

  await scene.set({ "skein.proxy.image": "good:2" });
  await scene.settle();
  t.like(scene.status, { state: "running", problems: [] });
});

test("rollout: changes during a failing update never make it the target of a rollback", async (t) => {
  await forSeeds(t, 8, async (seed) => {
    const scene = await RolloutScene.start(seed);
    const before = scene.proxyTasks;
    const random = scene.sim.fork("delays");
    scene.agents.shouldReject = hasBadImage;
    scene.agents.stepMs = seed % 2 === 0 ? 200 : 40_000;

    await scene.set({ "skein.proxy.image": "bad:1" });
    for (let index = 0; index < 10; index++) {
      await scene.sim.advance(random.below(seed % 2 === 0 ? 1000 : 50_000));
      await scene.route(`web${index}`, `w${index}.example.org`);
    }
    await scene.sim.advance(4 * MINUTE_MS);

    t.deepEqual(scene.proxyTasks, before);
    t.is(scene.proxy?.spec.task.container?.image, before[0]?.spec.container?.image);
  });
});

test("rollout: a node on which new tasks fail keeps its proxy and does not block the others", async (t) => {
  const scene = await RolloutScene.start();
  scene.agents.shouldReject = ({ nodeId }) => nodeId === "n3";

  await scene.route("web", "shop.example.org");
  await scene.settle();

  t.deepEqual([scene.serving("shop.example.org"), scene.proxyTasks.length], [2, 3]);
});

test("rollout: a paused node stops serving once its routes are outdated", async (t) => {
  const scene = await RolloutScene.start();
  const availability = NodeSpec_Availability.PAUSE;
  await scene.setNode("n3", (node) => ({ ...node, spec: { ...node.spec, availability } }));
  await scene.settle();
  t.is(scene.proxyTasks.length, 3);

  await scene.route("web", "shop.example.org");
  await scene.settle();

  t.deepEqual(scene.proxyTasks.map(({ nodeId }) => nodeId).sort(), ["n1", "n2"]);
});

test("rollout: other fields of the service keep a user's changes, and a removed service returns", async (t) => {
  const scene = await RolloutScene.start();
  const { id } = scene.proxy!;
  await scene.updateService(id, (spec) => {
    const container = { ...spec.task.container!, image: "other:1", hostname: "edge" };
    return { ...spec, task: { ...spec.task, container } };
  });
  await scene.route("web", "shop.example.org");
  await scene.settle();
  t.like(scene.proxy?.spec.task.container, { image: "caddy:2.11.9-alpine", hostname: "edge" });

  await scene.remove(id);
  await scene.settle();
  t.is(scene.serving("shop.example.org"), 3);
});

test("rollout: disabling removes the service and its secrets", async (t) => {
  const scene = await RolloutScene.start();
  await scene.route("web", "shop.example.org");
  await scene.settle();

  await scene.set({ "skein.proxy": "off" });
  await scene.settle();

  t.deepEqual([scene.proxy, secretCount(scene)], [undefined, 0]);
});

test("rollout: 250 routes with large certificates fit, and only the largest certificate is left out", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("big", "10.1.0.0/16");
  for (let index = 0; index < 250; index++) {
    const [id, name] = [`c${index}`, `${"w".repeat(50)}${index}.example.org`];
    const chain = `${"x".repeat(64)}\n`.repeat(index === 7 ? 2000 : 64);
    await scene.createService(
      webService(0, { id: `web${index}`, spec: routedSpec(`web${index}`, name, ["big"]) }),
    );
    await scene.sim.finish(
      scene.store.update((tx) => {
        storeKey(tx, id, "k".repeat(241));
        CERTIFICATES.write(
          tx,
          id,
          makeSiteCertificate({ id, names: [name], chain, keySecretId: id, notAfterMs: 2 ** 42 }),
        );
      }),
    );
  }
  await scene.settle();

  t.deepEqual(
    ['"tags":["c249"]', '"tags":["c7"]'].map((text) => scene.serving(text)),
    [3, 0],
  );
  t.like(scene.status.problems, [{ serviceIds: ["web7"] }]);
});

test("rollout: a proxy that fits on no node points to its tasks, not to Caddy's log", async (t) => {
  const scene = await RolloutScene.start();
  const { resources } = reserving(2 ** 50).task;
  await scene.updateService(scene.proxy!.id, (spec) => ({
    ...spec,
    task: { ...spec.task, resources },
  }));
  await scene.route("web", "shop.example.org");
  await scene.sim.advance(MINUTE_MS);

  const [problem] = scene.status.problems;
  t.regex(problem?.detail ?? "", /insufficient resources/);
  t.is(problem?.command, "skein service ps --no-trunc skein-proxy");
});

test.serial("rollout: a new network waits until the replaced proxies are withdrawn", async (t) => {
  const scene = await RolloutScene.start();
  await scene.addNetwork("blog", "10.0.2.0/24");
  await scene.route("web", "shop.example.org:80");
  await scene.sim.runUntil(() => scene.serving("shop.example.org") === 3, 20_000);

  await scene.route("blog", "blog.example.org:80", ["blog"]);
  await scene.sim.advance(WITHDRAWAL_LIMIT_MS);
  t.deepEqual(scene.networkIds, ["shop"]);

  await scene.settle();
  t.is(scene.serving("blog.example.org"), 3);
});
