import type { Mutant } from "./mutant.ts";

const PROFILE_ONLY = { tests: [], profile: "mixed" };

/** Bugs between two features, which the profile must find without a dedicated test. */
export const MIXED_MUTANTS: readonly Mutant[] = [
  {
    name: "mixed: export applies a paused update",
    bug: "After a volume command, a database gets the spec of its paused update and stays down.",
    file: "src/manager/volumes/locks.ts",
    find: 'nodeId: "", spec: task',
    replace: 'nodeId: "", spec: "current"',
    ...PROFILE_ONLY,
  },
  {
    name: "mixed: automatic rollback unchecked",
    bug: "An automatic rollback restores a reference to a removed secret.",
    file: "src/manager/specs/change-spec.ts",
    find: "checkSpec(tx,",
    replace: 'if (change.kind !== "automaticRollback") checkSpec(tx,',
    ...PROFILE_ONLY,
  },
];
