import type { Mutant } from "./mutant.ts";

const MANAGER = "src/features/standby/manager";
const SCRIPTED = {
  tests: ["build/test/scripted-runs/standby/confirm.sim.long.test.js"],
  profile: "confirm",
};
/** The random runs must catch these alone. */
const RANDOM = { tests: [], profile: "confirm" };

/** Bugs that release a reply whose writes can still be lost. */
export const CONFIRM_MUTANTS: readonly Mutant[] = [
  {
    name: "reply confirmed by the round in progress",
    bug: "The round's snapshot is older than the reply's writes.",
    file: `${MANAGER}/coverage.ts`,
    find: "this.settle(known, ticket);",
    replace: "this.settle(known, this.#newest);",
    ...RANDOM,
  },
  {
    name: "reply confirmed without a generation",
    bug: "A round of the new home confirms a write to the former one.",
    file: "src/manager/volumes/core/confirmations.ts",
    find: "sum + BigInt(generation)",
    replace: "sum",
    ...RANDOM,
  },
  {
    name: "reply released before it is unprotected",
    bug: "A leader that cannot commit releases replies, and the next one fails over.",
    file: `${MANAGER}/held-replies.ts`,
    find: "const done = await this.#term.update(",
    replace:
      "for (const each of releases) coverage.settle([each.name], each.ticket); this.#answer(); const done = await this.#term.update(",
    ...RANDOM,
  },
  {
    name: "reply confirmed after a reboot",
    bug: "A round confirms a write that the home had only in memory.",
    file: "src/manager/volumes/core/confirmations.ts",
    find: 'home.mountId === "" ? home',
    replace: "true ? home",
    ...SCRIPTED,
  },
  {
    name: "reply confirmed by the round of a rewind",
    bug: "The round has the rewound data, without the reply's writes.",
    file: `${MANAGER}/round.ts`,
    find: "!isRewinding(home)",
    replace: "true",
    ...SCRIPTED,
  },
  {
    name: "reply released by a replaced leader",
    bug: "The next leader has protected the volume again.",
    file: `${MANAGER}/held-replies.ts`,
    find: "await this.#checkLeader(signal);",
    replace: "",
    ...SCRIPTED,
  },
  {
    name: "reply released without its home's answer",
    bug: "A dead home that is still stored as ready loses a confirmed write, and blocks the failover.",
    file: `${MANAGER}/held-replies.ts`,
    find: "this.#answers.ticketOf(home.nodeId)",
    replace: "this.coverage.newest",
    tests: ["build/test/scripted-runs/standby/confirm.sim.ci.test.js"],
    profile: "confirm",
  },
  {
    name: "reply protected by an earlier round",
    bug: "A round allows failovers although replies have left since it began.",
    file: `${MANAGER}/coverage.ts`,
    find: "state.released = ticket;",
    replace: "",
    ...SCRIPTED,
  },
  {
    name: "reply lost by a failover while unprotected",
    bug: "The standby takes over without the writes that left during its absence.",
    file: "src/features/standby/core/failover-rule.ts",
    find: "view.homes.get(name)?.unprotectedMs",
    replace: "false",
    ...SCRIPTED,
  },
];
