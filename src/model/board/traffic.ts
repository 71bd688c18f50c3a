import { type Visits, type IncidentRequests } from "../generated/types.ts";
import { described, list, number, object, type TypeOf } from "./shape.ts";
import { ageText, figure } from "./text.ts";

/** Every field but `atMs` is a sum, so samples merge by addition. */
const SAMPLE = object({
  atMs: described(number, "End of its step."),
  requests: number,
  errors: described(number, "Responses with a status from 500, and unanswered requests."),
  waitMs: described(number, "Sum of the requests' durations."),
  waits: described(number, "Requests that waited while their site was away."),
});
export type TrafficSample = TypeOf<typeof SAMPLE>;

export const TRAFFIC = object({
  fromMs: number,
  toMs: number,
  stepMs: number,
  samples: described(list(SAMPLE), "Oldest first. Omits steps without a request."),
});
export type BoardTraffic = TypeOf<typeof TRAFFIC>;

export const TRAFFIC_STEP_MS = 60_000;
/** Limits the counts in one message between nodes. */
export const MAX_TRAFFIC_ROWS = 5000;

const HOUR_MS = 3_600_000;
export const PERIOD_NAMES = ["hour", "day", "week"] as const;
export type Period = (typeof PERIOD_NAMES)[number];
export const PERIODS: Readonly<Record<Period, { lengthMs: number; stepMs: number }>> = {
  hour: { lengthMs: HOUR_MS, stepMs: TRAFFIC_STEP_MS },
  day: { lengthMs: 24 * HOUR_MS, stepMs: HOUR_MS / 4 },
  week: { lengthMs: 168 * HOUR_MS, stepMs: 2 * HOUR_MS },
};

export const NO_TRAFFIC: TrafficSample = { atMs: 0, requests: 0, errors: 0, waitMs: 0, waits: 0 };

export function stepEndMs(atMs: number, stepMs: number): number {
  return Math.ceil(atMs / stepMs) * stepMs;
}

export function addTraffic<T extends TrafficSample>(sample: T, other = NO_TRAFFIC): T {
  return {
    ...sample,
    requests: sample.requests + other.requests,
    errors: sample.errors + other.errors,
    waitMs: Math.round(sample.waitMs + other.waitMs),
    waits: sample.waits + other.waits,
  };
}

export function addVisits(visits: Visits, other: Visits | undefined): Visits {
  const answers = visits.answers + (other?.answers ?? 0);
  return { atMs: visits.atMs, answers, ...addRequests(visits, other) };
}

export function addRequests(
  { waits, longestWaitMs, failures }: IncidentRequests,
  other: IncidentRequests | undefined,
): IncidentRequests {
  return {
    waits: waits + (other?.waits ?? 0),
    longestWaitMs: Math.max(longestWaitMs, other?.longestWaitMs ?? 0),
    failures: failures + (other?.failures ?? 0),
  };
}

/** Such as "120 waited (up to 27 s), 3 failed". */
export function requestsText({ waits, longestWaitMs, failures }: IncidentRequests): string {
  const longest = waits > 0 ? ` (up to ${ageText(longestWaitMs + 999)})` : "";
  const count = (value: number): string => (value > 0 ? figure(Math.round(value)) : "none");
  return `${count(waits)} waited${longest}, ${count(failures)} failed`;
}
