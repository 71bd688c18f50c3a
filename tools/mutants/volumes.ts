import type { Mutant } from "./mutant.ts";

const HOMES = { tests: ["build/test/manager/volumes/homes.sim.test.js"], profile: "homes" };
const MOVES = { tests: ["build/test/features/volumes/moves.sim.ci.test.js"], profile: "homes" };

/** Bugs that start a task on an empty or stale volume. */
export const VOLUME_MUTANTS: readonly Mutant[] = [
  {
    name: "volume rule unchecked at assignment",
    bug: "Two services that share a new volume are assigned to different nodes in one round.",
    file: "src/manager/volumes/volume-placement.ts",
    find: "!rule.admits(node.id)",
    replace: "false",
    ...HOMES,
  },
  {
    name: "volume home ignored",
    bug: "A task's successor is placed without regard to its volume.",
    file: "src/manager/volumes/core/volume-rule.ts",
    find: "!follows(view, use, home)",
    replace: "true",
    ...HOMES,
  },
  {
    name: "vanished volume created again",
    bug: "An agent starts an assigned task although its volume is gone.",
    file: "src/worker/agent/tasks/expanding-engine.ts",
    find: "await checkVolumes(this.#engine.volumes, task, signal)",
    replace: "[]",
    ...HOMES,
  },
  {
    name: "volume hold ignored",
    bug: "A task starts on the source while its volume is being moved.",
    file: "src/manager/volumes/locks.ts",
    find: "supersededNodeIds, hold: lock }",
    replace: "supersededNodeIds }",
    ...MOVES,
  },
  {
    name: "volume hold kept",
    bug: "Tasks wait permanently after an interrupted move.",
    file: "src/features/volumes/manager/tidy.ts",
    find: "unlock(tx, name))",
    replace: "undefined)",
    ...MOVES,
  },
  {
    name: "volume copy not verified",
    bug: "A damaged copy becomes the home.",
    file: "src/worker/agent/volumes/carry-out.ts",
    find: "own !== (await nextChunk(chunks)).fingerprint",
    replace: "false",
    ...MOVES,
  },
];
