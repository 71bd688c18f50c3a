import { OperationalError } from "../../base/errors.ts";
import type { Context } from "../../system/context.ts";

const RETRY_MS = 5_000;

/** Restarts the agent after an unexpected exception. The agent resumes from its journal. */
export async function keepAgentRunning(
  run: (signal: AbortSignal) => Promise<void>,
  { clock, log }: Pick<Context, "clock" | "log">,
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
