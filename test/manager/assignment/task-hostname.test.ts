import test from "ava";
import { taskHostname } from "../../../src/manager/assignment/task-hostname.ts";
import {
  makeContainerSpec,
  makeContainerStatus,
  makeNode,
  makeNodeDescription,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";

function hostnameOf(hostname: string, isServing = true): string {
  const task = makeTask({
    slot: 3,
    spec: makeTaskSpec({ container: makeContainerSpec({ hostname }) }),
    status: makeTaskStatus({ container: makeContainerStatus({ containerId: "0123456789abcdef" }) }),
  });
  const node = makeNode({ description: makeNodeDescription({ hostname: "h2" }) });
  return taskHostname(task, node, isServing);
}

test("taskHostname: expands a template, and omits one that fails", (t) => {
  t.is(hostnameOf("db"), "db");
  t.is(hostnameOf("db-{{.Task.Slot}}.{{.Node.Hostname}}"), "db-3.h2");
  t.is(hostnameOf("{{.Missing}}"), "");
});

test("taskHostname: defaults to the short container id while the task serves", (t) => {
  t.is(hostnameOf(""), "0123456789ab");
  t.is(hostnameOf("", false), "");
});
