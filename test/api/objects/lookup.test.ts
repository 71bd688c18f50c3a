import test from "ava";
import {
  NodeStatus_State,
  makeNode,
  makeNodeDescription,
  makeNodeStatus,
} from "../../../src/model/generated/types.ts";
import { ApiScene } from "../support/api-scene.ts";

test("node rm: a reused hostname is rejected with the ID and state of each match", async (t) => {
  await using scene = await ApiScene.managing();
  const description = makeNodeDescription({ hostname: "reused" });
  await scene.node.write((tx) => {
    for (const [id, state] of [
      ["new", NodeStatus_State.READY],
      ["old", NodeStatus_State.DOWN],
    ] as const) {
      tx.create("node", makeNode({ id, description, status: makeNodeStatus({ state }) }));
    }
  });
  const { status, text } = await scene.request({ method: "DELETE", path: "/nodes/reused" });

  t.is(status, 400);
  t.regex(
    text,
    /is ambiguous \(2 matches found\): use an ID, such as new \(not down\) or old \(down\)/,
  );
});
