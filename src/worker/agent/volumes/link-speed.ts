import type { Clock } from "../../../system/clock.ts";

/** 200 Mbit/s. Above that, compression on one core would gain little, and the services may need that core. */
const FAST_BYTES_PER_MS = 25_000;
/** A link is slow while it is this far behind a fast one. */
const SLOW_LAG_MS = 50;
/** Limit of the summed lag or lead. gRPC buffers 16 messages, and then blocks until all have left. */
const MAX_LAG_MS = 250;

/** Judges a link by the time for which its sender waits. */
export class LinkSpeed {
  readonly #clock: Clock;
  readonly #report: (isSlow: boolean) => void;
  #lagMs = 0;
  #wait: { readonly dueMs: number; readonly cancel: () => void } | undefined;

  constructor(clock: Clock, report: (isSlow: boolean) => void) {
    this.#clock = clock;
    this.#report = report;
  }

  /** Reports a slow link during the wait, so that the next messages can be ready at its end. */
  sending(bytes: number): void {
    const fastMs = bytes / FAST_BYTES_PER_MS;
    const leftMs = Math.max(1, Math.ceil(SLOW_LAG_MS - this.#lagMs + fastMs));
    const cancel = this.#clock.after(leftMs, () => this.#report(true));
    this.#wait = { dueMs: this.#clock.monotonicMs() + fastMs, cancel };
  }

  /** Does nothing without a `sending` before it. */
  sent(): void {
    if (!this.#wait) return;
    const lagMs = this.#lagMs + this.#clock.monotonicMs() - this.#wait.dueMs;
    this.#lagMs = Math.min(MAX_LAG_MS, Math.max(-MAX_LAG_MS, lagMs));
    this.#wait.cancel();
    this.#wait = undefined;
    this.#report(this.#lagMs >= SLOW_LAG_MS);
  }

  close(): void {
    this.#wait?.cancel();
  }
}
