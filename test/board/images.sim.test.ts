import test from "ava";
import { IMAGES } from "../../src/manager/images/image-records.ts";
import { imageKey } from "../../src/model/images/reference.ts";
import { imageOf } from "../features/images/scene.ts";
import { webService, withImage } from "../manager/support/cluster.ts";
import { node } from "../support/build.ts";
import { BoardScene } from "./scene.ts";

test.serial("board: it reports a stored image that no manager has", async (t) => {
  const scene = new BoardScene(1, [node("n1")]);
  const { record, reference } = imageOf("web");
  await scene.sim.finish(scene.store.update((tx) => IMAGES.put(tx, imageKey(record), record)));
  await scene.createService(webService(0));

  await scene.updateService("web", withImage(reference));

  t.like(await scene.problems(), [
    { title: "The image of web cannot be pulled", command: "skein image ls" },
  ]);
});
