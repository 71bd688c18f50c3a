import test from "ava";
import type { Symptom } from "../../src/model/node/symptoms.ts";
import { findingMetrics } from "../../src/node/monitor/finding-metrics.ts";
import { VolumeScene } from "../features/volumes/scene.ts";
import { boardOf, problemsOf, runStatus } from "./cluster-board.ts";

const TWIN = { kind: "twin", subject: "shop_db", detail: "shop-db-1" } as const;
const CAUSE = "w1 runs a second copy of shop_db outside Skein: container shop-db-1";
const STOP = "docker update --restart no shop-db-1 && docker stop shop-db-1";

async function startShop(): Promise<VolumeScene> {
  const scene = await VolumeScene.up(1, {}, true);
  for (const name of ["shop_db", "blog_db"])
    await scene.create(name, [name], { constraints: ["node.hostname==w1"] });
  return scene;
}

function report({ cluster }: VolumeScene, host: string, ...symptoms: Symptom[]): Promise<void> {
  cluster.memberOf(cluster.machine(host))!.symptoms.set("test", symptoms);
  return cluster.sim.advance(10_000);
}

function incidentsOf({ cluster }: VolumeScene): readonly (readonly [string, isOver: boolean])[] {
  return boardOf(cluster)
    .timeline()
    .map(({ title, endMs }) => [title, endMs !== undefined]);
}

test.serial("twin: status, explain, metrics and incidents name it while it runs", async (t) => {
  const scene = await startShop();
  const { cluster } = scene;
  await report(scene, "w1", TWIN);

  const { code, stdout } = await runStatus(cluster);
  t.is(code, 2);
  for (const text of [CAUSE, "boot unit", STOP]) {
    t.true(stdout.includes(text), stdout);
    t.true((await scene.explain("shop_db")).includes(text));
  }
  t.notRegex(await scene.explain("blog_db"), /second copy/);
  t.like(cluster.view((tx) => findingMetrics(tx.nodes.all(), 9))[1]?.samples, [
    [{ node: "w1", cause: "twin", verdict: "minor" }, 1],
  ]);
  t.deepEqual(incidentsOf(scene), [[CAUSE, false]]);
  t.is(scene.hostOf("shop_db"), "w1");

  await report(scene, "w1");
  t.is((await runStatus(cluster)).code, 0);
  t.deepEqual(incidentsOf(scene), [[CAUSE, true]]);
});

test.serial("twin: it neither hides a fault of its host, nor is hidden by one", async (t) => {
  const scene = await startShop();
  const memory = { kind: "outOfMemory", subject: "", detail: "" } as const;
  await report(scene, "w1", memory, TWIN, { ...TWIN, subject: "blog_db", detail: "blog" });

  t.deepEqual(
    (await problemsOf(scene.cluster)).map(({ title }) => title),
    [
      CAUSE,
      "w1 runs a second copy of blog_db outside Skein: container blog",
      "w1 ran out of memory",
    ],
  );

  scene.cluster.machine("w1").losePower();
  await scene.cluster.sim.advance(10_000);
  t.deepEqual(incidentsOf(scene), [
    ["w1 stopped answering", false],
    [CAUSE, true],
  ]);
});

test.serial("twin: a node can name neither a command nor another node's service", async (t) => {
  const scene = await startShop();
  await report(scene, "w2", TWIN);
  t.deepEqual(await problemsOf(scene.cluster), []);

  await report(scene, "w1", { ...TWIN, detail: "db; reboot" });
  t.like(await problemsOf(scene.cluster), [{ command: STOP.replaceAll("shop-db-1", "CONTAINER") }]);
});
