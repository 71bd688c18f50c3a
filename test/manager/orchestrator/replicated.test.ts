import test from "ava";
import * as fc from "fast-check";
import {
  RestartPolicy_RestartCondition,
  TaskState,
  type Task,
} from "../../../src/model/generated/types.ts";
import { isThrottled } from "../../../src/manager/orchestrator/creation-limit.ts";
import {
  reconcileReplicas,
  removalOf,
  type Decision,
} from "../../../src/manager/orchestrator/modes/replicated.ts";
import { CONTAINER_STOPPED } from "../../../src/model/status/stored-texts.ts";
import { service, task } from "./tasks.ts";
import { holds } from "../../support/properties.ts";

const show = (decisions: readonly Decision[]): string =>
  decisions
    .map((one) => (one.kind === "createTask" ? `create ${one.slot}` : `${one.kind} ${one.taskId}`))
    .join(", ");
const reconcile = (replicas: number, tasks: readonly Task[]): string =>
  show(reconcileReplicas(service(replicas), tasks));

test("reconcileReplicas: fills the lowest free slots from 1", (t) => {
  t.is(reconcile(3, []), "create 1, create 2, create 3");
  t.is(reconcile(4, [task("b", { slot: 2 }), task("d", { slot: 4 })]), "create 1, create 3");
});

test("reconcileReplicas: a task that should run fills its slot in any state", (t) => {
  const tasks = [
    task("a", { slot: 1, state: TaskState.NEW, nodeId: "" }),
    task("b", { slot: 2, desired: TaskState.READY, state: TaskState.PENDING }),
    task("c", { slot: 3, state: TaskState.FAILED }),
  ];
  t.is(reconcile(3, tasks), "");
});

test("reconcileReplicas: refills a slot that contains only history", (t) => {
  const history = task("old", { state: TaskState.FAILED, desired: TaskState.SHUTDOWN });
  t.is(reconcile(1, [history]), "create 1");
});

test("reconcileReplicas: does not refill a slot whose task may not be restarted", (t) => {
  const restart = { condition: RestartPolicy_RestartCondition.NONE };
  const endedTask = task("a", { state: TaskState.FAILED, desired: TaskState.SHUTDOWN, restart });
  t.is(reconcile(1, [endedTask]), "");
});

test("reconcileReplicas: scaling down keeps replicas spread across nodes", (t) => {
  const tasks = [
    task("a", { slot: 1, nodeId: "n1" }),
    task("b", { slot: 2, nodeId: "n1" }),
    task("c", { slot: 3, nodeId: "n2" }),
  ];
  t.is(reconcile(2, tasks), "removeTask b");
});

test("reconcileReplicas: scaling down prefers to keep running tasks, then low slots", (t) => {
  const tasks = [
    task("a", { slot: 1, nodeId: "n1", state: TaskState.PREPARING }),
    task("b", { slot: 2, nodeId: "n1" }),
    task("c", { slot: 3, nodeId: "n1" }),
  ];
  t.is(reconcile(2, tasks), "removeTask a");
  t.is(reconcile(1, tasks), "removeTask a, removeTask c");
});

test("reconcileReplicas: scaling down keeps serving tasks on one node, not starting ones on another", (t) => {
  const tasks = [
    task("a", { slot: 1, nodeId: "n1", state: TaskState.STARTING }),
    task("b", { slot: 2, nodeId: "n2" }),
    task("c", { slot: 3, nodeId: "n1", state: TaskState.STARTING }),
    task("d", { slot: 4, nodeId: "n2" }),
  ];
  t.is(reconcile(2, tasks), "removeTask a, removeTask c");
  t.is(reconcile(3, tasks), "removeTask c");
});

test("reconcileReplicas: scaling down removes a running task whose container does not serve", (t) => {
  const first = task("a", { slot: 1, nodeId: "n1" });
  const stopped = { ...first, status: { ...first.status, err: CONTAINER_STOPPED } };
  t.is(reconcile(1, [stopped, task("b", { slot: 2, nodeId: "n2" })]), "removeTask a");
});

test("reconcileReplicas: scaling down removes unassigned tasks first", (t) => {
  const tasks = [
    task("a", { slot: 1, nodeId: "", state: TaskState.PENDING }),
    task("b", { slot: 2, nodeId: "n1" }),
    task("c", { slot: 3, nodeId: "n1" }),
  ];
  t.is(reconcile(2, tasks), "removeTask a");
});

