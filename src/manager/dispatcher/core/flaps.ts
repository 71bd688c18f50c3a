import { FLAPPING_MS, FLAP_RULES } from "../../../model/node/timers.ts";

interface Outage {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Nodes that fall silent this close together share a cause, such as the leader's own network. */
const TOGETHER_MS = 3_000;
const KEPT_OUTAGES = 8;

/** Finds the nodes that keep falling silent and returning. Times are monotonic. */
export class Flaps {
  readonly #outages = new Map<string, readonly Outage[]>();
  readonly #silentSinceMs = new Map<string, number>();
  readonly #flapsUntilMs = new Map<string, number>();
  #latest = { nodeId: "", atMs: -Infinity };

  /** Not for an announced stop or reboot. */
  onSilent(nodeId: string, nowMs: number): void {
    const other = this.#latest;
    this.#latest = { nodeId, atMs: nowMs };
    if (other.nodeId !== nodeId && nowMs - other.atMs < TOGETHER_MS)
      this.#silentSinceMs.delete(other.nodeId);
    else this.#silentSinceMs.set(nodeId, nowMs);
  }

  /** A single further outage is enough for a node whose finding says that it `hasFlapped`. */
  onReturn(nodeId: string, nowMs: number, hasFlapped: boolean): void {
    const fromMs = this.#silentSinceMs.get(nodeId);
    if (fromMs === undefined) return;
    this.#silentSinceMs.delete(nodeId);
    const outages = [...(this.#outages.get(nodeId) ?? []), { fromMs, untilMs: nowMs }];
    this.#outages.set(nodeId, outages.slice(-KEPT_OUTAGES));
    const breaks = ({ count, leastMs, withinMs }: (typeof FLAP_RULES)[number]): boolean =>
      outages.filter(
        (each) => each.untilMs - each.fromMs >= leastMs && nowMs - each.fromMs <= withinMs,
      ).length >= count;
    if (hasFlapped || FLAP_RULES.some(breaks)) this.mark(nodeId, nowMs);
  }

  mark(nodeId: string, nowMs: number): void {
    this.#flapsUntilMs.set(nodeId, nowMs + FLAPPING_MS);
  }

  isFlapping(nodeId: string, nowMs: number): boolean {
    return nowMs < (this.#flapsUntilMs.get(nodeId) ?? -Infinity);
  }

  forget(nodeId: string): void {
    for (const map of [this.#outages, this.#silentSinceMs, this.#flapsUntilMs]) map.delete(nodeId);
  }
}
