import type { Mutant } from "./mutant.ts";

const LEASES = {
  tests: ["build/test/scripted-runs/at-most-one/leases.sim.test.js"],
  profile: "at-most-one",
};
const RULES = { ...LEASES, file: "src/manager/orchestrator/moves/leases.ts" };
const LEADER = { ...LEASES, file: "src/manager/control-api/services/leases.ts" };
const AGENT = { ...LEASES, file: "src/worker/agent/tasks/task-leases.ts" };
const TIMES = { ...LEASES, file: "src/model/node/leases.ts" };
const GATED = {
  tests: ["build/test/scripted-runs/standby/gate.sim.long.test.js"],
  profile: "standby",
};

/** Bugs that let two containers of an at-most-one service run at once. */
export const LEASE_MUTANTS: readonly Mutant[] = [
  {
    name: "lease counted from the response",
    bug: "A daemon that was frozen starts a task on a lease that has run out.",
    find: "sentAtMs + leaseMs",
    replace: "(leaseMs && watchdog.nowMs() + leaseMs)",
    ...AGENT,
  },
  {
    name: "lease released without the engine",
    bug: "A task that is reported as ended frees its lease while its container runs.",
    find: "stopped.delete(taskId);",
    replace: ";",
    ...AGENT,
  },
  {
    name: "lease without the grace period",
    bug: "The successor starts while the old container is still stopping.",
    find: "(leaseMs + expiryGraceMs(task))",
    replace: "leaseMs",
    ...TIMES,
  },
  {
    name: "lease without a margin for clock rates",
    bug: "A leader with a fast clock starts the successor too early.",
    find: "MAX_CLOCK_RATIO = 1.1",
    replace: "MAX_CLOCK_RATIO = 1",
    ...TIMES,
  },
  {
    name: "lease shortened by a new patience",
    bug: "The managers forget the longer lease that the node still uses.",
    find: "Math.max(renewed.holdMs, Math.ceil(remainingMs))",
    replace: "renewed.holdMs",
    ...RULES,
  },
  {
    name: "leases counted only per slot",
    bug: "The only replica starts beside a former one that had another slot.",
    find: "held.length < limit",
    replace: "true",
    ...RULES,
  },
  {
    name: "lease ignored after the label's removal",
    bug: "A rollback starts a task beside one that still has its lease.",
    find: "leases.length === 0",
    replace: "true",
    ...RULES,
  },
  {
    name: "lease granted right after a recovery",
    bug: "A forced cluster ignores the leases that its log lacks.",
    find: "recoveredMs < wanted.holdMs",
    replace: "false",
    ...RULES,
  },
  {
    name: "lease counted from the manager's start",
    bug: "A manager ignores when a lease was renewed.",
    find: "this.#appliedAtMs.get(lease) ?? nowMs",
    replace: "this.#startedAtMs",
    ...LEADER,
  },
  {
    name: "lease expiry reported as success",
    bug: "A job that the watchdog stopped counts as complete.",
    file: "src/worker/agent/tasks/expanding-engine.ts",
    find: "return hasExpired ?",
    replace: "return false ?",
    ...LEASES,
  },
  {
    name: "gated lease without the gate",
    bug: "The former home answers its clients after the promotion.",
    file: "src/worker/agent/tasks/task-gates.ts",
    find: "gates.open({ taskId: task.id, containerId, untilMs }, never)",
    replace: "Promise.resolve()",
    ...GATED,
  },
  {
    name: "gated lease resumed after a recovery",
    bug: "A task answers again although the recovered log may lack its failover.",
    file: LEADER.file,
    find: " && own.lease.epoch === epoch",
    replace: "",
    ...GATED,
  },
];
