import { equalBytes } from "../../base/bytes/bytes.ts";
import { OperationalError, errorCodeOf, messageOf } from "../../base/errors.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Clock } from "../../system/clock.ts";

/** Covers an election. After this, the client is told that the outcome is unknown. */
const LATE_COMMIT_MS = 3000;

/**
 * Watches entries that were appended when this manager lost the leadership. The next leader often
 * commits them, and always does if that is this manager again.
 */
export class LateCommits {
  readonly #clock: Clock;
  /** An entry's data contains a random id, so no other entry equals it. */
  readonly #awaited = new Map<Uint8Array, Wake>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Resolves with false if the outcome is still unknown. */
  async wait(data: Uint8Array, signal: AbortSignal): Promise<boolean> {
    const applied = new Wake();
    this.#awaited.set(data, applied);
    await applied.wait(signal, { clock: this.#clock, ms: LATE_COMMIT_MS });
    return !this.#awaited.delete(data);
  }

  onApplied(data: Uint8Array): void {
    for (const [awaited, applied] of this.#awaited) {
      if (!equalBytes(awaited, data)) continue;
      this.#awaited.delete(awaited);
      applied.set();
    }
  }
}

/** A proposal that failed with `unavailable` was not appended, so the API may repeat its request. */
export function asRepeatable(failure: unknown): unknown {
  if (errorCodeOf(failure) !== "unavailable") return failure;
  return new OperationalError("unavailable", messageOf(failure), { reason: "noLeader" });
}
