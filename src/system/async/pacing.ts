import type { Clock } from "../clock.ts";

// Splits long work across event-loop turns, because a stalled leader loses its leadership.

/** Waking or ending a stream costs about 0.1 ms, most of it in callbacks that run later. */
export const STREAMS_PER_TURN = 32;

/** For scans of all tasks. Several run at the same time on a new leader. */
export const TASKS_PER_TURN = 1000;

const SLICE_MS = 10;

function nextTurn(clock: Clock): Promise<void> {
  return new Promise((resolve) => clock.after(0, resolve));
}

/** Visits the first `perTurn` items synchronously, and as many in each following turn. */
export async function forEachInTurns<T>(
  clock: Clock,
  items: Iterable<T>,
  perTurn: number,
  visit: (item: T) => void,
): Promise<void> {
  let count = 0;
  for (const item of items) {
    if (count > 0 && count % perTurn === 0) await nextTurn(clock);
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
  #count = 0;
  #turn = Promise.resolve();

  constructor(clock: Clock, perTurn: number) {
    this.#clock = clock;
    this.#perTurn = perTurn;
  }

  wait(): Promise<void> {
    if (this.#count === this.#perTurn) {
      this.#count = 0;
      this.#turn = this.#turn.then(() => nextTurn(this.#clock));
    }
    this.#count++;
    return this.#turn;
  }
}
