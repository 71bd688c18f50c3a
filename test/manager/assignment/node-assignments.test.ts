import test from "ava";
import * as fc from "fast-check";
import {
  AssignmentChange_AssignmentAction as Action,
  TaskState,
  makeConfig,
  makeConfigReference,
  makeContainerSpec,
  makeDriver,
  makeMeta,
  makeSecret,
  makeSecretReference,
  makeSecretSpec,
  makeTask,
  makeTaskSpec,
  makeTaskStatus,
} from "../../../src/model/generated/types.ts";
import type { AssignmentChange, Task } from "../../../src/model/generated/types.ts";
import { NodeAssignments } from "../../../src/manager/assignment/node-assignments.ts";
import type { Lookup } from "../../../src/manager/assignment/node-assignments.ts";
import { holds } from "../../support/properties.ts";

const LOOKUP: Lookup = {
  secret: (id) => makeSecret({ id }),
  config: (id) => makeConfig({ id }),
};

interface TaskOptions {
  readonly state?: TaskState;
  readonly desired?: TaskState;
  readonly secrets?: readonly string[];
  readonly configs?: readonly string[];
}

function task(id: string, shape: TaskOptions = {}): Task {
  const { state = TaskState.ASSIGNED, desired = TaskState.RUNNING } = shape;
  const container = makeContainerSpec({
    secrets: (shape.secrets ?? []).map((secretId) => makeSecretReference({ secretId })),
    configs: (shape.configs ?? []).map((configId) => makeConfigReference({ configId })),
  });
  return makeTask({
    id,
    desiredState: desired,
    status: makeTaskStatus({ state }),
    spec: makeTaskSpec({ container }),
  });
}

/** `+task/a` for an update, `-secret/s` for a removal. */
function describe(changes: readonly AssignmentChange[]): readonly string[] {
  return changes
    .map(({ assignment, action }) => {
      const sign = action === Action.REMOVE ? "-" : "+";
      if (assignment?.task) return `${sign}task/${assignment.task.id}`;
      if (assignment?.secret) return `${sign}secret/${assignment.secret.id}`;
      return `${sign}config/${assignment?.config?.id ?? "?"}`;
    })
    .toSorted();
}

function syncedAssignments(...tasks: readonly Task[]): NodeAssignments {
  const assignments = new NodeAssignments();
  for (const each of tasks) assignments.put(each, LOOKUP);
  assignments.take(Infinity);
  return assignments;
}

test("NodeAssignments: sends each referenced secret and config once", (t) => {
  const assignments = new NodeAssignments();
  assignments.put(task("a", { secrets: ["s", "s"], configs: ["k"] }), LOOKUP);
  assignments.put(task("b", { secrets: ["s"] }), LOOKUP);

  t.deepEqual(describe(assignments.take(Infinity)), [
    "+config/k",
    "+secret/s",
    "+task/a",
    "+task/b",
  ]);
  t.false(assignments.changed);
});

test("NodeAssignments: does not send a task before it is ASSIGNED", (t) => {
  const assignments = syncedAssignments();
  assignments.put(task("a", { state: TaskState.PENDING }), LOOKUP);

  t.false(assignments.changed);
});

test("NodeAssignments: does not echo status changes to the agent", (t) => {
  const assignments = syncedAssignments(task("a"));
  assignments.put({ ...task("a", { state: TaskState.RUNNING }), meta: makeMeta() }, LOOKUP);

  t.false(assignments.changed);
});

test("NodeAssignments: sends a new desired state for a running task", (t) => {
  const assignments = syncedAssignments(task("a", { state: TaskState.RUNNING }));
  assignments.put(task("a", { state: TaskState.RUNNING, desired: TaskState.SHUTDOWN }), LOOKUP);

  t.deepEqual(describe(assignments.take(Infinity)), ["+task/a"]);
});

test("NodeAssignments: removes a secret when no active task uses it", (t) => {
  const assignments = syncedAssignments(
    task("a", { secrets: ["s"] }),
    task("b", { secrets: ["s"] }),
  );

  assignments.put(task("a", { secrets: ["s"], state: TaskState.FAILED }), LOOKUP);
  t.deepEqual(describe(assignments.take(Infinity)), []);

  assignments.remove("b");
  t.deepEqual(describe(assignments.take(Infinity)), ["-secret/s", "-task/b"]);

  assignments.remove("a");
  t.deepEqual(describe(assignments.take(Infinity)), ["-task/a"]);
});

test("NodeAssignments: a task added and removed between sends results in a removal", (t) => {
  const assignments = syncedAssignments();
  assignments.put(task("a", { configs: ["k"] }), LOOKUP);
  assignments.remove("a");

  t.deepEqual(describe(assignments.take(Infinity)), ["-config/k", "-task/a"]);
});

test("NodeAssignments: changes beyond the limit remain queued", (t) => {
  const assignments = new NodeAssignments();
  for (const id of ["a", "b", "c"]) assignments.put(task(id), LOOKUP);

  t.deepEqual(describe(assignments.take(2)), ["+task/a", "+task/b"]);
  t.true(assignments.changed);
  t.deepEqual(describe(assignments.take(2)), ["+task/c"]);
});

test("NodeAssignments: skips missing and driver-backed secrets", (t) => {
  const assignments = new NodeAssignments();
  const driverSecret = makeSecret({ id: "d", spec: makeSecretSpec({ driver: makeDriver() }) });
  const lookup: Lookup = { ...LOOKUP, secret: (id) => (id === "d" ? driverSecret : undefined) };
  assignments.put(task("a", { secrets: ["d", "gone"] }), lookup);

  t.deepEqual(describe(assignments.take(Infinity)), ["+task/a"]);
});

const NAMES = ["s1", "s2", "s3"] as const;
const shapes = fc.record({
  state: fc.constantFrom(
    TaskState.PENDING,
    TaskState.ASSIGNED,
    TaskState.RUNNING,
    TaskState.SHUTDOWN,
  ),
  desired: fc.constantFrom(TaskState.RUNNING, TaskState.SHUTDOWN),
});
const histories = fc.array(
  fc.record({
    id: fc.constantFrom("a", "b", "c", "d"),
    shape: fc.option(shapes, { nil: undefined }),
    take: fc.nat({ max: 3 }),
  }),
);

test("NodeAssignments: incremental changes produce the same set as a complete message", async (t) => {
  // A task's references are immutable, and its state never regresses.
  const secretsOf = (id: string): readonly string[] =>
    NAMES.filter((_, index) => (id.charCodeAt(0) + index) % 2 === 0);
  await holds(
    t,
    fc.property(histories, (history) => {
      const assignments = new NodeAssignments();
      const model = new Map<string, Task>();
      const agent = new Set<string>();
      const sync = (limit: number): void => {
        for (const change of describe(assignments.take(limit))) {
          if (change.startsWith("+")) agent.add(change.slice(1));
          else agent.delete(change.slice(1));
        }
      };
      for (const { id, shape, take } of history) {
        const previous = model.get(id);
        if (shape === undefined) {
          model.delete(id);
          assignments.remove(id);
        } else {
          const state = Math.max(shape.state, previous?.status?.state ?? 0) as TaskState;
          const current = task(id, { ...shape, state, secrets: secretsOf(id) });
          model.set(id, current);
          assignments.put(current, LOOKUP);
        }
        sync(take);
      }
      sync(Infinity);

      const fresh = new NodeAssignments();
      for (const each of model.values()) fresh.put(each, LOOKUP);
      const expected = describe(fresh.take(Infinity)).map((change) => change.slice(1));
      t.deepEqual([...agent].toSorted(), expected);
    }),
  );
});
