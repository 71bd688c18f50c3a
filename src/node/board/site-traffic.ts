import { SAMPLE_PERIOD_MS } from "../../manager/history/kept-samples.ts";
import {
  PERIODS,
  TRAFFIC_STEP_MS,
  addTraffic,
  stepEndMs,
  type BoardTraffic,
  type Period,
  type TrafficSample,
} from "../../model/board/traffic.ts";
import type { SiteTraffic } from "../../model/generated/types.ts";
import { routeNames } from "../../model/proxy/routes.ts";
import type { BoardHost } from "./board-deps.ts";

const SERIES = "sites";

type Host = Pick<BoardHost, "store" | "usage" | "history">;

export function keepTraffic(host: Host, nowMs: number, parts: readonly SiteTraffic[]): void {
  const names = host.store.view((tx) => routeNames(tx.services.all()));
  const rates = host.usage.traffic.add(nowMs, names, parts);
  if (rates.length > 0) host.history?.samples.add(SERIES, nowMs, rates);
}

/** Joins the means in the managers' files to the counts in this manager's memory. */
export async function readTraffic(
  { usage: { traffic }, history }: Host,
  name: string,
  period: Period,
  toMs: number,
): Promise<BoardTraffic> {
  const { lengthMs, stepMs } = PERIODS[period];
  const fromMs = toMs - lengthMs;
  const kept = fromMs < traffic.sinceMs ? await history?.samples.read(SERIES, name, fromMs) : [];
  const minutes = new Map<number, TrafficSample>();
  for (const { atMs: startMs, values } of kept ?? []) {
    const [requests = 0, errors = 0, waitMs = 0, waits = 0] = values;
    const endMs = Math.min(startMs + SAMPLE_PERIOD_MS, traffic.sinceMs);
    for (let atMs = startMs + TRAFFIC_STEP_MS; atMs <= endMs; atMs += TRAFFIC_STEP_MS)
      minutes.set(atMs, { atMs, requests, errors, waitMs, waits });
  }
  for (const sample of traffic.samples(name)) minutes.set(sample.atMs, sample);
  const steps = new Map<number, TrafficSample>();
  for (const sample of minutes.values()) {
    const atMs = stepEndMs(sample.atMs, stepMs);
    if (sample.requests > 0 && sample.atMs > fromMs && atMs < toMs + stepMs)
      steps.set(atMs, addTraffic({ ...sample, atMs }, steps.get(atMs)));
  }
  return { fromMs, toMs, stepMs, samples: [...steps.values()].sort((a, b) => a.atMs - b.atMs) };
}
