import type { Mutant } from "./mutant.ts";

const SIMULATED = {
  file: "src/features/compose/core/trial/plan-return.ts",
  tests: [],
  profile: "projects",
};

/** Bugs by which a failed release leaves a site with services of two releases. */
export const TRIAL_MUTANTS: readonly Mutant[] = [
  {
    name: "only the failed service returns",
    bug: "A site is rolled back, and its old code runs against the new backend.",
    find: "[failure.service, ...needsOf(facts, failure.service)]",
    replace: "[failure.service]",
    ...SIMULATED,
  },
  {
    name: "verdict omits what stays new",
    bug: "A backend is rolled back, and nothing says that its site keeps the new code.",
    find: "others.length > 0",
    replace: "false",
    ...SIMULATED,
  },
];
