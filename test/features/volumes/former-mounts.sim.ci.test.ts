import test from "ava";
import { mounting } from "../../support/volumes.ts";
import { VolumeScene } from "./scene.ts";

test("volume rm: a volume that only ended tasks have mounted leaves the list", async (t) => {
  const scene = await VolumeScene.up(1);
  await scene.create("db", ["old"]);
  await scene.do(() => scene.cluster.operator.alter("db", () => mounting("db", ["new"])));
  await scene.cluster.sim.advance(10_000);
  t.truthy(await scene.volume("old"));

  t.is(await scene.removeVolume("old"), "");
  await scene.cluster.sim.advance(3000);
  t.is(await scene.volume("old"), undefined);
  t.truthy(await scene.volume("new"));
});
