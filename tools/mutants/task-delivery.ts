import { inModule, type Mutant } from "./mutant.ts";

/** Bugs in the dispatcher and the agent. */
export const TASK_DELIVERY_MUTANTS: readonly Mutant[] = [
  ...inModule("manager/dispatcher/status-writer", [
    {
      name: "task state decreases",
      bug: "A late report overwrites a later state.",
      find: "if (status.state < current.state)",
      replace: "if (false)",
    },
    {
      name: "queued state decreases",
      bug: "A late report replaces a later one in the queue.",
      find: "waiting.state > status.state",
      replace: "false",
    },
    {
      name: "failed statuses dropped",
      bug: "Statuses are lost if their write fails.",
      find: "this.#requeue(batch);",
      replace: "",
    },
  ]),
  ...inModule(
    "manager/dispatcher/liveness",
    [
      {
        name: "stall marks nodes down",
        bug: "A stall of the manager counts as missed heartbeats.",
        find: "stalledMs > LATE_MS && !timer.extended",
        replace: "false",
      },
    ],
    ["manager/dispatcher/dispatcher"],
  ),
  ...inModule(
    "manager/dispatcher/registration-limit",
    [
      {
        name: "registrations unlimited",
        bug: "A node may register at any rate.",
        find: "recent.length >= this.#maxCount",
        replace: "false",
      },
    ],
    ["manager/dispatcher/dispatcher"],
  ),
  ...inModule("worker/agent/tasks/task-runner", [
    {
      name: "leftover container runs on",
      bug: "The container of an ended task is not stopped.",
      find: "this.#hasLeftoverContainer && hasEnded(task.status)",
      replace: "false",
    },
    {
      name: "leftover stop not retried",
      bug: "A leftover container survives one engine failure.",
      find: 'outcome === undefined || outcome.kind === "postponed"',
      replace: "false",
    },
    {
      name: "desired state decreases",
      bug: "A stale assignment cancels a shutdown.",
      find: "local?.desiredState ?? 0",
      replace: "0",
    },
    {
      name: "start without secrets",
      bug: "A task starts before its secrets arrive.",
      find: "!this.#deps.isProvided(task)",
      replace: "false",
    },
  ]),
  ...inModule(
    "worker/agent/tasks/task-set",
    [
      {
        name: "container listing not retried",
        bug: "Unknown containers survive one engine failure.",
        find: "await clock.sleep(SWEEP_RETRY_MS, signal);",
        replace: "return;",
      },
    ],
    ["worker/agent/agent-recovery"],
  ),
  ...inModule(
    "worker/task/start-gate",
    [
      {
        name: "agent starts beside a stopping task",
        bug: "The agent relies on the leader to order a stop and a start.",
        find: "this.#order.findBlocker(task) === undefined",
        replace: "true",
      },
      {
        name: "unknown container ignored",
        bug: "After the loss of the journal, a task starts while its predecessor stops.",
        find: "this.#hasListed && this.#unknownCount === 0",
        replace: "true",
      },
    ],
    ["worker/agent/start-order.sim"],
  ),
  ...inModule(
    "worker/agent/agent",
    [
      {
        name: "mount sources not expanded",
        bug: "The agent misses a volume that two tasks name with different templates.",
        find: "tasks.setNode(message.node.description)",
        replace: "",
      },
    ],
    ["worker/agent/start-order.sim"],
  ),
  {
    name: "starts never wait",
    bug: "Neither the leader nor the agent orders a stop and a start.",
    file: "src/model/task/start-order.ts",
    find: "if (this.#occupants.size === 0)",
    replace: "if (true)",
    // Left to the simulation, which checks the engines.
    tests: ["build/test/simulator/checkers/checkers.test.js"],
    profile: "databases",
  },
  ...inModule(
    "model/task/withheld-starts",
    [
      {
        name: "start not withheld",
        bug: "A Docker Engine gets a stop and the successor's start together.",
        find: "this.findBlocker(task) ?",
        replace: "false ?",
      },
    ],
    ["worker/agent/start-order.sim"],
  ),
  ...inModule(
    "manager/dispatcher/core/node-states",
    [
      {
        name: "disconnect shortens the timeout",
        bug: "A crashed daemon's node is down before three heartbeats.",
        find: "Math.max(state.deadlineMs, deadlineMs)",
        replace: "deadlineMs",
      },
    ],
    ["manager/dispatcher/node-states"],
  ),
  ...inModule("worker/engine/docker/container-watch", [
    {
      name: "container lookup not repeated",
      bug: "A late out-of-memory flag is missed.",
      find: "(await this.find(task, signal).catch(() => undefined)) ?? ended",
      replace: "ended",
    },
    {
      name: "foreign container adopted",
      bug: "A container is matched by its name alone.",
      find: "container?.taskId === task.id",
      replace: "true",
    },
  ]),
  ...inModule("worker/task/next-step", [
    {
      name: "ready task started",
      bug: "A task starts during its restart delay.",
      find: "state < desired ?",
      replace: "state <= desired ?",
    },
  ]),
  ...inModule("system/async/wake", [
    {
      name: "abort listener leaked",
      bug: "Every wait leaves a listener on its signal.",
      find: 'signal?.removeEventListener("abort", done);',
      replace: "",
    },
  ]),
];
