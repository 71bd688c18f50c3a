import test from "ava";
import { node } from "../../support/build.ts";
import { RolloutScene } from "./rollout-scene.ts";

test.serial("proxy: while all its nodes are down, no other constraint is advised", async (t) => {
  const scene = await RolloutScene.start(1, [node("n1")]);
  await scene.route("web", "shop.example.org");
  await scene.settle();

  await scene.killNode("n1");
  await scene.settle();

  t.like(scene.status.problems, [{ title: "No node can run the proxy", command: "skein node ls" }]);
});
