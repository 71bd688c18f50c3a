import { clearTimeout, setTimeout } from "node:timers";
import { setImmediate, setTimeout as sleep } from "node:timers/promises";
import type { Clock } from "../../../src/system/clock.ts";

/** Node.js fires timers with a longer delay immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/**
 * Real time, for a server beside a simulation. The simulation's tripwires replace the global timers, and
 * a request that its client has given up may still use one while the simulation runs.
 */
export const outsideClock: Clock = {
  monotonicMs: performance.now.bind(performance),
  wallMs: Date.now,
  sleep: (ms, signal) =>
    ms <= 0
      ? setImmediate()
      : sleep(Math.min(ms, MAX_TIMER_MS), undefined, { signal }).catch(() => undefined),
  after(ms, wake) {
    const timer = setTimeout(wake, Math.min(Math.max(0, ms), MAX_TIMER_MS));
    return () => clearTimeout(timer);
  },
};
