import test from "ava";
import { SimRun } from "../run.ts";
import { mixed } from "./mixed.ts";

for (const seed of [1, 3, 5, 37, 99]) {
  test.serial(`simulation: profile mixed passes with seed ${seed}`, async (t) => {
    await t.notThrowsAsync(mixed(new SimRun({ seed })));
  });
}
