import type { Mutant } from "./mutant.ts";

/** Without tests, so that they show what the profile catches. */
const SIMULATED = { tests: [], profile: "sick" };

export const SICK_HOST_MUTANTS: readonly Mutant[] = [
  {
    name: "sick host: read-only disk ignored",
    bug: "A node whose disk takes no writes reports nothing.",
    file: "src/node/checks/run-checks.ts",
    find: 'EROFS: "diskReadOnly",',
    replace: "",
    ...SIMULATED,
  },
  {
    name: "sick host: database stays",
    bug: "Only a home that is down fails over.",
    file: "src/features/standby/core/sick-home.ts",
    find: "isDownOrRemoved(home) || isEvacuated(home)",
    replace: "isDownOrRemoved(home)",
    ...SIMULATED,
  },
  {
    name: "sick host: healthy peer accused",
    bug: "The leader blames the other end of a faulty path.",
    file: "src/manager/dispatcher/core/odd-host.ts",
    find: "[...suspects].find((id) => count(id) > 1 || yields(id))",
    replace: "ranked.at(-1)",
    ...SIMULATED,
  },
];
