import type { Clock } from "../../system/clock.ts";

interface NodeTimer {
  /** When the node is given up, unless it is heard of before. */
  deadlineMs: number;
  /** When the timer fires: at the deadline or before it. */
  firesAtMs: number;
  /** How long it had until the deadline, when that was set. */
  allowedMs: number;
  /** The deadline was put off once because this manager itself was held up. */
  extended: boolean;
  cancel: () => void;
}

/** A timer this late says that the event loop was held up. */
const LATE_MS = 20;

/**
 * Knows which nodes have been silent for too long. Hearing of a node costs one assignment: its
 * timer is only set anew when it fires and finds that the deadline has moved.
 *
 * Before a node is given up the manager doubts itself: timers run before the sockets are read, so
 * after a stall the silence may be the manager's own. Once a silence, a node then gets twice as long
 * as the stall took, and at most as long as it had.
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

  /** The node was heard of, and must be again within `allowedMs`. */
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

  /** Something happened to the node that leaves it at most `allowedMs` to be heard of. */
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
