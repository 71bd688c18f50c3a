import type { Clock } from "../../system/clock.ts";

interface NodeTimer {
  /** Monotonic time at which the node times out. */
  deadlineMs: number;
  /** Never later than `deadlineMs`. */
  firesAtMs: number;
  /** The timeout from which the deadline was computed. */
  allowedMs: number;
  /** True if the deadline was already extended because of a local stall. */
  extended: boolean;
  cancel: () => void;
}

/** A timer that fires later than this indicates an event-loop stall. */
const LATE_MS = 20;

/**
 * Per-node heartbeat timeouts. A heartbeat only moves the deadline; the timer is re-armed lazily
 * when it fires.
 *
 * After an event-loop stall, timers fire before queued heartbeats are read. So the deadline is
 * extended once, by twice the stall but at most by the original timeout.
 */
export class Liveness {
  readonly #clock: Clock;
  readonly #stallMs: () => number;
  readonly #onTimeout: (nodeId: string) => void;
  readonly #timers = new Map<string, NodeTimer>();

  constructor(clock: Clock, stallMs: () => number, onTimeout: (nodeId: string) => void) {
    this.#clock = clock;
    this.#stallMs = stallMs;
    this.#onTimeout = onTimeout;
  }

  has(nodeId: string): boolean {
    return this.#timers.has(nodeId);
  }

  /** Sets the node's deadline to `allowedMs` from now. */
  expect(nodeId: string, allowedMs: number): void {
    const deadlineMs = this.#clock.monotonicMs() + allowedMs;
    const existing = this.#timers.get(nodeId);
    if (existing !== undefined && existing.firesAtMs <= deadlineMs) {
      existing.deadlineMs = deadlineMs;
      existing.allowedMs = allowedMs;
      existing.extended = false;
      return;
    }
    existing?.cancel();
    const timer: NodeTimer = {
      deadlineMs,
      firesAtMs: deadlineMs,
      allowedMs,
      extended: false,
      cancel: () => undefined,
    };
    this.#timers.set(nodeId, timer);
    this.#arm(nodeId, timer, deadlineMs);
  }

  /** Moves the deadline to `allowedMs` from now, unless it is already earlier. */
  shortenDeadline(nodeId: string, allowedMs: number): void {
    const existing = this.#timers.get(nodeId);
    const deadlineMs = this.#clock.monotonicMs() + allowedMs;
    if (existing === undefined || existing.deadlineMs <= deadlineMs) return;
    existing.cancel();
    existing.deadlineMs = deadlineMs;
    existing.allowedMs = allowedMs;
    existing.extended = false;
    this.#arm(nodeId, existing, deadlineMs);
  }

  forget(nodeId: string): void {
    this.#timers.get(nodeId)?.cancel();
    this.#timers.delete(nodeId);
  }

  clear(): void {
    for (const { cancel } of this.#timers.values()) cancel();
    this.#timers.clear();
  }

  #arm(nodeId: string, timer: NodeTimer, atMs: number): void {
    timer.firesAtMs = atMs;
    const inMs = Math.max(0, atMs - this.#clock.monotonicMs());
    timer.cancel = this.#clock.after(inMs, () => this.#fire(nodeId, timer));
  }

  #fire(nodeId: string, timer: NodeTimer): void {
    if (this.#timers.get(nodeId) !== timer) return;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs < timer.deadlineMs) {
      this.#arm(nodeId, timer, timer.deadlineMs);
      return;
    }
    const stalledMs = Math.max(this.#stallMs(), nowMs - timer.firesAtMs);
    if (stalledMs > LATE_MS && !timer.extended) {
      timer.extended = true;
      timer.deadlineMs = nowMs + Math.min(2 * stalledMs, timer.allowedMs);
      this.#arm(nodeId, timer, timer.deadlineMs);
      return;
    }
    this.#timers.delete(nodeId);
    this.#onTimeout(nodeId);
  }
}
