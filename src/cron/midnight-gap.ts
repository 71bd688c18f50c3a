import type { Timetable } from "../model/labels/schema/schedule-types.ts";

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/**
 * The library drops a time if daylight saving time skips the last hour of its day, as in Greenland.
 * This runs it when the clocks change. `inUtc` is the same expression without a time zone.
 */
export function withMidnightGap(inZone: Timetable, inUtc: Timetable, timeZone: string): Timetable {
  const format = new Intl.DateTimeFormat("en-US", { timeZone, timeZoneName: "longOffset" });
  const offsetMs = (atMs: number): number => {
    const [, sign, hours = 0, minutes = 0] = /GMT([+-])(\d+):(\d+)/.exec(format.format(atMs)) ?? [];
    return (sign === "-" ? -1 : 1) * (Number(hours) * HOUR_MS + Number(minutes) * 60_000);
  };
  return (afterMs) => {
    const nextMs = inZone(afterMs);
    const localMs = inUtc(afterMs + offsetMs(afterMs));
    if (localMs === undefined || localMs % DAY_MS < DAY_MS - HOUR_MS) return nextMs;
    const startMs = localMs - (localMs % HOUR_MS) - offsetMs(localMs - DAY_MS);
    const isSkipped = startMs > afterMs && offsetMs(startMs) > offsetMs(startMs - 1);
    return isSkipped ? Math.min(startMs, nextMs ?? startMs) : nextMs;
  };
}
