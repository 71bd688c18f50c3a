import type { Context } from "../../system/context.ts";

export interface TickerOptions extends Pick<Context, "clock" | "log"> {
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
  /** This tick was due earlier, so it precedes all queued messages. See `Ticker.defer`. */
  readonly deferred: boolean;
}

/** Upper bound of the multiplier that stalls cause. */
const MAX_FACTOR = 8;
/** The multiplier is halved after this long without a stall. */
const DECAY_MS = 10_000;
/** Bounds the work of catching up on deferred ticks. */
const MAX_DEFERRED_TICKS = 100;
/** A busy machine stalls all the time. Within this period, only a much longer stall is a warning. */
const WARNING_INTERVAL_MS = 3_600_000;

/**
 * Generates ticks. A late timer produces a single tick, after pending I/O. When the event loop or
 * disk stalls, the election timeout is raised, so that a busy machine does not cause needless
 * elections. The heartbeat interval is unaffected.
 */
export class Ticker {
  #options: TickerOptions;
  readonly #onTick: (tick: Tick) => void;
  #factor = 1;
  #ticks = 0;
  #nextTickMs = 0;
  /** Number of ticks, starting with the next one, that have no timer of their own. */
  #deferredTicks = 0;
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
    this.#nextTickMs = this.#options.clock.monotonicMs() + this.#options.tickMs;
    this.#schedule(0);
  }

  stop(): void {
    this.#cancel();
  }

  /** Starts over with another timing. Stalls were measured against the old one, and are forgotten. */
  setTiming({ tickMs, electionTicks }: Pick<TickerOptions, "tickMs" | "electionTicks">): void {
    this.stop();
    this.#options = { ...this.#options, tickMs, electionTicks };
    this.#factor = 1;
    this.start();
  }

  /**
   * Lets the process sleep through the next `count` ticks, which must have no effect but to advance
   * counters. They are delivered before the following tick, or by `catchUp`.
   */
  defer(count: number): void {
    const ticks = Math.min(count, MAX_DEFERRED_TICKS);
    // An overdue timer must fire, because it measures the stall.
    if (ticks === this.#deferredTicks || this.#options.clock.monotonicMs() >= this.#dueMs) return;
    this.#cancel();
    this.#schedule(ticks);
  }

  /** Delivers the deferred ticks whose time has passed. */
  catchUp(): void {
    const { clock, tickMs } = this.#options;
    while (this.#deferredTicks > 0 && this.#nextTickMs <= clock.monotonicMs()) {
      this.#deferredTicks--;
      this.#nextTickMs += tickMs;
      this.#deliver({ overslept: false, deferred: true });
    }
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

  get #dueMs(): number {
    return this.#nextTickMs + this.#deferredTicks * this.#options.tickMs;
  }

  #schedule(deferredTicks: number): void {
    const { clock } = this.#options;
    this.#deferredTicks = deferredTicks;
    const inMs = Math.round(this.#dueMs - clock.monotonicMs());
    this.#cancel = clock.after(inMs, () => this.#fire(clock.monotonicMs() - this.#dueMs));
  }

  #fire(lateMs: number): void {
    this.catchUp();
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
    this.start();
    this.#decayFactor();
    this.#deliver({ overslept: late, deferred: false });
  }

  #deliver({ overslept, deferred }: Omit<Tick, "election">): void {
    this.#ticks++;
    this.#onTick({ election: this.#ticks % this.factor === 0, overslept, deferred });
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
