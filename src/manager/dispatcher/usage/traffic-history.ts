import { isRecord } from "../../../base/object/is-record.ts";
import {
  PERIODS,
  PERIOD_NAMES,
  TRAFFIC_STEP_MS,
  addTraffic,
  isTrafficSample,
  stepEndMs,
  type BoardTraffic,
  type Period,
  type TrafficSample,
} from "../../../model/board/traffic.ts";
import type { SiteTraffic } from "../../../model/generated/types.ts";
import { MAX_ROUTES } from "../../../model/proxy/routes.ts";

/** The samples of each period, by their end. */
type Series = Record<Period, Map<number, TrafficSample>>;

/** A week of each site's requests, in at most 250 samples. */
export class TrafficHistory {
  /** The site that has been idle longest is first. */
  readonly #sites = new Map<string, Series>();
  readonly #latest = new Map<string, TrafficSample>();

  /** Takes the requests since the previous call. */
  add(nowMs: number, parts: readonly SiteTraffic[]): void {
    this.#latest.clear();
    for (const { name, ...counts } of parts) {
      // A node's clock may be ahead.
      const sample = { ...counts, atMs: Math.min(counts.atMs, nowMs) };
      if (nowMs - sample.atMs < TRAFFIC_STEP_MS)
        this.#latest.set(name, addTraffic(sample, this.#latest.get(name)));
      for (const period of PERIOD_NAMES) this.#put(name, period, sample);
    }
  }

  /** Returns the site's requests in the last round of reports. */
  latest(name: string): TrafficSample | undefined {
    return this.#latest.get(name);
  }

  read(period: Period, toMs: number): BoardTraffic {
    const { lengthMs, stepMs } = PERIODS[period];
    const fromMs = toMs - lengthMs;
    const sites = [...this.#sites].map(([name, series]) => ({
      name,
      samples: [...series[period].values()]
        .filter(({ atMs }) => atMs > fromMs && atMs < toMs + stepMs)
        .sort((left, right) => left.atMs - right.atMs),
    }));
    return { fromMs, toMs, stepMs, sites };
  }

  /** Returns a JSON value for `load`. */
  dump(): unknown {
    return [...this.#sites].flatMap(([name, series]) =>
      PERIOD_NAMES.map((period) => ({ name, period, samples: [...series[period].values()] })),
    );
  }

  /** Adds the valid samples of a dump. */
  load(value: unknown): void {
    for (const row of Array.isArray(value) ? value.filter(isRecord) : []) {
      const { name, samples } = row;
      const period = PERIOD_NAMES.find((each) => each === row["period"]);
      if (typeof name !== "string" || !period || !Array.isArray(samples)) continue;
      for (const sample of samples.filter(isTrafficSample)) this.#put(name, period, sample);
    }
  }

  #put(name: string, period: Period, sample: TrafficSample): void {
    const series: Series = this.#sites.get(name) ?? {
      hour: new Map(),
      day: new Map(),
      week: new Map(),
    };
    this.#sites.delete(name);
    const [idlest = ""] = this.#sites.set(name, series).keys();
    if (this.#sites.size > MAX_ROUTES) this.#sites.delete(idlest);
    const [samples, { lengthMs, stepMs }] = [series[period], PERIODS[period]];
    const atMs = stepEndMs(sample.atMs, stepMs);
    samples.set(atMs, addTraffic({ ...sample, atMs }, samples.get(atMs)));
    if (samples.size > lengthMs / stepMs + 1) samples.delete(Math.min(...samples.keys()));
  }
}
