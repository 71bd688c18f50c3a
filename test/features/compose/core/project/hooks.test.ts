import test from "ava";
import { serviceSpec } from "../../../../../src/api/json/service-spec/service-spec-json.ts";
import { redactService } from "../../../../../src/model/access/rules/redact.ts";
import { makeService, makeTask } from "../../../../../src/model/generated/types.ts";
import { LABELS } from "../../../../../src/model/labels/table.ts";
import { GATES, gatesFor } from "../../../../../src/model/node/feature-gate.ts";
import { featuresNeededBy } from "../../../../../src/model/node/feature-use.ts";
import { FEATURES } from "../../../../../src/model/node/features.ts";
import { hookVariables, stopMsOf } from "../../../../../src/model/task/hooks.ts";
import { HOME, translate } from "./support.ts";
import { web } from "./samples.ts";

const HOOKED = web(`pre_start: [{command: migrate}], pre_stop: [{command: [leave]}],
    post_start: [{command: "join -v", user: root}, {command: b, environment: ["KEY=hush{{", HOME, UNSET]}]`);

test("hooks: each has its own variables, which viewers and pre_start steps do not get", async (t) => {
  const translated = await translate(HOOKED);

  const spec = serviceSpec.read(translated.spec(), "");
  const container = spec.task.container!;
  t.deepEqual(LABELS.postStart.read(container.labels), [
    { command: ["join", "-v"], user: "root" },
    { command: ["b"] },
  ]);
  t.deepEqual(hookVariables(container, "post_start", 0), []);
  t.deepEqual(hookVariables(container, "post_start", 1), [`HOME=${HOME}`, "KEY=hush{{"]);
  t.deepEqual(hookVariables(container, "pre_stop", 0), []);
  t.notRegex(container.env.join(), /\{/);
  t.notRegex(JSON.stringify(redactService(makeService({ spec }))), /hush/);
  t.notRegex(JSON.stringify(translated.spec("web-pre-start-1")), /hush|join|leave/);
});

test("hooks: need their feature on the managers and on the task's node, and extend a stop", async (t) => {
  const spec = serviceSpec.read((await translate(HOOKED)).spec(), "");
  const task = makeTask({ spec: spec.task });

  t.true(gatesFor(spec).includes(GATES.hooks));
  t.false(gatesFor(spec, spec).includes(GATES.hooks));
  t.deepEqual(featuresNeededBy(task), [FEATURES.hooks]);
  t.is(stopMsOf(task), 70_000);
});

for (const [hooks, message] of [
  ["{user: root}", /pre_stop: a hook has no command/],
  ["{command: a, image: b}", /pre_stop\.0\.image: is not a valid key/],
  [Array(17).fill("{command: a}").join(), /more than 16 hooks/],
  [`{command: ${"a".repeat(40_000)}}`, /more than 32768 characters/],
] as const) {
  test(`hooks: refuses a file with ${message.source}`, async (t) => {
    await t.throwsAsync(translate(web(`pre_stop: [${hooks}]`)), { message });
  });
}

test("hooks: a label with another shape is invalid", (t) => {
  const hooks = ["1", "{}", '{"command":"a"}', '{"command":["\\u0000"]}'];
  hooks.push('{"command":["a"],"Privileged":true}', '{"command":["a"],"privileged":1}');

  for (const text of ["", "{}", ...hooks.map((hook) => `[${hook}]`)])
    t.false(LABELS.preStop.type.parse(text).ok, text);
});
