// A single "last run" would stop a job for a year after a clock had been a year ahead. So the
// handled times are spans: a clock that returns finds the gap, and no time in a span runs again.

import type { TimeSpan } from "../../../model/generated/types.ts";
import type { Timetable } from "../../../model/labels/schema/schedule-types.ts";

/** Each outage, clock jump and change of the schedule adds a span. */
const MAX_SPANS = 16;

/** Returns the end of the last span that began by `nowMs`. Later times are still to be handled. */
export function handledUntilMs(spans: readonly TimeSpan[], nowMs: number): number | undefined {
  return spans.findLast(({ fromMs }) => fromMs <= nowMs)?.toMs;
}

/** Returns the first scheduled time after `afterMs` that is in no span. */
export function firstUnhandledMs(
  timetable: Timetable,
  spans: readonly TimeSpan[],
  afterMs: number,
): number | undefined {
  let timeMs = timetable(afterMs);
  for (const { fromMs, toMs } of spans) {
    if (timeMs !== undefined && fromMs <= timeMs && timeMs <= toMs) timeMs = timetable(toMs);
  }
  return timeMs;
}

/** Returns the last scheduled time up to `nowMs`, given an earlier one. Bisects, because an outage may be long. */
export function latestTimeMs(timetable: Timetable, knownMs: number, nowMs: number): number {
  const isDue = (timeMs: number | undefined): timeMs is number => (timeMs ?? Infinity) <= nowMs;
  let [latestMs, limitMs] = [knownMs, nowMs];
  while (latestMs < limitMs && isDue(timetable(latestMs))) {
    const middleMs = Math.floor((latestMs + limitMs) / 2);
    const timeMs = timetable(middleMs);
    if (isDue(timeMs)) latestMs = timeMs;
    else limitMs = middleMs;
  }
  return latestMs;
}

export function withSpan(
  spans: readonly TimeSpan[],
  fromMs: number,
  toMs = fromMs,
): readonly TimeSpan[] {
  const touched = spans.filter((span) => span.fromMs <= toMs && fromMs <= span.toMs);
  const all = [
    ...spans.filter((span) => span.toMs < fromMs),
    {
      fromMs: Math.min(fromMs, touched[0]?.fromMs ?? fromMs),
      toMs: Math.max(toMs, touched.at(-1)?.toMs ?? toMs),
    },
    ...spans.filter((span) => span.fromMs > toMs),
  ];
  if (all.length <= MAX_SPANS) return all;
  // Closing the shortest gap gives up the fewest times.
  const gaps = all.slice(1).map((span, index) => [all[index]?.toMs ?? 0, span.fromMs] as const);
  const [start, end] = gaps.reduce((a, b) => (b[1] - b[0] < a[1] - a[0] ? b : a));
  return withSpan(all, start, end);
}
