import test from "ava";
import {
  NodeSpec_Availability,
  TaskState,
  UpdateStatus_UpdateState,
  makeNode,
  makeNamedGenericResource,
  makeGenericResource,
  makePlacement,
  makeResourceRequirements,
  makeResources,
  makeTaskSpec,
  makeUpdateStatus,
  type GenericResource,
  type Node,
  type Service,
  type Task,
} from "../../../src/model/generated/types.ts";
import { findNoncompliantTasks } from "../../../src/manager/orchestrator/enforce.ts";
import { node } from "../../support/build.ts";
import { service, task } from "./tasks.ts";

const reserving = (cpus: number): ReturnType<typeof makeTaskSpec> =>
  makeTaskSpec({
    resources: makeResourceRequirements({ reservations: makeResources({ nanoCpus: cpus * 1e9 }) }),
  });
const constrained = (constraint: string): ReturnType<typeof makeTaskSpec> =>
  makeTaskSpec({ placement: makePlacement({ constraints: [constraint] }) });
const evictedIds = (host: Node, tasks: readonly Task[], owner?: Service): string =>
  findNoncompliantTasks(host, tasks, () => owner)
    .map(({ id }) => id)
    .join(" ");

test("findNoncompliantTasks: returns tasks whose constraints the node no longer satisfies", (t) => {
  const tasks = [task("a", { spec: constrained("node.labels.a==b") }), task("b")];
  t.is(evictedIds(node("n1"), tasks), "a");
  t.is(evictedIds(node("n1", { labels: { a: "b" } }), tasks), "");
});

test("findNoncompliantTasks: keeps the oldest tasks if resources are short", (t) => {
  const tasks = ["c", "a", "b"].map((id, at) => task(id, { createdS: 3 - at, spec: reserving(2) }));
  t.is(evictedIds(node("n1", { cpus: 4 }), tasks), "c");
  t.is(evictedIds(node("n1", { cpus: 1 }), [...tasks, task("free")]), "b a c");
});

test("findNoncompliantTasks: a removed generic resource evicts only the task that uses it", (t) => {
  const gpu = (value: string): GenericResource =>
    makeGenericResource({ namedResourceSpec: makeNamedGenericResource({ kind: "gpu", value }) });
  const holding = (id: string, value: string): Task => ({
    ...task(id),
    assignedGenericResources: [gpu(value)],
  });
  const tasks = [holding("a", "x"), holding("b", "y"), holding("c", "z")];
  t.is(evictedIds(node("n1", { generic: [gpu("x"), gpu("z")] }), tasks), "b");
});

test("findNoncompliantTasks: uses the service's constraints except during an update", (t) => {
  const owner = service(1, { spec: { task: constrained("node.labels.a==b") } });
  const updating = {
    ...owner,
    updateStatus: makeUpdateStatus({ state: UpdateStatus_UpdateState.UPDATING }),
  };
  t.is(evictedIds(node("n1"), [task("a")], owner), "a");
  t.is(evictedIds(node("n1"), [task("a")], updating), "");
});

test("findNoncompliantTasks: ignores ended and stopping tasks, paused nodes and unreported resources", (t) => {
  const spec = constrained("node.labels.a==b");
  const tasks = [
    task("a", { spec, state: TaskState.FAILED }),
    task("b", { spec, desired: TaskState.SHUTDOWN }),
  ];
  t.is(evictedIds(node("n1"), tasks), "");
  t.is(
    evictedIds(node("n1", { availability: NodeSpec_Availability.PAUSE }), [task("a", { spec })]),
    "",
  );
  t.is(evictedIds(makeNode({ id: "n1" }), [task("a", { spec: reserving(1) })]), "");
});
