import { getEventListeners } from "node:events";
import { setImmediate } from "node:timers/promises";
import test from "ava";
import { TurnLimit, forEachInTurns } from "../../../src/system/async/pacing.ts";
import { realClock } from "../../../src/system/real/clock.ts";

test("forEachInTurns: an abort skips the remaining items", async (t) => {
  const controller = new AbortController();
  const visited: number[] = [];

  const done = forEachInTurns(realClock, [1, 2, 3], 2, (at) => visited.push(at), controller.signal);
  controller.abort();
  await done;

  t.deepEqual(visited, [1, 2]);
});

test("TurnLimit: an aborted caller continues at once and frees its position", async (t) => {
  const limit = new TurnLimit(realClock, 1);
  const [aborted, live] = [new AbortController(), new AbortController()];
  const order: number[] = [];
  const waits = [live, live, aborted, live].map(({ signal }, at) =>
    limit.wait(signal).then(() => order.push(at)),
  );

  aborted.abort();
  await waits[2];
  t.deepEqual(order, [0, 2]);
  await setImmediate();
  t.deepEqual(order, [0, 2, 1]);
  await setImmediate();
  t.deepEqual(order, [0, 2, 1, 3]);
  t.deepEqual(getEventListeners(live.signal, "abort"), []);
});

test("TurnLimit: a heavy caller fills its turn, and light ones share the next", async (t) => {
  const limit = new TurnLimit(realClock, 4);
  let count = 0;
  const waits = [9, 9, 1, 1, 1].map((weight) => limit.wait(undefined, weight).then(() => count++));

  await waits[0];
  t.is(count, 1);
  await setImmediate();
  t.is(count, 2);
  await setImmediate();
  t.is(count, 5);
});

test("TurnLimit: a share of a long backlog continues in each turn", async (t) => {
  const limit = new TurnLimit(realClock, 1, 1 / 4);
  let count = 0;
  const waits = Array.from({ length: 101 }, () => limit.wait().then(() => count++));

  await setImmediate();

  t.is(count, 1 + 25);
  await Promise.all(waits);
});
