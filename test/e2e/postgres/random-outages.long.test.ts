import { rigTests } from "../rig/guard.ts";
import { randomFaults } from "./faults.ts";
import { PostgresScene } from "./scene.ts";
import { commitSeed } from "../../random-runs/first-seed.ts";

const rigTest = await rigTests();

const SEED = commitSeed();
/** Twelve faults try each kind on each role. `npm run e2e:outages` tries other seeds. */
const FAULTS = randomFaults(SEED, 12);

rigTest(
  "postgres: outages of up to a minute lose no row, and start no second server",
  async (t) => {
    t.log(`SEED=${SEED}`);
    await using scene = await PostgresScene.up();
    for (const fault of FAULTS) {
      const { summary, violations } = await scene.endure(fault);
      t.log(`${fault.kind} of the ${fault.role} for ${fault.seconds} s: ${summary}`);
      t.deepEqual(violations, []);
    }
  },
);
