import test from "ava";
import { NodeStatus_State } from "../../../src/model/generated/types.ts";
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

test.serial(
  "proxy: a joining node causes no problem report before or while it connects",
  async (t) => {
    const scene = await RolloutScene.start(1, [node("n1")]);
    await scene.route("web", "shop.example.org");
    await scene.settle();
    const titles = new Set<string>();
    scene.store.onCommit(() => {
      for (const { title } of scene.status.problems) titles.add(title);
    });

    const joining = node("n2", { state: NodeStatus_State.UNKNOWN });
    await scene.sim.finish(scene.store.update((tx) => tx.create("node", joining)));
    await scene.settle();
    const waiting = scene.tasks(scene.proxy!.id).find(({ nodeId }) => nodeId === "n2");
    t.regex(waiting!.status.err, /not connected/);
    await scene.reviveNode("n2");
    await scene.settle();

    t.is(scene.status.summary, "The proxy runs on 2 nodes.");
    t.deepEqual([...titles], []);
  },
);

test.serial(
  "proxy: while a node joins, another node's failure is reported with its own error",
  async (t) => {
    const scene = await RolloutScene.start(1, [node("n1")]);
    scene.agents.shouldReject = ({ nodeId }) => nodeId === "n2";
    scene.agents.rejection = "No such image";

    await scene.sim.finish(scene.store.update((tx) => tx.create("node", node("n2"))));
    await scene.settle();
    const joining = node("n3", { state: NodeStatus_State.UNKNOWN });
    await scene.sim.finish(scene.store.update((tx) => tx.create("node", joining)));
    await scene.settle();

    t.like(scene.status.problems, [{ title: "The proxy does not start on host-n2" }]);
    t.regex(scene.status.problems[0]!.detail, /No such image/);
  },
);

test.serial("proxy: a dead node's error is not blamed on the node that replaces it", async (t) => {
  const scene = await RolloutScene.start(1, [node("n1")]);
  scene.agents.shouldReject = ({ nodeId }) => nodeId === "n2";
  scene.agents.rejection = "No such image";
  await scene.sim.finish(scene.store.update((tx) => tx.create("node", node("n2"))));
  await scene.settle();
  await scene.killNode("n2");

  const joining = node("n3", { state: NodeStatus_State.UNKNOWN });
  await scene.sim.finish(scene.store.update((tx) => tx.create("node", joining)));
  await scene.settle();

  t.deepEqual(scene.status.problems, []);
});
