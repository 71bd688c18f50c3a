// Reconnection timing, shared so that both sides agree: agents schedule their attempts with it, and
// a new leader derives its grace period before marking nodes down.

const MIN_DELAY_MS = 200;
const MAX_DELAY_MS = 2_000;
const DELAY_SHARE = 1 / 5;

const MIN_ATTEMPT_MS = 1_500;
const MAX_ATTEMPT_MS = 5_000;
const ATTEMPT_SHARE = 1 / 2;

/** Longest delay between two attempts of an agent that has had no session for `lostMs`. */
export function retryDelayLimitMs(lostMs: number): number {
  return Math.min(Math.max(lostMs * DELAY_SHARE, MIN_DELAY_MS), MAX_DELAY_MS);
}

/** The timeout grows during an outage, because the machines may be overloaded. */
export function attemptTimeoutMs(lostMs: number): number {
  return Math.min(Math.max(lostMs * ATTEMPT_SHARE, MIN_ATTEMPT_MS), MAX_ATTEMPT_MS);
}

/**
 * Worst-case time from an election to the agent's next session: one attempt that times out, one
 * delay and one successful attempt.
 */
export function reconnectLimitMs(lostMs: number): number {
  return 2 * attemptTimeoutMs(lostMs) + retryDelayLimitMs(lostMs);
}

/** Source: swarmkit agent/agent.go (`maxSessionFailureBackoff`, `dispatcherRPCTimeout`). */
const ENGINE_DELAY_MS = 8_000;
const ENGINE_ATTEMPT_MS = 5_000;
/** An engine picks managers at random and may pick the same dead one several times in a row. */
const ATTEMPTS_PER_DEAD_MANAGER = 3;

/** Like `reconnectLimitMs`, for a Docker Engine. Its backoff reaches the maximum within seconds. */
export function engineReconnectLimitMs(deadManagers: number): number {
  const failures = 1 + ATTEMPTS_PER_DEAD_MANAGER * deadManagers;
  return failures * (ENGINE_ATTEMPT_MS + ENGINE_DELAY_MS) + ENGINE_ATTEMPT_MS;
}

/** Time that such a node has. It suffices for a Docker Engine that knows three dead managers. */
export const ADOPTION_LIMIT_MS = engineReconnectLimitMs(3);
