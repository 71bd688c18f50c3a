import test from "ava";
import { afterShrinkStep, isShrinkDue } from "../../../src/features/standby/core/room-rules.ts";

test("isShrinkDue: sooner on a tight disk, and later after a long or futile step", (t) => {
  const [tight, roomy] = [
    { sizeBytes: 1e11, freeBytes: 1e9 },
    { sizeBytes: 1e11, freeBytes: 5e10 },
  ];
  const timer = { surplusSinceMs: 0, nextStepMs: 0, futileSteps: 0 };
  t.deepEqual(
    [isShrinkDue(timer, tight, 20_000), isShrinkDue(timer, roomy, 20_000)],
    [true, false],
  );

  const paused = afterShrinkStep(timer, true, 20_000, 25_000);
  const futile = { ...afterShrinkStep(timer, false, 0, 0), surplusSinceMs: 0 };
  for (const each of [paused, futile])
    t.deepEqual(
      [isShrinkDue(each, tight, 39_999), isShrinkDue(each, tight, 40_000)],
      [false, true],
    );
});
