import type { Clock } from "../../system/clock.ts";

/**
 * After this time a leader has marked all unregistered nodes UNKNOWN. Its successor can recognize
 * those nodes, and needs to count only the time since this leader was lost.
 */
const SETTLED_MS = 3_000;

/**
 * Measures how long the cluster has been without a leader, as seen by this manager. Leaders that were
 * lost within `SETTLED_MS` do not end an outage, because agents may not have reached them.
 */
export class LeaderOutage {
  readonly #clock: Clock;
  /** Time when the last stable leader was lost; -Infinity after this manager starts. */
  #lostAtMs = -Infinity;
  #leaderId: bigint | undefined;
  #electedAtMs: number | undefined;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Call it whenever the leader may have changed, with undefined when no leader is known. */
  observe(leaderId: bigint | undefined): void {
    if (leaderId === this.#leaderId) return;
    const nowMs = this.#clock.monotonicMs();
    if (this.#electedAtMs !== undefined && nowMs - this.#electedAtMs >= SETTLED_MS) {
      this.#lostAtMs = nowMs;
    }
    this.#leaderId = leaderId;
    this.#electedAtMs = leaderId === undefined ? undefined : nowMs;
  }

  /** Length of the outage that ended with the current leader's election; Infinity if unknown. */
  lengthMs(): number {
    return (this.#electedAtMs ?? this.#clock.monotonicMs()) - this.#lostAtMs;
  }
}
