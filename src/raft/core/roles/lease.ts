import type { RaftOptions } from "../role-context.ts";

/**
 * Leader lease for local reads. After acknowledging a heartbeat, a follower ignores candidates for
 * an election timeout (thesis §6.4.1), so no other leader can be elected in that time.
 *
 * Off by default. The lease lasts half an election timeout on `leaseClock`, as a margin for clock
 * drift. Without that clock it counts ticks, which stop during a pause. All members must enable the
 * option, so that a restarted follower honours a lease it may have granted.
 */
export class Lease {
  readonly enabled: boolean;
  readonly #lengthTicks: number;
  readonly #clock: (() => number) | undefined;
  #ticks = 0;
  #expiresAt = 0;
  #revoked = false;
  /** Send times of unconfirmed heartbeat rounds. A lease is measured from the send time. */
  #pendingRounds: { readonly round: number; readonly at: number }[] = [];

  constructor(options: RaftOptions) {
    this.enabled = options.leaseReads === true;
    this.#lengthTicks = Math.floor(options.electionTicks / 2);
    this.#clock = options.leaseClock;
  }

  get #now(): number {
    return this.#clock?.() ?? this.#ticks;
  }

  get isValid(): boolean {
    return this.enabled && !this.#revoked && this.#now < this.#expiresAt;
  }

  tick(): void {
    this.#ticks++;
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

  /** Invalidates the lease after missed ticks. */
  reset(): void {
    this.#pendingRounds = [];
    this.#expiresAt = 0;
  }

  /** Disables the lease for the rest of the term, once `timeoutNow` has been sent. */
  revoke(): void {
    this.#revoked = true;
  }
}
