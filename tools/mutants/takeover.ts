import type { Mutant } from "./mutant.ts";

const COMMON = {
  tests: ["build/test/features/takeover/takeover.sim.test.js"],
  profile: "takeover",
};

export const TAKEOVER_MUTANTS: readonly Mutant[] = [
  {
    name: "old learner entries for Docker",
    bug: "A leader sends the learner entries of the log's past to Docker's manager.",
    file: "src/raft/peers/outbox.ts",
    find: "entries.findLast(isUnknownToDocker)",
    replace: "undefined",
  },
  {
    name: "early commit for Docker",
    bug: "A leader tells Docker's manager of its removal before that commit is on its own disk.",
    file: "src/raft/core/role-context.ts",
    find: "this.options.hasDockerMember === true",
    replace: "false",
  },
  {
    name: "Docker commits its own removal",
    bug: "The other of two voters elects Docker's manager while its removal is pending.",
    file: "src/raft/core/roles/voter.ts",
    find: "options.hasDockerMember !== true",
    replace: "true",
  },
  {
    name: "no request for the leadership",
    bug: "A Skein member leaves the leadership to Docker.",
    file: "src/model/node/leadership.ts",
    find: "leader.isDocker && turn >= 0",
    replace: "false",
  },
  {
    name: "no yield to Docker",
    bug: "The pilot keeps the leadership at the end of a hand-back.",
    file: "src/model/node/leadership.ts",
    find: "isEnding ? Infinity : 0",
    replace: "0",
  },
].map((mutant) => ({ ...mutant, ...COMMON }));
