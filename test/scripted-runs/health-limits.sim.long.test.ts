import test from "ava";
import { MAX_KEPT_MS } from "../../src/manager/orchestrator/health/verdicts.ts";
import { makePlacement } from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { sicken } from "../simulator/sickness.ts";
import { HealthScene } from "./health-scene.ts";

test.serial(
  "health: hung replicas are replaced in the end, though their dependency stays away",
  async (t) => {
    const scene = await HealthScene.boot(2, { workers: 0 });
    const ids = scene.running();
    await scene.scaleDb(0);
    scene.set(ids, "unhealthy");
    await scene.pass(MAX_KEPT_MS / 1000 - 10);
    t.deepEqual(scene.serving(), ids);
    await scene.pass(30);
    t.is(scene.serving().filter((id) => !ids.includes(id)).length, 2);
  },
);

test.serial(
  "health: a new leader gives an avoided replica its traffic back when the other is lost",
  async (t) => {
    const scene = await HealthScene.boot(3, { managers: 3, workers: 0 });
    const { cluster } = scene;
    const leader = cluster.leader!;
    const others = scene.running().filter((id) => !leader.engine.find(id));
    for (const { engine } of cluster.machines) engine.fateOf = () => ({ healthyAfterMs: 60_000 });
    await scene.addRoute();
    scene.set(others, "silent");
    await scene.pass(2);
    t.is(scene.serving().length, 1);
    leader.losePower();
    await scene.pass(10);
    t.true(others.every((id) => scene.serving().includes(id)));
  },
);

test.serial("health: with --sick-hosts report, a silent replica keeps its traffic", async (t) => {
  const scene = await HealthScene.boot(2);
  const ids = scene.running();
  await scene.addRoute();
  await scene.cluster.sim.finish(
    scene.store.update((tx) => {
      const cluster = tx.clusters.all()[0]!;
      const annotations = {
        ...cluster.spec.annotations,
        labels: { [LABELS.sickHosts.key]: "report" },
      };
      tx.update("cluster", { ...cluster, spec: { ...cluster.spec, annotations } });
    }),
  );
  scene.set(ids.slice(1), "silent");
  await scene.pass(5);
  t.deepEqual(scene.serving(), ids);
  t.regex(scene.explain(), /no answer .* --sick-hosts report/);
});

test.serial("health: a dependency that answers on an unfit node excuses no replica", async (t) => {
  const scene = await HealthScene.boot(1, { workers: 2, checksHosts: true });
  const { cluster } = scene;
  const placement = makePlacement({ constraints: ["node.hostname==w1"] });
  await cluster.sim.finish(
    cluster.operator.alter("shop_db", (spec) => ({ ...spec, task: { ...spec.task, placement } })),
  );
  await scene.pass(15);
  sicken(cluster, cluster.machine("w1"), "runtimeHangs");
  await scene.pass(45);
  const ids = scene.serving();

  scene.set(ids, "unhealthy");
  await scene.pass(60);

  t.false(scene.running().includes(ids[0]!));
});
