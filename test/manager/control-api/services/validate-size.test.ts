import test from "ava";
import { makeReplicatedService, type ServiceSpec } from "../../../../src/model/generated/types.ts";
import { ControlScene, refusal, serviceSpec } from "../control-scene.ts";

function sized(name: string, replicas: number, bytes: number): ServiceSpec {
  const spec = { replicated: makeReplicatedService({ replicas }) };
  return serviceSpec(name, { spec, container: { env: [`A=${"x".repeat(bytes)}`] } });
}

test("services: replicas times spec size is limited across the cluster", async (t) => {
  const scene = new ControlScene();
  const limit = /the specs of all tasks can have 536870912 bytes/;
  t.regex(await refusal(scene.create(sized("one", 10_000, 100_000))), limit);

  const one = await scene.create(sized("one", 5_000, 100_000));
  t.regex(await refusal(scene.create(sized("two", 1_000, 100_000))), limit);
  t.regex(await refusal(scene.update(one, { spec: sized("one", 6_000, 100_000) })), limit);
  t.regex(await refusal(scene.update(one, { spec: sized("one", 5_000, 300_000) })), limit);
  await t.notThrowsAsync(scene.update(one, { spec: sized("one", 5_000, 110_000) }));
});
