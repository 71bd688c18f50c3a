import type { Node } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { STEADY_MS } from "../../../model/node/timers.ts";
import { timestampMs } from "../../../model/time.ts";
import type { Clock } from "../../../system/clock.ts";
import type { ChangeOf } from "../../store/store.ts";

interface Arrival {
  /** Monotonic. */
  readonly atMs: number;
  readonly isReturn: boolean;
  readonly isUnsteady: boolean;
}

/**
 * Tracks when nodes joined or returned. Every manager follows the commits, including those that it
 * replays, so a new leader knows the recent outages without a write for each.
 */
export class NodeReturns {
  readonly #clock: Clock;
  readonly #arrivals = new Map<string, Arrival>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  onChange(change: ChangeOf<"node">): void {
    const { object: node } = change;
    if (change.action === "remove") this.#arrivals.delete(node.id);
    if (change.action === "update" && isDown(node) === isDown(change.previous)) return;
    const ageMs = Math.max(0, this.#clock.wallMs() - timestampMs(node.meta.updatedAt));
    const atMs = this.#clock.monotonicMs() - ageMs;
    const last = this.#arrivals.get(node.id);
    if (change.action === "create") {
      this.#arrivals.set(node.id, { atMs, isReturn: false, isUnsteady: false });
    } else if (change.action === "update" && !isDown(node)) {
      this.#arrivals.set(node.id, { atMs, isReturn: true, isUnsteady: last?.isUnsteady ?? false });
    } else if (last) {
      const isUnsteady = last.isReturn && atMs - last.atMs < STEADY_MS;
      this.#arrivals.set(node.id, { ...last, isUnsteady });
    }
  }

  /** Infinity if the arrival is not known. */
  upMs({ id }: Node): number {
    return this.#clock.monotonicMs() - (this.#arrivals.get(id)?.atMs ?? -Infinity);
  }

  isFlapping(node: Node): boolean {
    return this.#arrivals.get(node.id)?.isUnsteady === true && this.upMs(node) < STEADY_MS;
  }
}
