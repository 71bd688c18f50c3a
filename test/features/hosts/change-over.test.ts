import test from "ava";
import type { NodeFindings } from "../../../src/cli/engine-api/network.ts";
import {
  changeOverProblems,
  planChangeOver,
  workingPaths,
} from "../../../src/features/hosts/core/change-over.ts";

/** The results of a and b. The daemon of c is stopped. */
function results(Detail: string, OK: boolean): readonly NodeFindings[] {
  return ["abc", "bac"].map(([NodeID = "", ...peers]) => ({
    NodeID,
    Findings: [
      { Kind: "network", Subject: "ingress", OK: true, Detail },
      ...peers.map((Subject) => ({ Kind: "path", Subject, OK, Detail: "port" })),
    ],
  }));
}

test("changeOverProblems: each path that worked must work with the new setting", (t) => {
  const [plain, encrypted] = ["MTU 1450", "MTU 1370, encrypted by WireGuard"];
  const problems = (after: readonly NodeFindings[], worked = true): string =>
    changeOverProblems(after, workingPaths(results(plain, worked)), true, new Map()).join();

  t.regex(problems(results(plain, true)), /^a has not changed over/);
  t.is(problems(results(encrypted, false)), "a to b: port,b to a: port");
  t.is(problems(results(encrypted, true)), "");
  t.is(problems(results(encrypted, false), false), "");
});

test("planChangeOver: the undo restores the former setting, also a missing label", (t) => {
  t.deepEqual(planChangeOver(undefined, true).undo, { encrypts: false, removesLabel: true });
  t.deepEqual(planChangeOver(false, true).undo, { encrypts: false, removesLabel: false });
  for (const wanted of [false, undefined])
    t.deepEqual(planChangeOver(true, wanted).undo, { encrypts: true, removesLabel: false });
});

test("planChangeOver: a change that moves no traffic has no undo", (t) => {
  t.is(planChangeOver(true, true).undo, undefined);
  t.is(planChangeOver(undefined, false).undo, undefined);
  t.is(planChangeOver(false, undefined).undo, undefined);
});

test("planChangeOver: only the removal of a true label needs a second update", (t) => {
  t.deepEqual(planChangeOver(true, undefined).step, { encrypts: false, removesLabel: true });
  t.deepEqual(planChangeOver(false, undefined).step, { encrypts: false, removesLabel: false });
  t.deepEqual(planChangeOver(undefined, true).step, { encrypts: true, removesLabel: false });
});
