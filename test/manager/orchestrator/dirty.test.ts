import test from "ava";
import {
  TaskState,
  makeContainerSpec,
  makeContainerSpec_PullOptions,
  makeEndpoint,
  makeEndpointSpec,
  makePlacement,
  makePortConfig,
  makeTaskSpec,
  makeVersion,
  type TaskSpec,
} from "../../../src/model/generated/types.ts";
import { isDirty, isUpToDate } from "../../../src/manager/orchestrator/dirty.ts";
import { node } from "../../support/build.ts";
import { service, task, viewOf } from "./tasks.ts";

const app = (image: string, more: Partial<TaskSpec> = {}): TaskSpec =>
  makeTaskSpec({ container: makeContainerSpec({ image }), ...more });
const updated = (spec: TaskSpec): ReturnType<typeof service> =>
  service(1, { spec: { task: spec }, specVersion: makeVersion({ index: 9 }) });

test("isDirty: a task with the current spec version is always clean", (t) => {
  t.false(isDirty(updated(app("a:2")), task("t", { version: 9, spec: app("a:1") }), undefined));
});

test("isDirty: a task with an older spec version is dirty only if its spec differs", (t) => {
  t.true(isDirty(updated(app("a:2")), task("t", { spec: app("a:1") }), node("n1")));
  t.false(isDirty(updated(app("a:1")), task("t", { spec: app("a:1") }), node("n1")));
  t.true(
    isDirty(updated(app("a:1", { forceUpdate: 1 })), task("t", { spec: app("a:1") }), node("n1")),
  );
});

test("isDirty: changing published ports makes a task dirty", (t) => {
  const ports = [makePortConfig({ targetPort: 80, publishedPort: 8080 })];
  const changed = service(1, {
    spec: { task: app("a:1"), endpoint: makeEndpointSpec({ ports }) },
    specVersion: makeVersion({ index: 9 }),
  });
  const old = { ...task("t", { spec: app("a:1") }), endpoint: makeEndpoint() };
  t.true(isDirty(changed, old, node("n1")));
  const same = { ...old, endpoint: makeEndpoint({ spec: makeEndpointSpec({ ports }) }) };
  t.false(isDirty(changed, same, node("n1")));
});

test("isDirty: ignores new constraints that the task's node satisfies", (t) => {
  const placement = makePlacement({ constraints: ["node.labels.a==b"] });
  const wanted = updated(app("a:1", { placement }));
  const old = task("t", { spec: app("a:1", { placement: makePlacement() }) });
  t.false(isDirty(wanted, old, node("n1", { labels: { a: "b" } })));
  t.true(isDirty(wanted, old, node("n1")));
  t.true(isDirty(wanted, old, undefined));
  const both = updated(app("a:2", { placement }));
  t.true(isDirty(both, old, node("n1", { labels: { a: "b" } })));
});

test("isDirty: ignores new registry credentials once the image is pulled", (t) => {
  const pullOptions = makeContainerSpec_PullOptions({ registryAuth: "new" });
  const wanted = updated(
    makeTaskSpec({ container: makeContainerSpec({ image: "a:1", pullOptions }) }),
  );
  const old = (state: TaskState): ReturnType<typeof task> => task("t", { spec: app("a:1"), state });
  t.false(isDirty(wanted, old(TaskState.RUNNING), node("n1")));
  t.true(isDirty(wanted, old(TaskState.PENDING), node("n1")));
});

const { FAILED, RUNNING, SHUTDOWN } = TaskState;
for (const [title, fields, expected] of [
  ["is left out once another spec has replaced it", { createdS: 30 }, false],
  ["is left out if it was replaced before its node reported the end", { createdS: 15 }, false],
  ["is left out after its replacement has ended", { state: FAILED, reachedS: 40 }, false],
  ["counts if its own spec has replaced it", { spec: app("a:1") }, true],
  ["counts if the other spec came before it", { createdS: 0, state: SHUTDOWN, reachedS: 25 }, true],
  ["counts if it has outlived a failed update", { createdS: 15, state: FAILED }, true],
  ["counts if the other spec has another slot", { slot: 2 }, true],
] as const) {
  test(`isUpToDate: an ended task ${title}`, (t) => {
    const ended = task("ended", { spec: app("a:1"), state: FAILED, createdS: 10, reachedS: 20 });
    const other = task("other", { spec: app("a:2"), state: RUNNING, createdS: 30, ...fields });

    t.is(isUpToDate(viewOf(updated(app("a:1")), [ended, other]), ended), expected);
  });
}
