import test from "ava";
import { runReconciler } from "../../../src/manager/leader/reconciler.ts";
import { realClock } from "../../../src/system/real/clock.ts";
import { SimEntropy } from "../../simulator/entropy.ts";
import { Prng } from "../../../src/base/prng.ts";
import { SILENT_LOG, testStore } from "../support/test-store.ts";
import { task } from "../../support/build.ts";
import { TurnCounter } from "../../support/turn-counter.ts";

test("runReconciler: yields to the event loop between batches without writes", async (t) => {
  const { store } = testStore();
  const controller = new AbortController();
  const keys = Array.from({ length: 2_000 }, (_, at) => `service${at}`);
  const countsPerTick = [0];
  let reconcileCount = 0;
  const count = (): void => {
    countsPerTick.push(0);
    if (!controller.signal.aborted) setImmediate(count);
  };
  setImmediate(count);

  await runReconciler(
    {
      name: "idle",
      allKeys: () => keys,
      keysFor: () => [],
      reconcile: () => {
        countsPerTick.push((countsPerTick.pop() ?? 0) + 1);
        if (++reconcileCount === keys.length) controller.abort();
        return undefined;
      },
    },
    {
      store,
      clock: realClock,
      entropy: new SimEntropy(new Prng(1)),
      log: SILENT_LOG,
    },
    controller.signal,
    0,
  );

  t.is(reconcileCount, keys.length);
  t.true(Math.max(...countsPerTick) <= 2 * 256, String(Math.max(...countsPerTick)));
});

test("runReconciler: a resync scans the tasks over several turns", async (t) => {
  const { store } = testStore();
  await store.update((tx) => {
    for (let at = 1000; at < 5000; at++) tx.create("task", task(`t${at}`));
  });
  const controller = new AbortController();
  const scanned = new TurnCounter();

  await runReconciler(
    {
      name: "scan",
      resyncKeyOf: ({ id }) => {
        scanned.add();
        return id === "t4999" ? id : undefined;
      },
      keysFor: () => [],
      reconcile: () => {
        controller.abort();
        return undefined;
      },
    },
    { store, clock: realClock, entropy: new SimEntropy(new Prng(1)), log: SILENT_LOG },
    controller.signal,
    0,
  );

  t.like(scanned, { total: 4000, maxPerTurn: 400 });
});
