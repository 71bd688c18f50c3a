import test from "ava";
import { Incumbent } from "../../../src/manager/dispatcher/core/incumbent.ts";

const PERIOD_MS = 5000;
const ORIGINAL = { source: "10.0.0.2", instance: "1", advertised: "10.0.0.2:2377" };
const OTHER = { source: "10.0.0.3", instance: "2", advertised: "10.0.0.3:2377" };

for (const [title, machine, verdict] of [
  ["a restarted agent", { ...ORIGINAL, instance: "2" }, "admit"],
  ["the same agent on another route", { ...ORIGINAL, source: "10.1.0.2" }, "admit"],
  [
    "an earlier release on the same machine",
    { ...ORIGINAL, instance: "", advertised: "" },
    "admit",
  ],
  ["another machine", OTHER, "undecided"],
  ["another machine behind the same NAT", { ...OTHER, source: ORIGINAL.source }, "undecided"],
  ["a copy of the running agent's memory", { ...OTHER, instance: "1" }, "undecided"],
] as const) {
  test(`Incumbent: the first verdict on ${title} is ${verdict}`, (t) => {
    t.is(new Incumbent(ORIGINAL, 0).judge(machine, 1, PERIOD_MS), verdict);
  });
}

test("Incumbent: a rival is a copy only if the heartbeats continue", (t) => {
  const incumbent = new Incumbent(ORIGINAL, 0);
  const verdicts = [1, 2, 3, 4].map((beat) => {
    incumbent.onHeartbeat(beat * PERIOD_MS);
    return incumbent.judge(OTHER, beat * PERIOD_MS + 1, PERIOD_MS);
  });

  t.deepEqual(verdicts, ["undecided", "undecided", "undecided", "copy"]);
});

test("Incumbent: a node that has moved is admitted, although late heartbeats arrive", (t) => {
  const incumbent = new Incumbent(ORIGINAL, 0);
  incumbent.judge(OTHER, 1, PERIOD_MS);
  for (const atMs of [2, 3, 4]) incumbent.onHeartbeat(atMs);

  t.is(incumbent.judge(OTHER, 5, PERIOD_MS), "undecided");
  t.is(incumbent.judge(OTHER, 3 * PERIOD_MS, PERIOD_MS), "admit");
});
