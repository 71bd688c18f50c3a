import test from "ava";
import { KeptScene, pinned, projectSpec } from "./kept-scene.ts";

test("kept images: a copy goes an hour after its last use, and a stopped service's stays", async (t) => {
  const scene = await KeptScene.up(1);
  const { operator, sim } = scene.cluster;
  for (const name of ["db", "web"]) await scene.deploy(projectSpec(`shop_${name}`, pinned(name)));
  await scene.images.do(operator.scale("shop_db", 0));
  await scene.images.do(operator.remove("shop_web"));

  await sim.advance(3_500_000);
  t.deepEqual(await scene.list(), [": m1", "shop_db: m1"]);
  await sim.advance(200_000);
  t.deepEqual([await scene.list(), scene.images.blobCounts()], [["shop_db: m1"], [2, 0, 0]]);
});
