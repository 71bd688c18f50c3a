import { OperationalError } from "../../../base/errors.ts";
import type { Node } from "../../../model/generated/types.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { wholeSeconds } from "../../../model/status/standby-status.ts";
import { STALL_TOLERANT, childController, startTimeout } from "../../../system/async/deadline.ts";
import type { CommandCall } from "../../volumes/manager/command-call.ts";

/** A daemon whose disk hangs keeps answering, so only a lack of progress shows the fault. */
export const STALL_MS = 30_000;
/** The standby gets extra time to write out what it has received, at the rate of a slow disk. */
const FLUSH_BYTES_PER_MS = 10_000;
const MAX_FLUSH_MS = 600_000;

export function flushMs(bytes: number): number {
  return Math.min(MAX_FLUSH_MS, bytes / FLUSH_BYTES_PER_MS);
}

/** Gives the node this long for its next sign of progress. Undefined suspends the limit. */
export type Allow = (ms: number | undefined) => void;

/** Runs `work`, and fails it with `deadlineExceeded` after `firstMs`, or when a later limit passes. */
export async function unlessStalled<T>(
  { clock, signal }: Pick<CommandCall, "clock" | "signal">,
  node: Node,
  firstMs: number,
  work: (signal: AbortSignal, allow: Allow) => Promise<T>,
): Promise<T> {
  const { controller, release } = childController(signal);
  let cancel: (() => void) | undefined;
  let hasEnded = false;
  const allow: Allow = (ms) => {
    cancel?.();
    if (ms === undefined || hasEnded) return;
    const stall = (): void => {
      const text = `${displayName(node)} has made no progress for ${wholeSeconds(ms)}: check its disk`;
      controller.abort(new OperationalError("deadlineExceeded", text));
    };
    cancel = startTimeout(clock, ms, stall, STALL_TOLERANT);
  };
  allow(firstMs);
  try {
    return await work(controller.signal, allow);
  } finally {
    hasEnded = true;
    cancel?.();
    release();
  }
}
