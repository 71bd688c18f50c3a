import { STALL_TOLERANT, startTimeout, withDeadline } from "../../../src/system/async/deadline.ts";
import type { Clock } from "../../../src/system/clock.ts";

export { timeoutError as noAnswer } from "../../../src/system/async/deadline.ts";

export function afterPatience(clock: Clock, ms: number, onTimeout: () => void): () => void {
  return startTimeout(clock, ms, onTimeout, STALL_TOLERANT);
}

export function withPatience<T>(
  clock: Clock,
  ms: number,
  parent: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return withDeadline(clock, ms, parent, work, STALL_TOLERANT);
}
