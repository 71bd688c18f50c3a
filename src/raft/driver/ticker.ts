import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";

export interface TickerOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly tickMs: number;
  readonly electionTicks: number;
  /** See `RaftNodeOptions`. */
  readonly minElectionMs?: (() => number) | undefined;
}

export interface Tick {
  /** True if this tick advances the election timer. Every tick advances the heartbeat timer. */
  readonly election: boolean;
  /** The timer was late by an election timeout or more. */
  readonly overslept: boolean;
}

/** Upper bound of the multiplier that stalls cause. */
const MAX_FACTOR = 8;
/** The multiplier is halved after this long without a stall. */
const DECAY_MS = 10_000;
/** A busy machine stalls all the time. Within this period, only a much longer stall is a warning. */
const WARNING_INTERVAL_MS = 3_600_000;

/**
 * Generates ticks. A late timer produces a single tick, after pending I/O. When the event loop or
 * disk stalls, the election timeout is raised, so that a busy machine does not cause needless
 * elections. The heartbeat interval is unaffected.
 */
export class Ticker {
  readonly #options: TickerOptions;
  readonly #onTick: (tick: Tick) => void;
  #factor = 1;
  #ticks = 0;
  #lastStallMs = 0;
  #lastWarning = { atMs: -Infinity, durationMs: 0 };
  #cancel: () => void = () => undefined;

  constructor(options: TickerOptions, onTick: (tick: Tick) => void) {
    this.#options = options;
    this.#onTick = onTick;
  }

  /** Current multiplier of the election timeout. */
  get factor(): number {
    const { tickMs, electionTicks, minElectionMs } = this.#options;
    return Math.max(this.#factor, Math.floor((minElectionMs?.() ?? 0) / (tickMs * electionTicks)));
  }

  /** Current election timeout, without jitter. */
  get electionMs(): number {
    return this.#options.tickMs * this.#options.electionTicks * this.factor;
  }

  start(): void {
    this.#schedule();
  }

  stop(): void {
    this.#cancel();
  }

  /** Raises the election timeout if the stall lasted at least half the configured timeout. */
  noteStall(source: "event loop" | "disk", durationMs: number): void {
    const { tickMs, electionTicks, log } = this.#options;
    const half = (tickMs * electionTicks) / 2;
    if (durationMs < half) return;
    this.#lastStallMs = this.#options.clock.monotonicMs();
    const factor = Math.min(MAX_FACTOR, 2 ** Math.ceil(Math.log2(durationMs / half + 1)));
    if (factor <= this.#factor) return;
    this.#factor = factor;
    const { atMs, durationMs: warnedMs } = this.#lastWarning;
    const isNews = this.#lastStallMs - atMs >= WARNING_INTERVAL_MS || durationMs >= 2 * warnedMs;
    if (isNews) this.#lastWarning = { atMs: this.#lastStallMs, durationMs };
    log[isNews ? "warn" : "debug"]("event loop or disk stalled, raising the election timeout", {
      source,
      durationMs: Math.round(durationMs),
      factor,
    });
  }

  #schedule(): void {
    const { clock, tickMs } = this.#options;
    const dueMs = clock.monotonicMs() + tickMs;
    this.#cancel = clock.after(tickMs, () => this.#fire(clock.monotonicMs() - dueMs));
  }

  #fire(lateMs: number): void {
    if (lateMs < this.#options.tickMs) {
      this.#tick(false);
      return;
    }
    this.noteStall("event loop", lateMs);
    const { clock, tickMs, electionTicks } = this.#options;
    // Read the messages that arrived during the stall before ticking.
    const late = lateMs >= tickMs * electionTicks;
    this.#cancel = clock.after(0, () => this.#tick(late));
  }

  #tick(late: boolean): void {
    this.#schedule();
    this.#decayFactor();
    this.#ticks++;
    this.#onTick({ election: this.#ticks % this.factor === 0, overslept: late });
  }

  #decayFactor(): void {
    if (this.#factor === 1) return;
    const nowMs = this.#options.clock.monotonicMs();
    if (nowMs - this.#lastStallMs < DECAY_MS) return;
    this.#lastStallMs = nowMs;
    this.#factor /= 2;
    this.#options.log.debug("no recent stalls, lowering the election timeout", {
      factor: this.#factor,
    });
  }
}
