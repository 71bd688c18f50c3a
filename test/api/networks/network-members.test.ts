import test from "ava";
import { withLocalTasks } from "../../../src/api/networks/network-members.ts";
import {
  TaskState,
  makeOverlayEndpoint,
  makeTask,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";

test("withLocalTasks: a running task serves before the managers confirm it, unless it is stopping", (t) => {
  const status = makeTaskStatus({ state: TaskState.RUNNING });
  const tasks = [
    makeTask({ id: "new", status, desiredState: TaskState.RUNNING }),
    makeTask({ id: "old", status, desiredState: TaskState.SHUTDOWN }),
  ];
  const endpoints = tasks.map(({ id }) => makeOverlayEndpoint({ taskId: id }));

  t.like(withLocalTasks({ peers: [], services: [], endpoints }, tasks).endpoints, [
    { serving: true },
    { serving: false },
  ]);
});
