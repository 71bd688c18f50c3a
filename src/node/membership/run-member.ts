import { OperationalError } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";

const RETRY_MS = 5_000;

/** Restarts the agent after an unexpected exception. The agent resumes from its journal. */
export async function keepAgentRunning(
  run: (signal: AbortSignal) => Promise<void>,
  { clock, log }: { readonly clock: Clock; readonly log: Log },
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      await run(signal);
    } catch (error) {
      if (signal.aborted || error instanceof OperationalError) throw error;
      log.error("agent failed, restarting", { error, retryInMs: RETRY_MS });
      await clock.sleep(RETRY_MS, signal);
    }
  }
}
