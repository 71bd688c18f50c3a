import test from "ava";
import { complete } from "../../compat/model/stored-objects.ts";
import * as model from "../../src/model/generated/types.ts";
import { displayName } from "../../src/model/node/node-name.ts";
import { ECHO, PassageScene } from "../manager/passages/scene.ts";
import { testStore } from "../manager/support/test-store.ts";
import { ALL, createScheduler, NOW } from "../scheduler/support.ts";
import { REQUIRED_FIELDS } from "../../tools/protos/names.ts";
import { callMethod, released } from "./released.ts";

/** Returns a copy without the fields that the released types made optional. */
function sparse(type: string, message: object): object {
  const isKept = ([field]: [string, unknown]): boolean => !REQUIRED_FIELDS[type]?.includes(field);
  return Object.fromEntries(Object.entries(message).filter(isKept));
}

test("compat: every field that became required is completed", (t) => {
  for (const type of Object.keys(REQUIRED_FIELDS)) {
    const whole = callMethod(model, `make${type}`) as object;
    t.deepEqual(complete(type, sparse(type, whole)), whole, type);
    t.is(complete(type, whole), whole, `a complete ${type} is not copied`);
  }
});

test("compat: nested messages and arrays are completed", (t) => {
  const attachment = sparse("NetworkAttachment", model.makeNetworkAttachment());
  t.deepEqual<unknown, unknown>(
    complete("Task", [{ ...model.makeTask(), meta: {}, networks: [attachment] }]),
    [model.makeTask({ networks: [model.makeNetworkAttachment()] })],
  );
});

test("compat: a function accepts a node without a spec", (t) => {
  t.is(released(displayName)(sparse("Node", model.makeNode({ id: "n1" }))), "n1");
});

test("compat: the scheduler accepts a node and a task without spec and status", (t) => {
  const scheduler = createScheduler([], []);
  callMethod(scheduler, "putNode", sparse("Node", model.makeNode({ id: "n1" })));
  callMethod(scheduler, "putTask", sparse("Task", model.makeTask({ id: "t1" })), NOW);
  t.deepEqual(scheduler.scheduleRound(NOW, ALL).placements, []);
});

test("compat: the store accepts a task without spec, meta and status", async (t) => {
  const { store } = testStore();
  const task = sparse("Task", model.makeTask({ id: "t1" }));
  await store.update((tx) => callMethod(tx, "create", "task", task));
  await store.update((tx) =>
    callMethod(tx, "update", "task", { ...tx.tasks.get("t1"), slot: 2, status: undefined }),
  );
  t.like(
    store.view((tx) => tx.tasks.get("t1")),
    { slot: 2, status: { state: model.TaskState.NEW } },
  );
});

test.serial("compat: a node refuses a passage to a task without a status", async (t) => {
  const scene = new PassageScene();
  await scene.putNode("n1");
  const task = await scene.putTask("t1", "n1", 1);
  callMethod(scene, "agent", "n1", [{ ...task, status: undefined }], ECHO);
  await scene.sim.advance(100);
  await t.throwsAsync(scene.open({ taskId: "t1" }), { message: /does not belong to a task/ });
});
