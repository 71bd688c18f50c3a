import {
  NO_TRAFFIC,
  PERIODS,
  TRAFFIC_STEP_MS,
  addTraffic,
  stepEndMs,
  type TrafficSample,
} from "../../../model/board/traffic.ts";
import type { SiteTraffic } from "../../../model/generated/types.ts";

const MAX_SAMPLES = PERIODS.hour.lengthMs / TRAFFIC_STEP_MS + 1;
/** Nodes report at most this often. */
const MIN_ROUND_MS = 20_000;

/** The last hour of each route's requests, by the minute. */
export class TrafficHistory {
  #sites = new Map<string, Map<number, TrafficSample>>();
  #firstMs = Infinity;
  #lastMs = Infinity;

  /**
   * Takes the requests since the previous call, and forgets the routes that are not in `names`.
   * Returns each route's requests, errors, duration and waits per minute.
   */
  add(
    nowMs: number,
    names: readonly string[],
    parts: readonly SiteTraffic[],
  ): readonly (readonly [string, readonly number[]])[] {
    const minutes = Math.max(MIN_ROUND_MS, nowMs - this.#lastMs) / TRAFFIC_STEP_MS;
    this.#firstMs = Math.min(this.#firstMs, nowMs);
    this.#lastMs = nowMs;
    this.#sites = new Map(
      names.map((name) => [name, this.#sites.get(name) ?? new Map<number, TrafficSample>()]),
    );
    const latest = new Map<string, TrafficSample>();
    for (const { name, visits: _, ...counts } of parts) {
      const samples = this.#sites.get(name);
      if (!samples) continue;
      // A node's clock may be ahead.
      const atMs = stepEndMs(Math.min(counts.atMs, nowMs), TRAFFIC_STEP_MS);
      samples.set(atMs, addTraffic({ ...counts, atMs }, samples.get(atMs)));
      if (samples.size > MAX_SAMPLES) samples.delete(Math.min(...samples.keys()));
      // A manager that was away also gets older counts.
      if (nowMs - atMs < 2 * TRAFFIC_STEP_MS)
        latest.set(name, addTraffic({ ...counts, atMs: nowMs }, latest.get(name)));
    }
    return [...this.#sites.keys()].map((name) => {
      const { requests, errors, waitMs, waits } = latest.get(name) ?? NO_TRAFFIC;
      return [name, [requests, errors, waitMs, waits].map((sum) => sum / minutes)];
    });
  }

  /** The samples are complete from this time. */
  get sinceMs(): number {
    return Math.max(this.#firstMs, this.#lastMs - PERIODS.hour.lengthMs);
  }

  samples(name: string): readonly TrafficSample[] {
    return [...(this.#sites.get(name)?.values() ?? [])];
  }
}
