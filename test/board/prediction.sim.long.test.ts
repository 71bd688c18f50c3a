// Load: busy
import test from "ava";
import { forSeeds } from "../support/seeds.ts";
import { checkPredictions } from "./prediction.ts";
import { commitSeed } from "../random-runs/first-seed.ts";

process.env["SEEDS_FROM"] ??= String(commitSeed());

test.serial(
  "risks: the failure of each node has the predicted outcome, on many seeds",
  async (t) => {
    await forSeeds(t, 60, (seed) => checkPredictions(t, seed));
  },
);
