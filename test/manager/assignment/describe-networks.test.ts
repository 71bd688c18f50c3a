import test from "ava";
import { describeEndpoint } from "../../../src/manager/assignment/describe-networks.ts";
import { NetworkUsage } from "../../../src/manager/assignment/network-usage.ts";
import {
  NodeStatus_State,
  TaskState,
  makeAnnotations,
  makeContainerStatus,
  makeNetwork,
  makeNetworkAttachment,
  makeNode,
  makeNodeStatus,
  makeTask,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { LocalStore } from "../../support/local-store.ts";

type Step =
  | keyof typeof NodeStatus_State
  | "FULL_DISK"
  | "PROCESS"
  | `desired ${"COMPLETE" | "SHUTDOWN" | "REMOVE"}`;

const STATES = ["serving", "starting"] as const;

/** Returns the state of a task's endpoint, as nodes know it after each step. */
async function statesAfter(
  steps: readonly Step[],
  state: TaskState = TaskState.RUNNING,
  labels: Record<string, string> = {},
): Promise<readonly string[]> {
  const store = new LocalStore(new Simulation(1).process("m1"));
  const network = makeNetwork({ id: "net" });
  const task = makeTask({
    id: "task",
    nodeId: "node",
    desiredState: TaskState.RUNNING,
    serviceAnnotations: makeAnnotations({ labels }),
    status: makeTaskStatus({ state }),
    networks: [makeNetworkAttachment({ network, addresses: ["10.0.1.5/24"] })],
  });
  await store.write((tx) => {
    tx.create("node", makeNode({ id: "node" }));
    tx.create("task", task);
  });
  const usage = store.view((tx) => new NetworkUsage(tx));
  let sent = store.view((tx) => describeEndpoint(tx, "net", "task"));
  store.onCommit(({ changes }) =>
    store.view((tx) => {
      const entries = changes.flatMap((change) => usage.applyChange(change, tx));
      if (entries.some(({ id }) => id === "task")) sent = describeEndpoint(tx, "net", "task");
    }),
  );
  const states = [];
  for (const step of steps) {
    const [nodeState, desired] = step.split(" ") as [keyof typeof NodeStatus_State, "SHUTDOWN"?];
    await store.write((tx) => {
      const status = makeNodeStatus(
        step === "FULL_DISK"
          ? { state: NodeStatus_State.DOWN, message: "disk failure: full" }
          : { state: NodeStatus_State[nodeState] },
      );
      const container = makeContainerStatus({ pid: 7 });
      if (step === "PROCESS")
        tx.update("task", { ...tx.tasks.get("task")!, status: { ...task.status, container } });
      else if (desired)
        tx.update("task", { ...tx.tasks.get("task")!, desiredState: TaskState[desired] });
      else tx.update("node", { ...tx.nodes.get("node")!, status });
    });
    states.push(sent?.givenUp ? "given up" : (STATES.find((each) => sent?.[each]) ?? "withdrawn"));
  }
  return states;
}

test.serial("endpoints: a task on a down node is withdrawn until the node returns", async (t) => {
  for (const first of ["UNKNOWN", "desired COMPLETE"] as const)
    t.deepEqual(await statesAfter([first, "DOWN", "READY"]), ["serving", "withdrawn", "serving"]);
});

test.serial(
  "endpoints: a task on a full disk serves until it must stop or its node is silent",
  async (t) => {
    t.deepEqual(await statesAfter(["FULL_DISK", "DOWN", "FULL_DISK", "desired SHUTDOWN"]), [
      "serving",
      "withdrawn",
      "serving",
      "withdrawn",
    ]);
  },
);

test.serial("endpoints: a task that must stop while its node is down is given up", async (t) => {
  for (const state of [TaskState.RUNNING, TaskState.STARTING])
    for (const stop of ["desired SHUTDOWN", "desired REMOVE"] as const)
      t.deepEqual(await statesAfter(["DOWN", stop], state), ["withdrawn", "given up"]);
});

test.serial("endpoints: a stopping task is given up only when its node goes down", async (t) => {
  t.deepEqual(await statesAfter(["READY", "desired SHUTDOWN", "DOWN"]), [
    "serving",
    "withdrawn",
    "given up",
  ]);
});

test.serial("endpoints: only a project's task is reachable from its process's start", async (t) => {
  const steps = ["READY", "PROCESS", "DOWN", "READY", "desired SHUTDOWN"] as const;
  const ofProject = { "app.skein-compose.service": "db" };
  t.is(
    (await statesAfter(steps, TaskState.STARTING, ofProject)).join(),
    "withdrawn,starting,withdrawn,starting,withdrawn",
  );
  t.deepEqual(new Set(await statesAfter(steps, TaskState.STARTING)), new Set(["withdrawn"]));
});
