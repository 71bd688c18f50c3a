import { errorCodeOf, reasonOf } from "../../base/errors.ts";
import type { Clock } from "../../system/clock.ts";
import type { CommandContext } from "../command.ts";
import { EXIT, ExitError } from "../exit.ts";

/** Give up if the daemon is unavailable for this long. Long enough for a leader election. */
const MAX_OUTAGE_MS = 15_000;

/** Source: docker, cli/command/service/progress/progress.go. */
export const POLL_MS = 200;
const FIRST_POLL_MS = 40;

/**
 * Returns the pause before the next poll: a tenth of the wait so far, within limits. Most containers
 * start or stop at once, and a project waits once for each level of `depends_on`.
 */
export function pollPauseMs(waitedMs: number): number {
  return Math.min(POLL_MS, Math.max(FIRST_POLL_MS, Math.round(waitedMs / 10)));
}

interface PollOptions {
  readonly intervalMs: number;
  readonly maxOutageMs?: number;
  /** Message after Ctrl-C. */
  readonly interrupted: string;
}

/** Repeats `read` until `isDone` accepts its result, and returns that result. */
export async function poll<T extends object>(
  { clock, interrupt }: CommandContext,
  options: PollOptions,
  read: () => Promise<T>,
  isDone: (result: T) => boolean,
): Promise<T> {
  const tolerate = outageTolerance(clock, options.maxOutageMs);
  try {
    while (!interrupt.aborted) {
      const result = await tolerate(read());
      if (result && isDone(result)) return result;
      await clock.sleep(options.intervalMs, interrupt);
    }
  } catch (error) {
    if (errorCodeOf(error) !== "cancelled") throw error;
  }
  throw new ExitError(options.interrupted, EXIT.interrupted);
}

/** Turns a transient failure into undefined, unless the last response is too long ago. */
export type OutageTolerance = <T>(request: Promise<T>) => Promise<T | undefined>;

export function outageTolerance(clock: Clock, maxOutageMs = MAX_OUTAGE_MS): OutageTolerance {
  let lastResponseMs = clock.monotonicMs();
  return async (request) => {
    try {
      const response = await request;
      lastResponseMs = clock.monotonicMs();
      return response;
    } catch (error) {
      if (!isTransient(error) || clock.monotonicMs() - lastResponseMs > maxOutageMs) throw error;
      return undefined;
    }
  };
}

export function inBackground(command: string, purpose = "check progress"): string {
  return `Operation continuing in background.\nUse '${command}' to ${purpose}.`;
}

/** True for errors caused by a leader election or a daemon restart. */
export function isTransient(error: unknown): boolean {
  return errorCodeOf(error) === "unavailable" || reasonOf(error) === "noLeader";
}
