import test from "ava";
import { Scheduler } from "../../src/scheduler/scheduler.ts";
import { node, task } from "../support/build.ts";

test("Scheduler: a round ends at its limit of node visits, and the next one continues", (t) => {
  const scheduler = new Scheduler();
  for (let at = 0; at < 10; at++) scheduler.putNode(node(`n${at}`));
  for (const id of ["a", "b", "c"]) scheduler.putTask(task(id, { serviceId: id }), 0);

  const [first, second] = [scheduler.schedule(0, 100, 20), scheduler.schedule(0, 100, 20)];

  t.deepEqual([first.placements.length, first.unfinished], [2, true]);
  t.deepEqual([second.placements.length, second.unfinished], [1, false]);
});
