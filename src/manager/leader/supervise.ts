import { backoffMs } from "../../base/backoff.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import type { Context } from "../../system/context.ts";

const BACKOFF = { firstMs: 200, maxMs: 5000 };

export type Loop = (signal: AbortSignal) => Promise<void>;

/**
 * Returns a loop that runs `parts` until they return. After an exception, it aborts their signal and
 * restarts them with backoff, which is safe because every loop rebuilds its state from the store.
 */
export function supervised(
  { clock, log }: Pick<Context, "clock" | "log">,
  name: string,
  ...parts: readonly Loop[]
): Loop {
  return async (signal) => {
    let failures = 0;
    while (!signal.aborted) {
      const startedMs = clock.monotonicMs();
      try {
        await runConcurrently(signal, parts);
        return;
      } catch (error) {
        if (signal.aborted) return;
        if (clock.monotonicMs() - startedMs > BACKOFF.maxMs) failures = 0;
        const retryInMs = backoffMs(BACKOFF, ++failures);
        log.child(name).error("control loop failed, restarting", { retryInMs, error });
        await clock.sleep(retryInMs, signal);
      }
    }
  };
}
