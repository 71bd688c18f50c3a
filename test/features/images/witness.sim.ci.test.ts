import test from "ava";
import { LABELS } from "../../../src/model/labels/table.ts";
import { KeptScene, pinned, projectSpec } from "./kept-scene.ts";
import { ImageScene, imageOf } from "./scene.ts";

function makeWitness(scene: ImageScene, host: string, value = "true"): Promise<void> {
  const { cluster } = scene;
  return scene.do(
    cluster.operator.alterNode(cluster.nodeIdOf(cluster.machine(host)), (spec) => ({
      ...spec,
      annotations: { ...spec.annotations, labels: { [LABELS.witness.key]: value } },
    })),
  );
}

test("witness: hands over the lead, and gets neither pushed nor kept images", async (t) => {
  const scene = await KeptScene.up();
  const { images, cluster } = scene;
  t.is(cluster.leader?.name, "m1");
  await t.throwsAsync(makeWitness(images, "m1", "yes"), { message: /skein.witness.*true/ });
  await makeWitness(images, "m1");
  t.regex(cluster.leader!.name, /m[23]/);

  t.is(await images.push("m2", imageOf("web", "1")), "pushed");
  await scene.deploy(projectSpec("shop_db", pinned("db"), "m1"));
  t.deepEqual(await scene.list(), ["shop_db: m2,m3"]);
  t.is(images.blobCounts()[0], 0);
  t.is(scene.risks(), "");
});

test("witness: completes a push's majority, before and after a manager is known to be down", async (t) => {
  const scene = await ImageScene.up({ managers: 3, workers: 0 });
  await makeWitness(scene, "m3");
  scene.cluster.machine("m2").losePower();

  for (const image of [imageOf("web", "1"), imageOf("web", "2")]) {
    t.is(await scene.push("m1", image), "pushed");
    t.deepEqual(scene.hostsWith(image.record), ["m1", "m3"]);
    await scene.cluster.sim.advance(10_000);
  }
});

test("witness: a cluster of witnesses keeps one leader, and accepts a push", async (t) => {
  const scene = await ImageScene.up({ managers: 3, workers: 0 });
  for (const host of ["m3", "m2", "m1"]) await makeWitness(scene, host);

  t.is(await scene.push("m1", imageOf("web", "1")), "pushed");
  t.is(scene.cluster.leader?.name, "m1");
});
