import type { Mutant } from "./mutant.ts";

const HOMES = { tests: ["build/test/cluster/volumes/homes.sim.test.js"], profile: "homes" };

/** Bugs that start a task on an empty or stale volume. */
export const VOLUME_MUTANTS: readonly Mutant[] = [
  {
    name: "volume rule unchecked at assignment",
    bug: "Two services that share a new volume are assigned to different nodes in one round.",
    file: "src/manager/leader/volume-placement.js",
    find: "!rule.admits(node.id)",
    replace: "false",
    ...HOMES,
  },
  {
    name: "volume home ignored",
    bug: "A task's successor is placed without regard to its volume.",
    file: "src/scheduler/volumes/volume-rule.js",
    find: "!follows(view, use, home)",
    replace: "true",
    ...HOMES,
  },
  {
    name: "vanished volume created again",
    bug: "An agent starts an assigned task although its volume is gone.",
    file: "src/worker/agent/tasks/expanding-engine.js",
    find: "await this.#checkVolumes(task, signal);",
    replace: "",
    ...HOMES,
  },
];
