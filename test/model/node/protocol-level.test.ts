import test from "ava";
import { gateRefusal, type Gate } from "../../../src/model/node/feature-gate.ts";
import {
  FEATURES,
  RELEASE_FEATURES,
  announces,
  featureLabels,
  sinceLevel,
} from "../../../src/model/node/features.ts";
import { featuresOf } from "../../simulator/releases.ts";

const KEY = "io.skein.protocol";
const FEATURE = sinceLevel(1, "examples");

test("protocol level: a node has the features of its level and of lower ones", (t) => {
  const hasIt = (level: string): boolean => announces({ [KEY]: level }, FEATURE);

  t.deepEqual(["", "0", "1", "2", "10", "true", "-1", "1e3"].filter(hasIt), ["1", "2", "10"]);
  t.false(announces({}, FEATURE));
});

test("protocol level: it is the only label that this build adds to those of 0.4.0", (t) => {
  const released = Object.fromEntries(featuresOf("0.4.0").map(({ label }) => [label, "true"]));

  t.is(Object.keys(released).length, 25);
  t.deepEqual(featureLabels(RELEASE_FEATURES), { ...released, [KEY]: "3" });
});

test("protocol level: a node that lacks one of its features does not announce it", (t) => {
  for (const feature of RELEASE_FEATURES)
    t.false(announces(featureLabels(RELEASE_FEATURES.filter((each) => each !== feature)), feature));
  t.false(KEY in featureLabels([FEATURES.meshIpv6]));
});

test("protocol level: a gate names the older manager and the release", (t) => {
  const gate: Gate = { feature: FEATURE, includesWorkers: false, isAddedBy: () => true };
  const nodes = (["0.4.0", "0.5.0"] as const).map((id, index) => ({
    id,
    hostname: `m${index + 1}`,
    isManager: true,
    isDown: false,
    labels: featureLabels(featuresOf(id)),
  }));

  t.is(
    gateRefusal(gate, nodes),
    "cannot use examples: not supported by manager m1. Run skeind 0.5.0 or newer on each, or demote it",
  );
});

test("features: each requirement names a version", (t) => {
  for (const { requirement = "" } of RELEASE_FEATURES)
    t.regex(requirement, /^skeind [\d.]+ or newer$/);
});
