import test from "ava";
import { validateServiceSpec } from "../../../src/manager/validation/validate-service.ts";
import * as model from "../../../src/model/generated/types.ts";
import { scaledService } from "../support/autoscaling.ts";

const REFUSED: readonly (readonly [string, string, RegExp])[] = [
  ["skein.scale", "0..3", /MIN\.\.MAX within 1\.\.1000/],
  ["skein.scale", "5..2", /MIN\.\.MAX/],
  ["skein.scale", "2-10", /such as 2\.\.10/],
  ["skein.scale", "2..1001", /MIN\.\.MAX/],
  ["skein.scale.cpu", "95%", /from 1% to 90%/],
  ["skein.scale.cpu", "0", /number of CPUs/],
  ["skein.scale.cpu", "70", /at most 90% of the task's limit/],
  ["skein.scale.memory", "70", /at least 1M/],
  ["skein.scale.memory", "70%", /needs a memory limit or reservation/],
];

for (const [key, value, message] of REFUSED) {
  test(`validateScaling: ${key}=${value} is refused`, (t) => {
    t.throws(() => validateServiceSpec(scaledService({ [key]: value }).spec), { message });
  });
}

test("validateScaling: a global service is refused", (t) => {
  const spec = {
    ...scaledService().spec,
    replicated: undefined,
    global: model.makeGlobalService(),
  };
  t.throws(() => validateServiceSpec(spec), { message: /only a replicated service/ });
});

test("validateScaling: a range from 1 is refused if a second replica would split a volume", (t) => {
  const withVolume = (source: string): model.ServiceSpec => {
    const { spec } = scaledService({ "skein.scale": "1..3" });
    const mounts = [model.makeMount({ type: model.Mount_Type.VOLUME, source, target: "/data" })];
    const container = model.makeContainerSpec({ image: "db", mounts });
    return { ...spec, task: { ...spec.task, container } };
  };
  t.throws(() => validateServiceSpec(withVolume("data")), { message: /own empty volume data/ });
  t.notThrows(() => validateServiceSpec(withVolume("data-{{.Task.Slot}}")));
});
