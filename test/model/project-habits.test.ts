import test from "ava";
import {
  EndpointSpec_ResolutionMode,
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeEndpointSpec,
  makeMount,
  makeServiceSpec,
  makeTask,
  makeTaskSpec,
  type ServiceSpec,
  type Task,
} from "../../src/model/generated/types.ts";
import { LABELS } from "../../src/model/labels/table.ts";
import {
  awaitsFirstHealth,
  hasOneAddress,
  stableHostnameOf,
} from "../../src/model/task/project-habits.ts";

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

test("project services: only a single replica without an endpoint mode has one address", (t) => {
  const annotations = taskWith().serviceAnnotations;
  const single = makeServiceSpec({ annotations, replicated: { replicas: 1 } });
  const labels = { ...annotations.labels, [LABELS.composeVirtualIp.key]: "true" };
  const others: readonly Partial<ServiceSpec>[] = [
    { replicated: { replicas: 2 } },
    { replicated: undefined, global: {} },
    { annotations: makeAnnotations() },
    { annotations: makeAnnotations({ labels }) },
    { endpoint: makeEndpointSpec({ mode: EndpointSpec_ResolutionMode.DNSRR }) },
  ];

  t.true(hasOneAddress(single));
  for (const change of others) t.false(hasOneAddress({ ...single, ...change }));
});
