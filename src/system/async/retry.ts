import type { Prng } from "../../base/prng.ts";
import type { Clock } from "../clock.ts";

export interface RetryOptions {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** Returns the delay in ms, or undefined to throw `error`. `failureCount` starts at 1. */
  readonly backoff: (error: unknown, failureCount: number) => number | undefined;
}

/** Repeats `attempt` until it succeeds. Throws if `backoff` gives up or `signal` aborts. */
export async function retry<T>(
  { clock, signal, backoff }: RetryOptions,
  attempt: () => Promise<T>,
): Promise<T> {
  for (let failureCount = 1; ; failureCount++) {
    try {
      return await attempt();
    } catch (error) {
      const delayMs = signal.aborted ? undefined : backoff(error, failureCount);
      if (delayMs === undefined) throw error;
      await clock.sleep(delayMs, signal);
      signal.throwIfAborted();
    }
  }
}

/** Retry quickly for about a second, the usual duration of a leader change. */
const EAGER_ATTEMPTS = 12;
const EAGER_MS = 200;
const FIRST_MS = 100;
const MAX_MS = 8_000;

/**
 * Backoff between an agent's session attempts. Full jitter keeps agents from reconnecting at the
 * same time. The limit grows exponentially after about a second. Source: swarmkit agent/agent.go
 * (growth).
 */
export class SessionBackoff {
  readonly #prng: Prng;
  #attempts = 0;
  #limitMs = 0;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  nextMs(): number {
    this.#attempts++;
    if (this.#attempts <= EAGER_ATTEMPTS) return this.#prng.unit() * EAGER_MS;
    this.#limitMs = Math.min(FIRST_MS + 2 * this.#limitMs, MAX_MS);
    return this.#prng.unit() * this.#limitMs;
  }

  /** Call this after a session has been opened. */
  reset(): void {
    this.#attempts = 0;
    this.#limitMs = 0;
  }
}

const FIRST_RETRY_MS = 250;
const MAX_RETRY_MS = 30_000;

/** Backoff for a task step after `failureCount` consecutive temporary failures. */
export function stepRetryMs(failureCount: number): number {
  return Math.min(FIRST_RETRY_MS * 2 ** (failureCount - 1), MAX_RETRY_MS);
}
