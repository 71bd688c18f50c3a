import { getEventListeners } from "node:events";
import test from "ava";
import { Wake } from "../../../src/system/async/wake.ts";
import { Simulation } from "../../simulator/simulation.ts";

const never = new AbortController().signal;

test("Wake: several calls to set before a wait count as one wake-up", async (t) => {
  const wake = new Wake();
  wake.set();
  wake.set();
  await wake.wait(never);

  let woken = false;
  const second = wake.wait(never).then(() => (woken = true));
  await Promise.resolve();
  t.false(woken);
  wake.set();
  await second;
  t.true(woken);
});

test("Wake: an abort ends the wait and leaves no listener behind", async (t) => {
  const wake = new Wake();
  const controller = new AbortController();
  const waiting = wake.wait(controller.signal);
  controller.abort();
  await waiting;

  await wake.wait(controller.signal);
  t.deepEqual(getEventListeners(controller.signal, "abort"), []);
});

test("Wake: a wake-up removes the abort listener", async (t) => {
  const wake = new Wake();
  const { signal } = new AbortController();
  const waiting = wake.wait(signal);
  wake.set();
  await waiting;

  t.deepEqual(getEventListeners(signal, "abort"), []);
});

test.serial("Wake: a timeout ends the wait", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");

  await sim.finish(new Wake().wait(never, { clock, ms: 30 }));

  t.is(sim.nowMs, 30);
});

test.serial("Wake: the timeout of a finished wait does not end the next one", async (t) => {
  const sim = new Simulation(1);
  const { clock } = sim.process("a");
  const wake = new Wake();
  clock.after(10, () => wake.set());

  await sim.finish(wake.wait(never, { clock, ms: 30 }));
  t.is(sim.nowMs, 10);
  await sim.finish(wake.wait(never, { clock, ms: 100 }));
  t.is(sim.nowMs, 110);
});
