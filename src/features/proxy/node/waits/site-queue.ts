import type { Clock } from "../../../../system/clock.ts";
import {
  catchUpMs,
  GAP_MS,
  releaseGapMs,
  steadyGapMs,
  type Arrival,
} from "../../core/waits/pace.ts";
import { WAIT_LIMIT_MS } from "../../core/waits/protocol.ts";

interface Entry extends Arrival {
  readonly end: (isReleased: boolean) => void;
}

interface Drain {
  readonly joinEndMs: number;
  /** Never rises: the rest of a burst, with one later request, would look like a slow stream. */
  steadyMs: number;
  nextMs: number;
}

/** The requests that wait for one site, oldest first. They time out while it is closed, and leave at a pace while it is open. */
export class SiteQueue {
  /** True once it has had a form of a site with `confirm`. It then opens only while a leader is connected. */
  needsLeader = false;
  readonly #clock: Clock;
  readonly #onEmpty: () => void;
  readonly #entries: Entry[] = [];
  /** Absent while the queue is closed. */
  #drain: Drain | undefined;
  #cancelTimer: (() => void) | undefined;

  constructor(clock: Clock, onEmpty: () => void) {
    this.#clock = clock;
    this.#onEmpty = onEmpty;
  }

  get isOpen(): boolean {
    return this.#drain !== undefined;
  }

  get isCatchingUp(): boolean {
    return this.#drain !== undefined && this.#clock.monotonicMs() < this.#drain.joinEndMs;
  }

  setOpen(isOpen: boolean): void {
    if (isOpen === this.isOpen) return;
    const nowMs = this.#clock.monotonicMs();
    const longestMs = nowMs - (this.#entries[0]?.startMs ?? nowMs);
    this.#drain = isOpen
      ? { joinEndMs: nowMs + catchUpMs(longestMs), steadyMs: GAP_MS.max, nextMs: nowMs }
      : undefined;
    this.#schedule();
  }

  /** Returns false after a timeout or an abort. */
  wait(startMs: number, signal: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const entries = this.#entries;
      const leave = (): void => entry.end(false);
      const entry: Entry = {
        startMs,
        end: (isReleased) => {
          signal.removeEventListener("abort", leave);
          entries.splice(entries.indexOf(entry), 1);
          resolve(isReleased);
          this.#schedule();
          if (entries.length === 0) this.#onEmpty();
        },
      };
      entries.splice(entries.findLastIndex((each) => each.startMs <= startMs) + 1, 0, entry);
      signal.addEventListener("abort", leave);
      if (signal.aborted) leave();
      else if (entry === entries[0]) this.#schedule();
    });
  }

  /** Sets the only timer, which is for the oldest request. */
  #schedule(): void {
    this.#cancelTimer?.();
    const [first] = this.#entries;
    if (!first) return;
    const clock = this.#clock;
    const nowMs = clock.monotonicMs();
    const at = (dueMs: number, action: () => void): void => {
      this.#cancelTimer = clock.after(Math.max(0, dueMs - nowMs), action);
    };
    const drain = this.#drain;
    if (!drain) return at(first.startMs + WAIT_LIMIT_MS, () => first.end(false));
    at(drain.nextMs, () => {
      // Late timers must not slow the queue down, and a stall must not end with a burst.
      const releasedMs = Math.max(drain.nextMs, clock.monotonicMs() - GAP_MS.max);
      drain.steadyMs = Math.min(drain.steadyMs, steadyGapMs(this.#entries));
      drain.nextMs = releasedMs + releaseGapMs(this.#entries, drain.steadyMs, releasedMs);
      first.end(true);
    });
  }
}
