import type { Mutant } from "./mutant.ts";

const SIMULATED = {
  tests: ["build/test/scripted-runs/standby/standby.sim.ci.test.js"],
  profile: "standby",
};
const RULE = { ...SIMULATED, file: "src/features/standby/core/failover-rule.ts" };

/** Bugs that promote a wrong copy, or promote one too early. */
export const STANDBY_MUTANTS: readonly Mutant[] = [
  {
    name: "standby promoted before the lease has run out",
    bug: "A short outage of the home costs its last writes.",
    find: "leaseMs <= 0",
    replace: "true",
    ...RULE,
  },
  {
    name: "standby promoted beside a writer without a lease",
    bug: "A service on a home that is only cut off keeps writing.",
    find: "&& !needsLease(task)",
    replace: "&& false",
    ...RULE,
  },
  {
    name: "standby promoted without one of its volumes",
    bug: "A service starts with one of its volumes empty.",
    find: "!record.names.includes(name)",
    replace: "false",
    ...RULE,
  },
  {
    name: "standby promoted however old it is",
    bug: "An automatic failover gives up hours of writes.",
    find: "contactLagMsOf(group.record) > MAX_LAG_MS",
    replace: "false",
    ...RULE,
  },
  {
    name: "rounds stopped by a volume that enters the pool",
    bug: "The database has no failover while its project's uploads get a standby.",
    file: "src/features/standby/manager/relocate.ts",
    find: "borrowed.lend();",
    replace: "",
    tests: ["build/test/scripted-runs/standby/long-orders.sim.ci.test.js"],
    profile: "standby",
  },
  {
    name: "standby counts a partial snapshot",
    bug: "A stream that was cut can be promoted.",
    file: "src/features/standby/node/btrfs/subvolumes.ts",
    find: 'entriesOf(join(this.#root, "complete"))',
    replace: 'entriesOf(join(this.#root, "snapshots"))',
    tests: ["build/test/e2e/standby/streams.test.js"],
    profile: "standby",
  },
  {
    name: "task started on a home that is older than its standby",
    bug: "A database on a restored disk serves old data.",
    file: "src/worker/agent/tasks/expanding-engine.ts",
    find: "await this.#standby?.homes.confirm(task, volumes, signal);",
    replace: "",
    tests: ["build/test/scripted-runs/standby/older-home.sim.ci.test.js"],
    profile: "standby",
  },
  {
    name: "standby switched without the last writes",
    bug: "A planned move loses what the service wrote while it stopped.",
    file: "src/features/standby/manager/switch-over.ts",
    find: "await (urgency ? watchedRound : copyOnce)(call, group, { isFinal: true, onBytes });",
    replace: "",
    ...SIMULATED,
  },
];
