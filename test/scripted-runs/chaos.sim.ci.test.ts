import test from "ava";
import { SimRun } from "../random-runs/run.ts";
import { forSeeds } from "../support/seeds.ts";
import { chaos } from "./chaos.ts";

const GROUPS = 10;
const SEEDS_PER_GROUP = 2;

// Several short tests, so that ava sees progress on a slow machine.
for (let group = 0; group < GROUPS; group++) {
  const first = group * SEEDS_PER_GROUP + 1;
  test.serial(
    `chaos: invariants hold under random faults and the cluster converges, from seed ${first}`,
    (t) => forSeeds(t, SEEDS_PER_GROUP, (seed) => chaos(new SimRun({ seed: first - 1 + seed }))),
  );
}
