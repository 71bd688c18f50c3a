import test from "ava";
import { WorkQueue } from "../../../src/manager/leader/work-queue.ts";
import { Simulation } from "../../sim/simulation.ts";

function scene(): { readonly dirty: WorkQueue<string>; readonly sim: Simulation } {
  const sim = new Simulation(1);
  return { dirty: new WorkQueue<string>(sim.process("m").clock), sim };
}

test("WorkQueue: a key added while throttled is queued when the throttle ends", async (t) => {
  const { dirty, sim } = scene();
  dirty.throttle("a", 100);
  dirty.throttle("b", 100);
  dirty.add("a");
  dirty.add("c");
  t.deepEqual(dirty.take(9), ["c"]);
  await sim.advance(101);
  t.deepEqual(dirty.take(9), ["a"]);
  dirty.add("b");
  t.deepEqual(dirty.take(9), ["b"]);
});

test("WorkQueue: throttling defers a key that is already queued", async (t) => {
  const { dirty, sim } = scene();
  dirty.add("a");
  dirty.throttle("a", 100);
  t.deepEqual(dirty.take(9), []);
  dirty.throttle("a", 200);
  await sim.advance(150);
  t.deepEqual(dirty.take(9), []);
  await sim.advance(100);
  t.deepEqual(dirty.take(9), ["a"]);
});

test("WorkQueue: a delayed add respects the throttle, and close cancels deferred keys", async (t) => {
  const { dirty, sim } = scene();
  dirty.throttle("a", 100);
  dirty.addAfter("a", 10);
  await sim.advance(50);
  t.deepEqual(dirty.take(9), []);
  await sim.advance(100);
  t.deepEqual(dirty.take(9), ["a"]);
  dirty.throttle("a", 100);
  dirty.add("a");
  dirty.close();
  await sim.advance(200);
  t.deepEqual(dirty.take(9), []);
});
