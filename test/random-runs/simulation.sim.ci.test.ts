import test from "ava";
import { attempt, replayOf } from "./attempt.ts";
import { firstSeedOf } from "./first-seed.ts";
import { profileOf } from "./profiles.ts";
import { REGRESSIONS } from "./regressions.ts";
import type { RunPlan, SimRun } from "./run.ts";
import { shrink } from "./shrink.ts";

const FIRST_SEED = firstSeedOf(".");
const DEFAULT_SEED_COUNT = 2;
/** Seed counts for unusually slow or fast profiles. */
const SEED_COUNTS: Readonly<Record<string, number>> = {
  churn: 1,
  "key-renewal": 50,
  forced: 10,
  "forced-back": 5,
};

async function assertPasses(
  t: { readonly log: (line: string) => void },
  name: string,
  plan: RunPlan,
): Promise<void> {
  const { error } = await attempt(profileOf(name), plan);
  if (error === undefined) return;
  t.log(replayOf(name, plan));
  throw error as Error;
}

for (const name of [
  ...["default", "updates", "drains", "databases", "jobs", "secrets", "roots", "roles", "churn"],
  ...["raft-only", "raft-core", "key-renewal", "forced", "forced-back", "at-most-one"],
  ...["standby", "sick", "projects"],
]) {
  test.serial(`simulation: profile ${name} passes with this commit's seeds`, async (t) => {
    const count = SEED_COUNTS[name] ?? DEFAULT_SEED_COUNT;
    t.log(`seeds ${FIRST_SEED} to ${FIRST_SEED + count - 1}`);
    for (let at = 0; at < count; at++) await assertPasses(t, name, { seed: FIRST_SEED + at });
    t.pass();
  });
}

for (const { profile, bug, ...plan } of REGRESSIONS) {
  test.serial(`simulation: regression ${profile} ${plan.seed}: ${bug}`, async (t) => {
    await assertPasses(t, profile, plan);
    t.pass();
  });
}

for (const name of ["default", "raft-only", "raft-core"]) {
  test.serial(`simulation: profile ${name} is deterministic`, async (t) => {
    const play = async (seed: number): Promise<SimRun> => {
      const { run, error } = await attempt(profileOf(name), { seed });
      t.is(error, undefined);
      return run;
    };
    const one = await play(7);
    const same = await play(7);
    const other = await play(8);

    t.not(one.fingerprint, "");
    t.is(one.fingerprint, same.fingerprint);
    t.deepEqual(one.events, same.events);
    t.deepEqual(one.counts, same.counts);
    t.not(one.fingerprint, other.fingerprint);
  });
}

test.serial("simulation: profile projects replays its commands exactly", async (t) => {
  // This seed has three managers, so the fingerprint covers all stored bytes.
  const plan = { seed: 10, steps: 1 };
  const one = await attempt(profileOf("projects"), plan);
  const same = await attempt(profileOf("projects"), plan);

  t.is(one.error, undefined);
  t.is(one.run.fingerprint, same.run.fingerprint);
});

test("simulation: shrinking keeps only the faults needed for the failure", async (t) => {
  const profile = {
    name: "made up",
    about: "fails if step 5 and any storm both occur",
    run: async (run: SimRun) => {
      run.kinds = ["rain", "storm"];
      for (let step = run.nextStep(); step !== undefined && step < 40; step = run.nextStep()) {
        const kind = step % 3 === 0 ? "storm" : "rain";
        if (run.allows(step, kind)) run.happened(step, step, kind);
      }
      const storms = run.events.filter((event) => event.endsWith("storm"));
      const fifth = run.events.some((event) => event.startsWith("#5 "));
      if (fifth && storms.length > 0) throw new Error("wet");
    },
  };

  const found = await shrink(profile, await attempt(profile, { seed: 1 }), 100);

  t.deepEqual(found.run.events, ["#3 at 3.0 ms: storm", "#5 at 5.0 ms: rain"]);
  t.is(found.run.steps, 5);
});
