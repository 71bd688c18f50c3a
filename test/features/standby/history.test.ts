import test from "ava";
import { extended, historyOf, includes } from "../../../src/features/standby/core/history.ts";

test("history: it includes each round that the home took, and no later one", (t) => {
  const history = historyOf([], ["1-10", "2-20", "2-25", "3-30"]);

  t.is(history.length, 1);
  t.true(includes(history, "2-20"));
  t.false(includes(history, "3-35"));
  t.false(includes(history, "4-15"), "the leader's clock was set back");
});

test("history: rounds for a new standby do not cover those that a restored disk has lost", (t) => {
  t.false(includes(historyOf([], ["1-10", "2-20", "1-90", "2-95", "3-99"]), "3-30"));
});

test("history: it stays short, and never forgets the standby's snapshot", (t) => {
  let history = historyOf([], ["7-70"]);

  for (let ms = 100; ms < 300; ms++) history = extended(history, `${ms % 2 ? 1 : 8}-${ms}`, "7-70");

  t.is(history.length, 32);
  t.true(includes(history, "7-70"));
});

test("history: a pool of release 0.4 may have sent one round more than it has", (t) => {
  const history = historyOf(undefined, ["7-70"]);

  t.deepEqual([includes(history, "8-80"), includes(history, "9-90")], [true, false]);
});