test("reconcileReplicas: the scale-down order is stable with 60 slots", (t) => {
  const tasks = Array.from({ length: 60 }, (_, at) =>
    task(`t${String(at).padStart(2, "0")}`, {
      slot: at + 1,
      nodeId: `n${at % 5}`,
      state: at < 40 ? TaskState.RUNNING : TaskState.STARTING,
    }),
  );
  const removed = reconcileReplicas(service(20), tasks).map((one) =>
    one.kind === "removeTask" ? one.taskId : "",
  );
  t.deepEqual(
    removed,
    tasks.slice(20).map(({ id }) => id),
  );
});

test("reconcileReplicas: removes the history of unused slots", (t) => {
  const old = task("old", { slot: 2, state: TaskState.FAILED, desired: TaskState.SHUTDOWN });
  t.is(reconcile(1, [task("a"), old]), "removeTask old");
});

test("removalOf: skips tasks that are already marked for removal", (t) => {
  const removedTask = task("b", { desired: TaskState.REMOVE });
  t.is(show(removalOf([task("a"), removedTask])), "removeTask a");
});

/** Applies the decisions to a task list, as the replica loop does. */
function apply(tasks: readonly Task[], decisions: readonly Decision[]): readonly Task[] {
  const desired = new Map<string, TaskState>();
  const newTasks: Task[] = [];
  for (const one of decisions) {
    if (one.kind === "createTask") {
      const { slot, nodeId } = one;
      newTasks.push(
        task(`new-${slot}-${nodeId}`, { slot, nodeId, state: TaskState.NEW, createdS: 99 }),
      );
    } else {
      desired.set(one.taskId, one.kind === "removeTask" ? TaskState.REMOVE : TaskState.SHUTDOWN);
    }
  }
  return [
    ...tasks.map((old) => ({ ...old, desiredState: desired.get(old.id) ?? old.desiredState })),
    ...newTasks,
  ];
}

const arbitraryTasks = fc
  .array(
    fc.record({
      slot: fc.integer({ min: 1, max: 6 }),
      nodeId: fc.constantFrom("", "n1", "n2"),
      state: fc.constantFrom(
        ...Object.values(TaskState).filter((state) => state !== TaskState.REMOVE),
      ),
      desired: fc.constantFrom(
        TaskState.READY,
        TaskState.RUNNING,
        TaskState.SHUTDOWN,
        TaskState.REMOVE,
      ),
      createdS: fc.nat({ max: 5 }),
      restart: fc.constantFrom(
        {},
        { condition: RestartPolicy_RestartCondition.ANY, maxAttempts: 1 },
      ),
    }),
    { maxLength: 14 },
  )
  .map((records) => records.map((record, at) => task(`t${at}`, record)));

test("reconcileReplicas: is idempotent and fills exactly the requested number of slots", async (t) => {
  await holds(
    t,
    fc.property(fc.nat({ max: 7 }), arbitraryTasks, (replicas, tasks) => {
      const after = apply(tasks, reconcileReplicas(service(replicas), tasks));

      t.deepEqual(reconcileReplicas(service(replicas), after), []);
      const live = after.filter(({ desiredState }) => desiredState < TaskState.REMOVE);
      const slots = new Set(live.map(({ slot }) => slot));
      t.is(slots.size, replicas);
    }),
    500,
  );
});

test("reconcileReplicas: a service gets no more tasks while 10,000 wait for a node", (t) => {
  const waiting = Array.from({ length: 9_998 }, (_, at) =>
    task(`t${at}`, { slot: at + 1, nodeId: "", state: TaskState.PENDING }),
  );
  t.is(reconcile(2 ** 32, waiting), "create 9999, create 10000");
  const assigned = waiting.map((one) => ({ ...one, status: task("", {}).status }));
  t.is(reconcileReplicas(service(2 ** 32), assigned).length, 10_000);
});

test("isThrottled: is true only while too many tasks are unassigned", (t) => {
  const tasks = (state: TaskState, count: number): readonly Task[] =>
    Array.from({ length: count }, (_, at) => task(`t${at}`, { slot: at + 1, state }));
  t.true(isThrottled(service(10_001), tasks(TaskState.PENDING, 10_000)));
  t.false(isThrottled(service(10_001), tasks(TaskState.RUNNING, 10_000)));
  t.false(isThrottled(service(10_000), tasks(TaskState.PENDING, 9_000)));
});
