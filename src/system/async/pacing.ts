import type { Clock } from "../clock.ts";

// Splits long work across event-loop turns, because a stalled leader loses its leadership.

/** Waking or ending a stream costs about 0.1 ms, most of it in callbacks that run later. */
export const STREAMS_PER_TURN = 32;

/** For scans of all tasks or nodes. Seven loops of the leader scan at the same time. */
export const TASKS_PER_TURN = 400;

const SLICE_MS = 10;

function nextTurn(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.after(0, resolve));
}

/**
 * Visits the first `perTurn` items synchronously, and as many in each following turn. Skips the
 * remaining items once `signal` aborts.
 */
export async function forEachInTurns<T>(
  clock: Clock,
  items: Iterable<T>,
  perTurn: number,
  visit: (item: T) => void,
  signal?: AbortSignal,
): Promise<void> {
  let count = 0;
  for (const item of items) {
    if (count > 0 && count % perTurn === 0) await nextTurn(clock);
    if (signal?.aborted) return;
    count++;
    visit(item);
  }
}

/** Time budget for steps of unknown cost. It never expires on a virtual clock. */
export class TimeSlice {
  readonly #clock: Clock;
  #endMs: number;

  constructor(clock: Clock) {
    this.#clock = clock;
    this.#endMs = clock.monotonicMs() + SLICE_MS;
  }

  get isExpired(): boolean {
    return this.#clock.monotonicMs() >= this.#endMs;
  }

  /** Yields to the event loop and starts a new slice. */
  async renew(): Promise<void> {
    await nextTurn(this.#clock);
    this.#endMs = this.#clock.monotonicMs() + SLICE_MS;
  }
}

/** Lets `perTurn` independent callers continue in each turn, in FIFO order. */
export class TurnLimit {
  readonly #clock: Clock;
  readonly #perTurn: number;
  readonly #backlogShare: number;
  /** Weight of the callers that have continued since the last yield. */
  #count = 0;
  /** The weight of each waiting caller, by the function that releases it. */
  readonly #waiting = new Map<() => void, number>();
  #isScheduled = false;

  /** At least `backlogShare` of the waiting callers continue, which bounds their delay. */
  constructor(clock: Clock, perTurn: number, backlogShare = 0) {
    this.#clock = clock;
    this.#backlogShare = backlogShare;
    this.#perTurn = perTurn;
  }

  /**
   * Also resolves when `signal` aborts, which frees the caller's position in the queue. A caller with
   * more work than usual counts as `weight` callers.
   */
  wait(signal?: AbortSignal, weight = 1): Promise<void> {
    if (signal?.aborted) return Promise.resolve();
    const hasRoom = this.#count < this.#perTurn;
    this.#count += weight;
    if (hasRoom) return Promise.resolve();
    return new Promise((resolve) => {
      const release = (): void => {
        this.#waiting.delete(release);
        signal?.removeEventListener("abort", release);
        resolve();
      };
      this.#waiting.set(release, weight);
      signal?.addEventListener("abort", release);
      if (!this.#isScheduled) this.#releaseInNextTurn();
    });
  }

  #releaseInNextTurn(): void {
    this.#isScheduled = true;
    this.#clock.after(0, () => {
      this.#isScheduled = false;
      this.#count = 0;
      const limit = Math.max(this.#perTurn, this.#waiting.size * this.#backlogShare);
      for (const [release, weight] of this.#waiting) {
        release();
        this.#count += weight;
        if (this.#count >= limit) break;
      }
      if (this.#waiting.size > 0) this.#releaseInNextTurn();
    });
  }
}
