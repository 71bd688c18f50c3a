import test from "ava";
import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import { awaitsFirstHealth, stableHostnameOf } from "../../src/model/task/project-habits.ts";

function taskWith(...paths: string[]): Task {
  const mounts = paths.map((source) => makeMount({ type: Mount_Type.BIND, source }));
  return makeTask({
    serviceId: "s",
    slot: 1,
    serviceAnnotations: makeAnnotations({ labels: { [LABELS.composeService.key]: "db" } }),
    spec: makeTaskSpec({ container: makeContainerSpec({ mounts }) }),
  });
}

test("project tasks: a hostname belongs to one replica, and outlasts an update only with data", (t) => {
  const keeps = (task: Task, change: Partial<Task>): boolean =>
    stableHostnameOf(task) === stableHostnameOf({ ...task, ...change });

  t.true(keeps(taskWith(), { id: "next", nodeId: "other" }));
  t.false(keeps(taskWith(), { slot: 2 }));
  t.false(keeps(taskWith(), { specVersion: { index: 2 } }));
  t.true(keeps(taskWith("/data"), { specVersion: { index: 2 } }));
  t.is(stableHostnameOf(taskWith("/var/run/docker.sock")), undefined);
});

test("project tasks: plain services and jobs stay as in Swarm", (t) => {
  t.deepEqual([taskWith("/data"), taskWith()].map(awaitsFirstHealth), [true, false]);
  for (const change of [
    { serviceAnnotations: makeAnnotations() },
    { jobIteration: { index: 0 } },
  ]) {
    const task = { ...taskWith("/data"), ...change };
    t.false(awaitsFirstHealth(task));
    t.is(stableHostnameOf(task), undefined);
  }
});
