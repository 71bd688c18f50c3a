import type { Clock } from "../../system/clock.ts";

/** Rate-limits registrations, so that a flapping agent cannot flood the Raft log. */
export class RegistrationLimit {
  readonly #clock: Clock;
  readonly #maxCount: number;
  readonly #windowMs: number;
  readonly #timesOf = new Map<string, number[]>();

  constructor(clock: Clock, { maxCount, windowMs }: { maxCount: number; windowMs: number }) {
    this.#clock = clock;
    this.#maxCount = maxCount;
    this.#windowMs = windowMs;
  }

  /** Counts a registration and returns true, or returns false if the node is over the limit. */
  admits(nodeId: string): boolean {
    const nowMs = this.#clock.monotonicMs();
    const recent = (this.#timesOf.get(nodeId) ?? []).filter((ms) => nowMs - ms < this.#windowMs);
    this.#timesOf.set(nodeId, recent);
    if (recent.length >= this.#maxCount) return false;
    recent.push(nowMs);
    return true;
  }

  forget(nodeId: string): void {
    this.#timesOf.delete(nodeId);
  }
}
