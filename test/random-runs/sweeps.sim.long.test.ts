// Load: busy
import test from "ava";
import { replayOf } from "./attempt.ts";
import { commitSeed } from "./first-seed.ts";
import { runSweep } from "./sweep.ts";

const SEED_COUNTS = { mixed: 200, projects: 200, standby: 50, confirm: 50, sick: 500 };
const MAX_FAILURES = 5;

for (const [profile, count] of Object.entries(SEED_COUNTS)) {
  test.serial(`simulation: profile ${profile} passes ${count} seeds of this commit`, async (t) => {
    const sweep = { profile, from: commitSeed(), count, failures: MAX_FAILURES };

    const failed = await runSweep(sweep, 1, t.log);

    t.deepEqual(
      failed.map(({ seed }) => replayOf(profile, { seed })),
      [],
    );
  });
}
