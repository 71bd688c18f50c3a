import { getEventListeners } from "node:events";
import test from "ava";
import { Wake } from "../../../src/system/async/wake.ts";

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
