import test from "ava";
import {
  Mount_Type,
  makeAnnotations,
  makeContainerSpec,
  makeMount,
  makeTask,
  makeTaskSpec,
  type Task,
} from "../../../src/model/generated/types.ts";
import {
  START_FIRST_LABEL,
  StartOrder,
  findForeignConflict,
} from "../../../src/model/task/start-order.ts";

function writer(id: string, source: string, fields: Partial<Task> = {}): Task {
  const type = source.startsWith("/") ? Mount_Type.BIND : Mount_Type.VOLUME;
  const container = makeContainerSpec({ mounts: [makeMount({ type, source })] });
  return makeTask({ id, serviceId: "db", slot: 1, spec: makeTaskSpec({ container }), ...fields });
}

function waitsFor(stopping: Task, next: Task): boolean {
  const order = new StartOrder();
  order.occupy(stopping, true);
  return order.findBlocker(next) === stopping;
}

for (const [old, next, conflicts] of [
  ["data", "data", true],
  ["data", "logs", false],
  ["data", "/data", false],
  ["/srv/pg", "/srv//pg/", true],
  ["/srv/pg", "/srv/pg/data", true],
  ["/srv/pg/data", "/srv", true],
  ["/srv/pg", "/srv/pg2", false],
  ["/srv/pg/a", "/srv/pg/b", false],
] as const) {
  test(`start order: own and foreign writers of ${old} ${conflicts ? "block" : "do not block"} ${next}`, (t) => {
    t.is(waitsFor(writer("old", old, { slot: 2 }), writer("next", next)), conflicts);
    t.is(findForeignConflict(writer("next", next), writer("old", old)) !== undefined, conflicts);
  });
}

test("findForeignConflict: names the other's storage, except in another slot or with start-first", (t) => {
  const old = writer("old", "/srv");
  const annotations = makeAnnotations({ labels: { [START_FIRST_LABEL]: "true" } });
  t.is(findForeignConflict(writer("next", "/srv/pg"), old), "path /srv");
  t.is(findForeignConflict(writer("next", "/srv/pg", { slot: 2 }), old), undefined);
  t.is(findForeignConflict(writer("next", "/srv/pg", { annotations }), old), undefined);
});

test("StartOrder: vacate returns each waiting task once", (t) => {
  const order = new StartOrder();
  order.occupy(writer("old", "data"), true);
  for (const id of ["a", "b", "a"]) order.findBlocker(writer(id, "data"));

  t.deepEqual(order.vacate("old"), ["a", "b"]);
  t.deepEqual(order.vacate("old"), []);
  t.is(order.findBlocker(writer("a", "data")), undefined);
});
