import test from "ava";
import { levelsOff } from "../../tools/endurance/levels.ts";

test("levelsOff: accepts a warm-up and a sawtooth, but no leak or missing sample", (t) => {
  const judge = (at: (round: number) => number): boolean =>
    levelsOff({ values: Array.from({ length: 91 }, (_, round) => at(round)), tolerance: 2 });

  t.true(judge((round) => Math.min(round, 30)));
  t.true(judge((round) => (round % 3) * 100));
  t.false(judge((round) => (round % 3) * 100 + round / 5));
  t.false(judge((round) => (round === 5 ? NaN : 1)));
});
