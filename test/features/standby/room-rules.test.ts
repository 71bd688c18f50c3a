import test from "ava";
import {
  afterShrinkStep,
  homeDemand,
  isShrinkDue,
} from "../../../src/features/standby/core/room-rules.ts";
import { HOME, LEAN } from "../../../src/features/standby/core/space.ts";

test("isShrinkDue: sooner on a tight disk, and later after a long or futile step", (t) => {
  const tight = { sizeBytes: 1e11, freeBytes: 1e9 };
  const roomy = { sizeBytes: 1e11, freeBytes: 5e10 };
  const timer = { surplusSinceMs: 0, nextStepMs: 0, futileSteps: 0 };
  t.deepEqual(
    [isShrinkDue(timer, HOME, tight, 20_000), isShrinkDue(timer, HOME, roomy, 20_000)],
    [true, false],
  );

  const paused = afterShrinkStep(timer, true, 20_000, 25_000);
  const futile = { ...afterShrinkStep(timer, false, 0, 0), surplusSinceMs: 0 };
  for (const each of [paused, futile])
    t.deepEqual(
      [isShrinkDue(each, HOME, tight, 39_999), isShrinkDue(each, HOME, tight, 40_000)],
      [false, true],
    );
});

test("isShrinkDue: a pool with only old data does not wait for further writes", (t) => {
  const roomy = { sizeBytes: 1e11, freeBytes: 5e10 };
  const timer = { surplusSinceMs: 0, nextStepMs: 0, futileSteps: 0 };
  const mark = { supersededNames: ["old"], minBytes: 2 ** 34 };
  const demands = [homeDemand(mark, ["old"]), homeDemand(mark, ["old", "used"]), LEAN];

  t.deepEqual(
    demands.map((each) => isShrinkDue(timer, each, roomy, 5_000)),
    [true, false, false],
  );
});
