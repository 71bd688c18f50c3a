import test from "ava";
import { OperationalError } from "../../../src/base/errors.ts";
import { runReconciler } from "../../../src/manager/leader/reconciler.ts";
import type { Clock } from "../../../src/system/clock.ts";
import { Simulation } from "../../simulator/simulation.ts";
import { node } from "../../support/build.ts";
import { SILENT_LOG, testStore } from "../support/test-store.ts";

/** Runs a reconciler with one key that every commit affects, and counts its calls. */
class CountingLoop {
  readonly sim = new Simulation(1);
  readonly calls = { allKeys: 0, keysFor: 0, reconcile: 0 };
  readonly controller = new AbortController();
  readonly #store = testStore().store;
  /** Synchronous work takes no simulated time, so the clock adds it. */
  #workedMs = 0;

  constructor({ workMs = 0, failures = 0, resyncOffsetMs = 0 }) {
    const { clock, entropy } = this.sim.process("leader");
    const busyClock: Clock = {
      monotonicMs: () => clock.monotonicMs() + this.#workedMs,
      wallMs: () => clock.wallMs(),
      sleep: (ms, signal) => clock.sleep(ms, signal),
      after: (ms, wake) => clock.after(ms, wake),
    };
    const keys = (caller: "allKeys" | "keysFor") => () => {
      this.calls[caller]++;
      return ["web"];
    };
    const reconcile = (): undefined => {
      this.#workedMs += workMs;
      if (++this.calls.reconcile <= failures)
        throw new OperationalError("unavailable", "No quorum");
    };
    runReconciler(
      { name: "counting", allKeys: keys("allKeys"), keysFor: keys("keysFor"), reconcile },
      { store: this.#store, clock: busyClock, entropy, log: SILENT_LOG },
      this.controller.signal,
      resyncOffsetMs,
    ).catch((error: unknown) => this.sim.fail(error));
  }

  async commit(nodeId: string): Promise<void> {
    await this.sim.finish(this.#store.update((tx) => tx.create("node", node(nodeId))));
  }
}

test.serial("runReconciler: a slow key pauses for four times its duration", async (t) => {
  const loop = new CountingLoop({ workMs: 100 });
  await loop.sim.advance(10);

  await loop.commit("n1");
  await loop.sim.advance(350);
  t.is(loop.calls.reconcile, 1);
  await loop.sim.advance(100);
  t.is(loop.calls.reconcile, 2);
});

test.serial("runReconciler: retries a failed key before the next resync", async (t) => {
  const loop = new CountingLoop({ failures: 2 });

  await loop.sim.advance(5_000);

  t.like(loop.calls, { allKeys: 1, reconcile: 3 });
});

test.serial(
  "runReconciler: an abort removes the commit listener and the resync timer",
  async (t) => {
    const loop = new CountingLoop({});
    await loop.sim.advance(10);

    loop.controller.abort();
    await loop.sim.advance(10);
    await loop.commit("n1");
    await loop.sim.advance(60_000);

    t.deepEqual(loop.calls, { allKeys: 1, keysFor: 0, reconcile: 1 });
  },
);

test.serial("runReconciler: resyncs after 30 s plus its offset", async (t) => {
  const loop = new CountingLoop({ resyncOffsetMs: 500 });

  await loop.sim.advance(30_400);
  t.is(loop.calls.allKeys, 1);
  await loop.sim.advance(200);
  t.is(loop.calls.allKeys, 2);
});
