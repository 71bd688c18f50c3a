import test from "ava";
import { OperationalError, reasonOf } from "../../src/base/errors.ts";
import { EngineClient } from "../../src/cli/client/client.ts";
import { parseHost } from "../../src/cli/client/host.ts";
import { ApiScene } from "./support/api-scene.ts";

test("reasons: the Skein-Reason header is set only for errors that have a reason", async (t) => {
  await using scene = await ApiScene.open();
  t.is((await scene.get("/nowhere")).headers["skein-reason"], "unknownRoute");
  t.is((await scene.get("/services")).headers["skein-reason"], "notInSwarm");
  t.is((await scene.get("/v9.99/services")).headers["skein-reason"], undefined);
});

test("reasons: reach the CLI's client regardless of the message", async (t) => {
  await using scene = await ApiScene.managing();
  const address = parseHost(`unix://${scene.socket}`);
  if (!address.ok) return t.fail(address.error);
  const client = new EngineClient(address.value, new AbortController().signal);
  for (const reason of ["outdated", "noLeader", "tooLarge"] as const) {
    scene.node.controlError = new OperationalError("unknown", "any text", { reason });
    t.is(reasonOf(await t.throwsAsync(client.post("/secrets/create", { Name: "a" }))), reason);
  }
});
