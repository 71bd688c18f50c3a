import test from "ava";
import { DeferralTimer } from "../../../src/raft/peers/deferral-timer.ts";
import { Simulation } from "../../simulator/simulation.ts";

/** Calls `step` every 7 ms. Returns the time of the first flush. */
async function flushTimeMs(
  step: (log: { lastIndex: number; commitIndex: number }, nowMs: number) => void,
): Promise<number | undefined> {
  const sim = new Simulation(1);
  const { clock } = sim.process("m1");
  const log = { lastIndex: 1, commitIndex: 0 };
  const flushTimesMs: number[] = [];
  const flushDeferred = (): void => void flushTimesMs.push(clock.monotonicMs());
  const timer = new DeferralTimer(clock, { view: () => log, flushDeferred }, () => undefined);
  for (let nowMs = 0; nowMs < 200; nowMs += 7) {
    timer.start();
    await sim.advance(7);
    step(log, nowMs + 7);
  }
  return flushTimesMs[0];
}

test.serial("DeferralTimer: a single proposal is flushed after 20 ms", async (t) => {
  t.is(await flushTimeMs((log) => (log.commitIndex = log.lastIndex)), 20);
});

test.serial("DeferralTimer: steady commits are flushed after 100 ms", async (t) => {
  t.is(await flushTimeMs((log) => (log.commitIndex = log.lastIndex++)), 100);
});

test.serial("DeferralTimer: flushes when proposals pause", async (t) => {
  const flushedMs = await flushTimeMs((log, nowMs) => {
    log.commitIndex = log.lastIndex;
    if (nowMs < 30) log.lastIndex++;
  });
  t.is(flushedMs, 60);
});

test.serial(
  "DeferralTimer: flushes at the first check that finds an earlier entry uncommitted",
  async (t) => {
    t.is(await flushTimeMs((log) => log.lastIndex++), 20);
    const stallingAfterStart = await flushTimeMs((log) => {
      log.commitIndex = 1;
      log.lastIndex++;
    });
    t.is(stallingAfterStart, 40);
  },
);
