import test from "ava";
import { extended, lineageOf, includes } from "../../../src/features/standby/core/lineage.ts";

test("lineage: it includes each round that the home took, and no later one", (t) => {
  const lineage = lineageOf([], ["1-10", "2-20", "2-25", "3-30"]);

  t.is(lineage.length, 1);
  t.true(includes(lineage, "2-20"));
  t.false(includes(lineage, "3-35"));
  t.false(includes(lineage, "4-15"), "the leader's clock was set back");
});

test("lineage: rounds for a new standby do not cover those that a restored disk has lost", (t) => {
  t.false(includes(lineageOf([], ["1-10", "2-20", "1-90", "2-95", "3-99"]), "3-30"));
});

test("lineage: it stays short, and never forgets the standby's snapshot", (t) => {
  let lineage = lineageOf([], ["7-70"]);

  for (let ms = 100; ms < 300; ms++) lineage = extended(lineage, `${ms % 2 ? 1 : 8}-${ms}`, "7-70");

  t.is(lineage.length, 32);
  t.true(includes(lineage, "7-70"));
});

test("lineage: a pool of release 0.4 may have sent one round more than it has", (t) => {
  const lineage = lineageOf(undefined, ["7-70"]);

  t.deepEqual([includes(lineage, "8-80"), includes(lineage, "9-90")], [true, false]);
});
