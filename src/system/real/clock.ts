import { assert } from "../../base/assert.ts";
import type { Clock } from "../clock.ts";

/** Node.js fires timers with a longer delay immediately. */
const MAX_TIMER_MS = 2 ** 31 - 1;

export const realClock: Clock = {
  monotonicMs: () => performance.now(),
  wallMs: () => Date.now(),
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      // An abort listener would cost more than a zero-length wait.
      if (ms <= 0) {
        setImmediate(resolve);
        return;
      }
      if (signal.aborted) {
        resolve();
        return;
      }
      const wake = (): void => {
        cancel();
        signal.removeEventListener("abort", wake);
        resolve();
      };
      const cancel = after(ms, wake);
      signal.addEventListener("abort", wake, { once: true });
    }),
  after,
};

/**
 * Chains timers for delays above `MAX_TIMER_MS`, such as a certificate renewal in several months.
 */
function after(ms: number, wake: () => void): () => void {
  assert(!Number.isNaN(ms), "Clock.after: not a number");
  if (ms <= 0) {
    // `setTimeout` takes at least 1 ms; `setImmediate` runs right after pending I/O.
    const immediate = setImmediate(wake);
    return () => clearImmediate(immediate);
  }
  let timer: ReturnType<typeof setTimeout>;
  const wait = (leftMs: number): void => {
    timer =
      leftMs > MAX_TIMER_MS
        ? setTimeout(() => wait(leftMs - MAX_TIMER_MS), MAX_TIMER_MS)
        : setTimeout(wake, leftMs);
  };
  wait(ms);
  return () => clearTimeout(timer);
}
