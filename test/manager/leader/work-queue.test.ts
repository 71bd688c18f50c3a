import test from "ava";
import { WorkQueue } from "../../../src/manager/leader/work-queue.ts";
import { Simulation } from "../../simulator/simulation.ts";

function scene(): { readonly queue: WorkQueue<string>; readonly sim: Simulation } {
  const sim = new Simulation(1);
  return { queue: new WorkQueue<string>(sim.process("m").clock), sim };
}

test("WorkQueue: a key added while throttled is queued when the throttle ends", async (t) => {
  const { queue, sim } = scene();
  queue.throttle("a", 100);
  queue.throttle("b", 100);
  queue.add("a");
  queue.add("c");
  t.deepEqual(queue.take(9), ["c"]);
  await sim.advance(101);
  t.deepEqual(queue.take(9), ["a"]);
  queue.add("b");
  t.deepEqual(queue.take(9), ["b"]);
});

test("WorkQueue: throttling defers a key that is already queued", async (t) => {
  const { queue, sim } = scene();
  queue.add("a");
  queue.throttle("a", 100);
  t.deepEqual(queue.take(9), []);
  queue.throttle("a", 200);
  await sim.advance(150);
  t.deepEqual(queue.take(9), []);
  await sim.advance(100);
  t.deepEqual(queue.take(9), ["a"]);
});

test("WorkQueue: a delayed add respects the throttle, and close cancels deferred keys", async (t) => {
  const { queue, sim } = scene();
  queue.throttle("a", 100);
  queue.addAfter("a", 10);
  await sim.advance(50);
  t.deepEqual(queue.take(9), []);
  await sim.advance(100);
  t.deepEqual(queue.take(9), ["a"]);
  queue.throttle("a", 100);
  queue.add("a");
  queue.close();
  await sim.advance(200);
  t.deepEqual(queue.take(9), []);
});
