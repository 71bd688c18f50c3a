import type { Mutant } from "./mutant.ts";

const SIMULATED = { tests: [], profile: "projects" };

/** Bugs by which an ordinary release ends a protection. */
export const PROTECTION_MUTANTS: readonly Mutant[] = [
  {
    name: "missing line ends the points",
    bug: "One release from an old branch deletes the week's history.",
    file: "src/manager/volumes/core/history.ts",
    find: "isOrdered &&",
    replace: "",
    ...SIMULATED,
  },
  {
    name: "standby ends silently",
    bug: "A release from an old branch ends the standby, and prints no effect.",
    file: "src/features/compose/cli/project/effect-list.ts",
    find: "this.#effects.push(...protectionEffects(changes))",
    replace: "protectionEffects(changes)",
    ...SIMULATED,
  },
];
