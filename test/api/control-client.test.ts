import test from "ava";
import { OperationalError } from "../../src/base/errors.ts";
import { NO_LEADER } from "../../src/rpc/forward.ts";
import { ApiScene } from "./support/api-scene.ts";

test("control calls: a write during an election succeeds once there is a leader", async (t) => {
  await using scene = await ApiScene.managing();
  let attempts = 0;
  scene.node.beforeControl = async () => {
    if (++attempts === 1) throw new OperationalError("unavailable", NO_LEADER);
  };

  t.is((await scene.post("/configs/create", { Name: "a", Data: "YQ==" })).status, 201);
});

test("control calls: are not retried after other errors or late in an outage", async (t) => {
  await using scene = await ApiScene.managing();
  const attemptsAfter = async (message: string): Promise<number> => {
    let attempts = 0;
    scene.node.beforeControl = async () => {
      attempts++;
      throw new OperationalError("unavailable", message);
    };
    await scene.get("/nodes");
    return attempts;
  };

  t.is(await attemptsAfter("The connection was lost"), 1);
  t.true((await attemptsAfter(NO_LEADER)) > 1);
  t.is(await attemptsAfter(NO_LEADER), 1);
});
