import test from "ava";
import { NetworkJoins } from "../../../src/manager/assignment/network-joins.ts";
import {
  TaskState,
  makeAnnotations,
  makeNetwork,
  makeNetworkAttachment,
  makeTask,
  makeTaskStatus,
  type Task,
} from "../../../src/model/generated/types.ts";
import { LABELS } from "../../../src/model/labels/table.ts";

function successor(id: string, ...networkIds: string[]): Task {
  return makeTask({
    id,
    annotations: makeAnnotations({ labels: { [LABELS.heldTask.key]: "old" } }),
    desiredState: TaskState.RUNNING,
    status: makeTaskStatus({ state: TaskState.ASSIGNED }),
    networks: networkIds.map((id) => makeNetworkAttachment({ network: makeNetwork({ id }) })),
  });
}

function inState(task: Task, state: TaskState): Task {
  return { ...task, status: makeTaskStatus({ state }) };
}

const [WEB, CLIENT] = [successor("web", "front"), successor("client", "front")];
const [API, DB] = [successor("api", "front", "back"), successor("db", "back")];

test("NetworkJoins: an engine receives one task for each new network, and then the others", (t) => {
  const joins = new NetworkJoins();
  const admitted = (...tasks: Task[]): string[] =>
    tasks.filter((task) => joins.admit(task)).map(({ id }) => id);

  t.deepEqual(admitted(WEB, API, DB, CLIENT, successor("edge")), ["web", "edge"]);
  t.deepEqual(joins.observe("web", inState(WEB, TaskState.PREPARING)), []);
  t.deepEqual(joins.observe("web", inState(WEB, TaskState.READY)), ["api", "db", "client"]);
  t.deepEqual(admitted(API, DB, CLIENT), ["api", "client"]);
  t.deepEqual(joins.observe("api", inState(API, TaskState.RUNNING)), ["db"]);
  t.deepEqual(admitted(DB), ["db"]);
});

test("NetworkJoins: a task that fails or is deleted leaves its join to the next", (t) => {
  for (const ended of [inState(WEB, TaskState.REJECTED), undefined]) {
    const joins = new NetworkJoins();
    t.deepEqual([joins.admit(WEB), joins.admit(CLIENT)], [true, false]);
    t.deepEqual(joins.observe("web", ended), ["client"]);
    t.deepEqual([joins.admit(CLIENT), joins.admit(API)], [true, false]);
  }
});

test("NetworkJoins: delays neither a stop nor a task that no hold has created", (t) => {
  const joins = new NetworkJoins();
  joins.admit(WEB);

  t.true(joins.admit({ ...DB, desiredState: TaskState.SHUTDOWN }));
  t.true(joins.admit({ ...DB, annotations: makeAnnotations() }));
});
