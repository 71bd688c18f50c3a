import type { Mutant } from "./mutant.ts";

const SIMULATED = { tests: [], profile: "projects" };

/** Bugs that report a rewind, but leave other data than the user has ordered. */
export const REWIND_MUTANTS: readonly Mutant[] = [
  {
    name: "rewind of a project omits a volume",
    bug: "After `rollback --data`, the database is older than its uploads.",
    file: "src/features/standby/manager/rewind/project-calls.ts",
    find: "rewindVolumes(call, targets, check, id)",
    replace: "rewindVolumes(call, targets.slice(0, 1), check, id)",
    ...SIMULATED,
  },
  {
    name: "rewind confirmed without an exchange",
    bug: "The command prints that it has rewound a volume, which keeps the bad migration.",
    file: "src/features/standby/node/rewind-orders.ts",
    find: "host.rewinds.rewind(source, exchanges, signal)",
    replace: '""',
    ...SIMULATED,
  },
];
