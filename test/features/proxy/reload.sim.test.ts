import test from "ava";
import {
  NodeSpec_Availability,
  TaskState,
  makeStoreSnapshot,
  type Task,
} from "../../../src/model/generated/types.ts";
import {
  awaitsReload,
  configIdOf,
  missingNetworks,
  reloadReportOf,
  withReloadReport,
} from "../../../src/model/proxy/reload.ts";
import { forSeeds } from "../../support/seeds.ts";
import { RolloutScene } from "./rollout-scene.ts";
import { adoptTasks } from "../../../src/manager/restore/adopt-tasks.ts";

type Outcome = "loaded" | "failed" | "silent";

/** Adds the agents' reports. `outcomeOf` decides each reload, and `olderNode` reports nothing. */
async function start({
  seed = 1,
  olderNode = "",
  outcomeOf = (_: Task): Outcome => "loaded",
} = {}) {
  const scene = await RolloutScene.start(seed);
  const random = scene.sim.fork("reloads");
  const report = (id: string) =>
    scene.store.update((tx) => {
      const task = tx.tasks.get(id);
      if (task?.status.state !== TaskState.RUNNING || task.nodeId === olderNode) return;
      const last = reloadReportOf(task.status);
      if (last && (!awaitsReload(task) || missingNetworks(task).length > 0)) return;
      const state = last ? outcomeOf(task) : "loaded";
      if (state === "silent") return;
      const configId = state === "failed" ? last!.configId : configIdOf(task.spec)!;
      tx.update("task", { ...task, status: withReloadReport(task.status, { state, configId }) });
    });
  for (const { id } of scene.proxyTasks) await scene.sim.finish(report(id));
  scene.store.onCommit(({ changes }) => {
    for (const { kind, object } of changes) {
      if (kind !== "task" || object.serviceId !== scene.proxy?.id) continue;
      const delayMs = awaitsReload(object) ? 1000 + random.below(1000) : 0;
      scene.process.clock.after(delayMs, () => void report(object.id));
    }
  });
  const ids = scene.proxyTasks.map(({ id }) => id);
  const keptOn = (): string[] =>
    scene.proxyTasks.flatMap(({ id, nodeId }) => (ids.includes(id) ? nodeId : [])).sort();
  return { scene, keptOn };
}

const networksOf = ({ networks }: Task): string[] =>
  networks.map(({ network }) => network.id).sort();

function allow(scene: RolloutScene, ranges: string): Promise<unknown> {
  return scene.updateService("web", (spec) => {
    const labels = { ...spec.annotations.labels, "skein.route.allow": ranges };
    return { ...spec, annotations: { ...spec.annotations, labels } };
  });
}

test("reload: proxies join and leave a route's network in place, also on a paused node", async (t) => {
  const { scene, keptOn } = await start();
  const availability = NodeSpec_Availability.PAUSE;
  await scene.setNode("n3", (node) => ({ ...node, spec: { ...node.spec, availability } }));

  await scene.route("web", "shop.example.org");
  await scene.sim.advance(900);
  t.is(scene.status.state, "updating");
  await scene.settle();
  t.deepEqual([scene.status.state, scene.serving("shop.example.org")], ["running", 3]);
  for (const task of scene.proxyTasks) t.deepEqual(networksOf(task), ["mesh", "shop"]);

  await scene.remove("web");
  await scene.removeNetwork("shop");
  for (const task of scene.proxyTasks) t.deepEqual(networksOf(task), ["mesh"]);
  t.deepEqual(keptOn(), ["n1", "n2", "n3"]);
});

for (const outcome of ["failed", "silent", "older"] as const) {
  test(`reload: only the proxy of a node that is ${outcome} is replaced, and its failure rolls nothing back`, async (t) => {
    const { scene, keptOn } = await start(
      outcome === "older"
        ? { olderNode: "n3" }
        : { outcomeOf: ({ nodeId }) => (nodeId === "n3" ? outcome : "loaded") },
    );
    scene.agents.shouldReject = ({ nodeId }) => nodeId === "n3";

    await scene.route("web", "shop.example.org");
    await scene.sim.advance(outcome === "silent" ? 35_000 : 5000);
    t.deepEqual([scene.serving("shop.example.org"), keptOn().length], [2, 3]);
    t.like(scene.service(scene.proxy!.id).updateStatus, { message: "update in progress" });

    scene.agents.shouldReject = () => false;
    await scene.sim.advance(120_000);
    t.deepEqual([scene.serving("shop.example.org"), keptOn()], [3, ["n1", "n2"]]);
  });
}

test("reload: a restore drops the proxies that have joined a network since the backup", async (t) => {
  const { scene } = await start();
  const backup = makeStoreSnapshot({ services: [scene.proxy!], tasks: scene.proxyTasks });
  t.is(adoptTasks(backup, scene.proxyTasks).tasks.length, 3);

  await scene.route("web", "shop.example.org");
  await scene.settle();

  t.deepEqual(adoptTasks(backup, scene.proxyTasks).tasks, []);
});

test("reload: a new image replaces the proxies", async (t) => {
  const { scene, keptOn } = await start();

  await scene.set({ "skein.proxy.image": "caddy:3" });
  await scene.settle();

  t.deepEqual([scene.proxyTasks.length, keptOn()], [3, []]);
});

test("reload: only a protection that withdraws access replaces the proxies", async (t) => {
  const { scene, keptOn } = await start();
  await scene.route("web", "shop.example.org");
  for (const [ranges, kept] of [
    ["192.0.2.1", 3],
    ["192.0.2.1,192.0.2.2", 3],
    ["192.0.2.2", 0],
  ] as const) {
    await allow(scene, ranges);
    await scene.settle();
    t.is(keptOn().length, kept, ranges);
  }
});

test("reload: random changes, failures and new leaders end with protected routes and no leftovers", async (t) => {
  await forSeeds(t, 12, async (seed) => {
    const outcomeOf = (): Outcome => (["failed", "silent"] as const)[random.below(12)] ?? "loaded";
    const { scene } = await start({ seed, outcomeOf });
    const random = scene.sim.fork("changes");
    await scene.addNetwork("blog", "10.0.2.0/24");
    await scene.route("web", "shop.example.org");

    for (let index = 0; index < 12; index++) {
      if (index % 2 === 0) await scene.route(`blog${index}`, "blog.example.org", ["blog"]);
      else await scene.remove(`blog${index - 1}`);
      if (index === seed % 12) await allow(scene, "192.0.2.1");
      if (random.below(3) === 0) scene.restartRollout();
      await scene.sim.advance(random.below(6000));
    }
    await scene.sim.advance(90_000);

    t.deepEqual(
      [scene.status.state, scene.serving("192.0.2.1"), scene.serving("blog.")],
      ["running", 3, 0],
    );
    for (const task of scene.proxyTasks) t.deepEqual(networksOf(task), ["mesh", "shop"]);
    t.true(scene.store.view((tx) => tx.secrets.size) <= 2);
  });
});
