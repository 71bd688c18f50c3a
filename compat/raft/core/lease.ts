import type { RaftOptions } from "../../../src/raft/core/role-context.ts";

/** The released read lease. The core does not use it: it counts ticks, which stop during a pause. */
export class Lease {
  readonly enabled: boolean;
  readonly #lengthTicks: number;
  #now = 0;
  #expiresAt = 0;
  #revoked = false;
  /** Send times of unconfirmed heartbeat rounds. A lease is measured from the send time. */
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
