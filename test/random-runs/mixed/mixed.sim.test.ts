import test from "ava";
import { SimRun } from "../run.ts";
import { mixed } from "./mixed.ts";

// Seed 3 has a restore, and seeds 3 and 14 have disasters.
for (const seed of [2, 3, 4, 14, 24]) {
  test.serial(`simulation: profile mixed passes with seed ${seed}`, async (t) => {
    await t.notThrowsAsync(mixed(new SimRun({ seed })));
  });
}
