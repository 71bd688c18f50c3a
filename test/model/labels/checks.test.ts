import test from "ava";
import { findLabelError, labelWarnings } from "../../../src/model/labels/schema/checks.ts";

test("findLabelError: names the first label with an invalid value", (t) => {
  t.is(
    findLabelError("service", {
      "skein.drain": "start-first",
      "skein.affinity": "10m",
      team: "core",
    }),
    undefined,
  );
  t.is(
    findLabelError("service", { "skein.mesh": "near" }),
    "label skein.mesh=near: it must be local-first or spread",
  );
  t.is(
    findLabelError("service", { "skein.drain.limit": "soon" }),
    "label skein.drain.limit=soon: it must be a duration such as 90s or 10m",
  );
});

test("findLabelError: accepts label names such as 'constructor'", (t) => {
  t.is(
    findLabelError("service", { constructor: "x", toString: "y", ["__proto__"]: "z" }),
    undefined,
  );
});

for (const [scope, key, value, expected] of [
  [
    "service",
    "skein.drian",
    "x",
    "a service has no setting skein.drian: did you mean skein.drain?",
  ],
  ["service", "skein.drain-limit", "1m", "did you mean skein.drain.limit?"],
  ["service", "skien.publish", "::1", "no setting skien.publish: did you mean skein.publish?"],
  ["service", "skein.publsh.80/tcp", "::1", "did you mean skein.publish?"],
  ["service", "SKEIN.DRAIN", "x", "did you mean skein.drain?"],
  ["service", "io.skein.drain", "x", "did you mean skein.drain?"],
  ["cluster", "skein_patience", "1m", "did you mean skein.patience?"],
  ["service", "skein.colour", "red", "its settings are skein.drain, skein.drain.limit, "],
  ["container", "skein.afinity", "1m", "did you mean skein.affinity? If so, set it on the service"],
  ["secret", "skein.colour", "red", "a secret has no setting skein.colour: Skein ignores it"],
  [
    "node",
    "skein.patience",
    "1m",
    "node label skein.patience has no effect: set it on the service",
  ],
  ["network", "skein.ipv6", "auto", "has no effect: set it on the network, with --opt"],
  ["service", "skein.start-first", "true", "has no effect: Skein writes it on a task"],
  ["service", "skein.patience", "long", "from 0s to 24h, such as 30s or 5m. It is ignored"],
  ["service", "skein.publish.80", "nowhere", "It counts as none"],
  ["container", "skein.network", ",", "it must list networks, such as back,front. It is ignored"],
] as const) {
  test(`labelWarnings: explains the ${scope} label ${key}=${value}`, (t) => {
    const warnings = labelWarnings(scope, { [key]: value });

    t.is(warnings.length, 1);
    t.true(warnings[0]?.includes(expected), warnings[0]);
  });
}

test("labelWarnings: is silent about valid settings, Skein's own labels and those of users", (t) => {
  const labels = { "skein.publish.80/tcp": "::1", "skein.mesh": "spread", name: "a", skein: "b" };

  t.deepEqual(labelWarnings("service", labels), []);
  t.deepEqual(labelWarnings("service", { "skin.colour": "a", "swarm.drain": "b" }), []);
  t.deepEqual(labelWarnings("network", { "io.skein.network": "id" }), []);
  t.deepEqual(labelWarnings("secret", { "skein.stack.base": "key" }), []);
  t.deepEqual(labelWarnings("engine", { "io.skein.from-a-newer-release": "true" }), []);
});

test("labelWarnings: limits the number and the length of warnings", (t) => {
  const keys = Array.from({ length: 1000 }, (_, index) => `skein.${"x".repeat(10_000)}${index}`);
  const warnings = labelWarnings("service", Object.fromEntries(keys.map((key) => [key, ""])));

  t.is(warnings.length, 10);
  t.true(warnings.every(({ length }) => length < 500));
});

test("findLabelError: accepts the invalid values that only warn", (t) => {
  t.is(findLabelError("container", { "skein.network": "", "skein.drain": "x" }), undefined);
  t.is(findLabelError("cluster", { "skein.drain": "x", "skein.drian": "x" }), undefined);
});
