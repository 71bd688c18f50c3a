import type { Clock } from "../../system/clock.ts";
import type { AgeOf } from "../orchestrator/task-order.ts";

/**
 * Measures the age of stored timestamps. One that is in the future, because the clock was set back
 * or an earlier leader's clock was ahead, counts from the first call for it. Only those are kept in
 * memory, until the loop ends.
 */
export function storedAges(clock: Clock): AgeOf {
  const firstSeenMs = new Map<string, number>();
  return (task, atMs) => {
    const ageMs = clock.wallMs() - atMs;
    if (ageMs >= 0 && firstSeenMs.size === 0) return ageMs;
    const [key, nowMs] = [`${task.id} ${atMs}`, clock.monotonicMs()];
    if (ageMs < 0 && !firstSeenMs.has(key)) firstSeenMs.set(key, nowMs);
    return Math.max(ageMs, nowMs - (firstSeenMs.get(key) ?? nowMs));
  };
}
