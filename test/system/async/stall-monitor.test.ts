import test from "ava";
import { StallMonitor } from "../../../src/system/async/stall-monitor.ts";
import type { Clock } from "../../../src/system/clock.ts";

/** Returns a clock whose successive sleeps last for `delays`. */
function scriptedClock(delays: readonly number[], controller: AbortController): Clock {
  let now = 0;
  const left = [...delays];
  return {
    monotonicMs: () => now,
    wallMs: () => now,
    sleep: async () => {
      now += left.shift() ?? 0;
      if (left.length === 0) controller.abort();
    },
    after: () => () => undefined,
  };
}

async function lateAfter(delays: readonly number[]): Promise<number> {
  const controller = new AbortController();
  const monitor = new StallMonitor(scriptedClock(delays, controller));
  await monitor.run(controller.signal);
  return monitor.lateMs();
}

test("StallMonitor: reports the maximum lag of the last ten seconds", async (t) => {
  t.is(await lateAfter([250, 250, 250]), 0);
  t.is(await lateAfter([250, 1000, 250, 450, 250]), 750);
  t.is(await lateAfter([1000, 5000, 250]), 4750);
  t.is(await lateAfter([1000, ...Array.from({ length: 45 }, () => 250)]), 0);
});
