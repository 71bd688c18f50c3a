import type { RaftOptions } from "../role-context.ts";

/**
 * For how long nobody else can be elected, as a majority has promised by answering heartbeats: a
 * follower that hears its leader ignores candidates for an election timeout (thesis §6.4.1). Off by
 * default: it rests on clocks that run alike, and on a process that is not held up unseen, so half
 * of that time is all it claims, and none of it after the driver overslept. A follower that was
 * restarted keeps a promise that it may have given before: every member must have the option.
 */
export class Lease {
  readonly enabled: boolean;
  readonly #lengthTicks: number;
  #now = 0;
  #expiresAt = 0;
  #revoked = false;
  /** When the rounds of heartbeats that may still be confirmed were sent: the promise counts from there. */
  #pendingRounds: { readonly round: number; readonly at: number }[] = [];

  constructor(options: RaftOptions) {
    this.enabled = options.leaseReads === true;
    this.#lengthTicks = Math.floor(options.electionTicks / 2);
  }

  get isValid(): boolean {
    return this.enabled && !this.#revoked && this.#now < this.#expiresAt;
  }

  tick(): void {
    this.#now++;
  }

  onRound(round: number): void {
    if (!this.enabled) return;
    this.#pendingRounds = this.#pendingRounds.filter(
      ({ at }) => at + this.#lengthTicks > this.#now,
    );
    this.#pendingRounds.push({ round, at: this.#now });
  }

  onConfirmed(confirmed: number): void {
    for (const { round, at } of this.#pendingRounds) {
      if (round <= confirmed) this.#expiresAt = Math.max(this.#expiresAt, at + this.#lengthTicks);
    }
    this.#pendingRounds = this.#pendingRounds.filter(({ round }) => round > confirmed);
  }

  /** Time went by uncounted: what was promised before counts no more. */
  reset(): void {
    this.#pendingRounds = [];
    this.#expiresAt = 0;
  }

  /** For the rest of this leadership: somebody was told to disregard all promises. */
  revoke(): void {
    this.#revoked = true;
  }
}
