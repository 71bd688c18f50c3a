// Load: busy
import test from "ava";
import { forSeeds } from "../support/seeds.ts";
import { checkPredictions } from "./prediction.ts";

test.serial(
  "risks: the failure of each node has the predicted outcome, on many seeds",
  async (t) => {
    await forSeeds(t, 60, (seed) => checkPredictions(t, seed));
  },
);
