import test from "ava";
import { InvariantError } from "../../../src/base/assert.ts";
import {
  copied,
  diverged,
  failed,
  failureOf,
  reserved,
  reversed,
  stateOf,
  vacated,
} from "../../../src/manager/volumes/core/standby-state.ts";

const ROUND = {
  snapshot: "1-5",
  copiedMs: 5,
  names: ["data"],
  seenMs: 6,
  isExact: true,
  hasLastWrites: false,
};
const vacant = vacated({ id: "s", mode: "auto" });
const empty = reserved(vacant, "node");
const complete = copied(empty, ROUND);

test("standby's record: each transition leads to its state", (t) => {
  const records = [vacant, empty, complete, diverged(complete), vacated(complete)];

  t.deepEqual(records.map(stateOf), ["vacant", "empty", "complete", "ahead", "vacant"]);
  t.deepEqual(vacated(failed(complete, "copy", "its disk is full")), vacant);
});

test("standby's record: a round ends the doubts about the copy", (t) => {
  const doubted = { ...complete, hasUncheckedStart: true, isFrozen: true, isRestored: true };

  t.deepEqual(copied(doubted, ROUND), complete);
});

test("standby's record: a transition from the wrong state is a bug", (t) => {
  const wrong = [
    () => copied(vacant, ROUND),
    () => copied(empty, { ...ROUND, snapshot: "" }),
    () => reserved(complete, "other"),
    () => diverged(empty),
    () => reversed(empty, { id: "t", nodeId: "home", poolId: "p" }),
  ];

  for (const transition of wrong) t.throws(transition, { instanceOf: InvariantError });
});

test("standby's record: a reason belongs to its step, unless an earlier release has stored it", (t) => {
  const record = failed(complete, "relocate", "its disk is full");

  t.is(failureOf(record, "relocate"), "its disk is full");
  t.is(failureOf(record, "copy"), "");
  t.is(failureOf({ ...record, errorStep: "" }, "copy"), "its disk is full");
});
