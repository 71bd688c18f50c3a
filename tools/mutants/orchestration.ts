import { inModule, type Mutant } from "./mutant.ts";

/** Bugs in the orchestrators, the leader's loops and the scheduler. */
export const ORCHESTRATION_MUTANTS: readonly Mutant[] = [
  ...inModule("manager/orchestrator/restart", [
    {
      name: "one restart too many",
      bug: "A task restarts beyond its maximum attempts.",
      find: "< policy.maxAttempts",
      replace: "<= policy.maxAttempts",
    },
    {
      name: "restart window ignored",
      bug: "Failures before the window count as attempts.",
      find: "reachedAtMs(other) > sinceMs",
      replace: "true",
    },
    {
      name: "task replaced twice",
      bug: "A task that has a replacement gets another.",
      find: "replaced || !mayRestart",
      replace: "!mayRestart",
    },
    {
      name: "wait for a dead node",
      bug: "A replacement waits for a task on a node that is down.",
      find: "if (isStopAwaited(other, node))",
      replace: "if (true)",
    },
  ]),
  ...inModule(
    "manager/orchestrator/moves/down-node",
    [
      {
        name: "no patience",
        bug: "A database is replaced as soon as its node is down.",
        find: "if (downMs < patienceMs)",
        replace: "if (false)",
      },
      {
        name: "pinned task given up",
        bug: "A task that can run nowhere else is stopped or gets a replacement.",
        find: "if (isPinned(service, task, view.allNodes()))",
        replace: "if (false)",
      },
      {
        name: "given up before the replacement runs",
        bug: "A task is stopped although its node returns in time.",
        find: "newer.find(hasRun)",
        replace: "newer.find(isWanted)",
      },
    ],
    ["manager/leader/loops/down-nodes.sim"],
  ),
  ...inModule(
    "manager/orchestrator/restart",
    [
      {
        name: "grace period ignored",
        bug: "A successor starts after a minute, however long its predecessor may take to stop.",
        find: "stopWaitMs(predecessor)",
        replace: "0",
      },
    ],
    ["manager/leader/loops/down-nodes.sim"],
  ),
  ...inModule(
    "manager/leader/loops/scheduling",
    [
      {
        name: "replacement placed beside its original",
        bug: "A returning node gets the replacement of a task that it still runs.",
        find: "!placement.preassigned && replacesTaskOn(tx, task, node)",
        replace: "false",
      },
    ],
    ["manager/leader/loops/down-nodes.sim"],
  ),
  ...inModule("manager/orchestrator/reap", [
    {
      name: "running task reaped",
      bug: "A task is deleted before it has stopped.",
      find: "hasStopped(task) && isUnwanted(task, service)",
      replace: "isUnwanted(task, service)",
    },
    {
      name: "unlimited history reaped",
      bug: "A negative history limit deletes all history.",
      find: "if (limit < 0)",
      replace: "if (false)",
    },
  ]),
  ...inModule(
    "manager/orchestrator/modes/replicated",
    [
      {
        name: "scale-down ignores nodes",
        bug: "Scaling down leaves the replicas unevenly spread.",
        find: "a.copy - b.copy",
        replace: "0",
      },
      {
        name: "exhausted slot refilled",
        bug: "A slot without restart attempts left gets a new task.",
        find: "mayRestart(last, slot.tasks) ? [] : [last]",
        replace: "[]",
      },
    ],
    ["manager/orchestrator/replicated"],
  ),
  ...inModule(
    "manager/orchestrator/moves/drain",
    [
      {
        name: "drain stops first",
        bug: "A drained task stops before its replacement runs.",
        find: "if (remainingMs > 0)",
        replace: "if (false)",
      },
    ],
    ["manager/leader/loops/drains.sim"],
  ),
  ...inModule(
    "manager/leader/reconciler",
    [
      {
        name: "slow key not throttled",
        bug: "A slow reconciliation repeats without a pause.",
        find: "elapsedMs >= SLOW_RECONCILE_MS",
        replace: "false",
      },
      {
        name: "failed key not retried",
        bug: "A failed reconciliation waits for the next resync.",
        find: "queue.addAfter(key, RETRY_MS);",
        replace: "",
      },
      {
        name: "commit listener leaked",
        bug: "A stopped reconciler still receives commits.",
        find: "using _commits",
        replace: "const _commits",
      },
      {
        name: "resync timer leaked",
        bug: "A stopped reconciler still lists all keys.",
        find: "cancelResync();",
        replace: "",
      },
    ],
    ["manager/leader/reconciler.sim"],
  ),
  ...inModule(
    "manager/leader/loops/scheduling",
    [
      {
        name: "pending figures not throttled",
        bug: "Every new figure in a pending reason is written.",
        find: "return !fresh ||",
        replace: "return true ||",
      },
      {
        name: "pending reason throttled",
        bug: "A different pending reason is not written at once.",
        find: "!differsOnlyInDetail(status.err, explanation)",
        replace: "false",
      },
    ],
    ["manager/leader/loops/scheduling.sim"],
  ),
  ...inModule(
    "scheduler/filters",
    [
      {
        name: "memory overcommitted",
        bug: "Memory reservations are ignored.",
        find: "required.memoryBytes <= node.memoryBytes",
        replace: "true",
      },
      {
        name: "one constraint suffices",
        bug: "A node passes if it satisfies any constraint.",
        find: "parsed.value.every(",
        replace: "parsed.value.some(",
      },
      {
        name: "host port shared",
        bug: "Two tasks on a node get the same host port.",
        find: "!required.some((port) => node.usesPort(port))",
        replace: "true",
      },
      {
        name: "one replica too many",
        bug: "A node exceeds the maximum replicas per node.",
        find: "node.activeOf(serviceId) < limit",
        replace: "node.activeOf(serviceId) <= limit",
      },
    ],
    ["scheduler/scheduler", "scheduler/placement"],
  ),
];
