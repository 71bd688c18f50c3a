import { OperationalError } from "../../base/errors.ts";
import type { ApiRoot, ApiToken } from "../../model/generated/types.ts";
import { unlessAborted, withDeadline } from "../../system/async/deadline.ts";
import type { Clock } from "../../system/clock.ts";
import type { Store } from "../store/store.ts";
import { TOKENS, previewsOf, readApiRoot } from "./token-records.ts";

/** A request is checked against a store that was current at most this long before it arrived. */
const MAX_STALE_MS = 500;
/** Interval of the checks of open requests, and of read barriers while tokens are in use. */
const RECHECK_MS = 250;
/** Open requests survive an election, but end once the store cannot be confirmed for this long. */
const MAX_CUT_OFF_MS = 5000;
const BARRIER_TIMEOUT_MS = 2000;

const NEVER = new AbortController().signal;

export interface TokenCheckerDeps {
  readonly store: Pick<Store, "view">;
  readonly clock: Clock;
  /** Resolves once the store has applied every entry committed before the call. */
  readonly barrier: (signal: AbortSignal) => Promise<void>;
}

interface OpenRequest {
  readonly token: ApiToken;
  readonly end: () => void;
}

/**
 * Checks tokens against this manager's own store. A recent read barrier serves as a lease, so a
 * busy client never waits for the leader, and a manager that is cut off stops accepting tokens.
 */
export class TokenChecker {
  readonly #deps: TokenCheckerDeps;
  readonly #open = new Set<OpenRequest>();
  /** The store has every write that was committed before this time. */
  #confirmedMs = -Infinity;
  #barrier: Promise<void> | undefined;
  #isRecheckScheduled = false;

  constructor(deps: TokenCheckerDeps) {
    this.#deps = deps;
  }

  /** Throws `unauthenticated` for an invalid token, and `unavailable` without a leader. */
  async check(name: string, hash: string, signal = NEVER): Promise<ApiToken> {
    const { clock } = this.#deps;
    const arrivedMs = clock.monotonicMs();
    // An unknown token may just have been created through another manager.
    await this.#confirmSince(this.#find(name, hash) ? arrivedMs - MAX_STALE_MS : arrivedMs, signal);
    const token = this.#find(name, hash) ?? refuse(`The token ${name} is unknown or was revoked`);
    if (token.expiresMs <= clock.wallMs())
      refuse(`The token ${name} expired at ${new Date(token.expiresMs).toISOString()}`);
    if (arrivedMs - this.#confirmedMs > RECHECK_MS) void this.#confirm();
    return token;
  }

  /** Returns the previews that the token covers. Its previous request may have created one. */
  async previews({ stacks }: ApiToken, signal = NEVER): Promise<readonly string[]> {
    const { store, clock } = this.#deps;
    await this.#confirmSince(clock.monotonicMs(), signal);
    return store.view((tx) => previewsOf(tx, stacks));
  }

  /** Calls `end` once the token is invalid or cannot be checked. Returns a function that unsubscribes. */
  watch(token: ApiToken, end: () => void): () => void {
    const request = { token, end };
    this.#open.add(request);
    this.#scheduleRecheck();
    return () => void this.#open.delete(request);
  }

  /** Returns the API's CA. Without a leader it may be outdated, so that clients can learn the cause. */
  async root(): Promise<ApiRoot | undefined> {
    const { store, clock } = this.#deps;
    if (!store.view(readApiRoot)) await this.#confirmSince(clock.monotonicMs());
    return store.view(readApiRoot);
  }

  /** The time that a comparison of hashes takes reveals nothing about a secret. */
  #find(name: string, hash: string): ApiToken | undefined {
    const token = this.#deps.store.view((tx) => TOKENS.get(tx, name));
    return token?.hash === hash ? token : undefined;
  }

  async #confirmSince(sinceMs: number, signal = NEVER): Promise<void> {
    // The barrier in flight may have started too early, but the next one has not.
    for (let attempt = 0; attempt < 2 && this.#confirmedMs < sinceMs; attempt++)
      await unlessAborted(this.#confirm(), signal); // Other callers still need the barrier.
    if (this.#confirmedMs >= sinceMs) return;
    const message = "This manager has no leader and cannot check tokens: try another manager";
    throw new OperationalError("unavailable", message, { reason: "noLeader" });
  }

  /** Callers share one barrier, so that clients without a valid token cannot flood the leader. */
  #confirm(): Promise<void> {
    const { clock, barrier } = this.#deps;
    const startMs = clock.monotonicMs();
    return (this.#barrier ??= withDeadline(clock, BARRIER_TIMEOUT_MS, NEVER, barrier)
      .then(() => void (this.#confirmedMs = startMs))
      .catch(() => undefined)
      .finally(() => (this.#barrier = undefined)));
  }

  #scheduleRecheck(): void {
    if (this.#isRecheckScheduled) return;
    this.#isRecheckScheduled = true;
    this.#deps.clock.after(RECHECK_MS, () => {
      this.#isRecheckScheduled = false;
      this.#endInvalid();
      if (this.#open.size === 0) return;
      void this.#confirm();
      this.#scheduleRecheck();
    });
  }

  #endInvalid(): void {
    const { clock } = this.#deps;
    const isCutOff = clock.monotonicMs() - this.#confirmedMs > MAX_CUT_OFF_MS;
    for (const request of this.#open) {
      const { name, hash, expiresMs } = request.token;
      if (!isCutOff && expiresMs > clock.wallMs() && this.#find(name, hash)) continue;
      this.#open.delete(request);
      request.end();
    }
  }
}

function refuse(problem: string): never {
  throw new OperationalError("unauthenticated", `${problem}: ask an admin for a new one`);
}
