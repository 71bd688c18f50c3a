import { parseIsoTime } from "../../base/iso-time.ts";
import { parseDuration, withoutDays } from "../../base/notation/duration.ts";

const NS_PER_MS = 1e6;
const DAY = /^(?:\d{4}-\d\d-\d\d|today|yesterday)/;
const CLOCK =
  /^(\d\d?(?=:)|\d\d)(?::(\d\d)(?::(\d\d))?)?(?:\.(\d{1,9}))?(?: ?(z|utc|gmt|[+-]\d\d(?::?\d\d)?))?$/i;
const AGE_IN_WORDS = /^(\d+) ?(sec|second|min|minute|hour|day|week)s?$/;

export interface TypedTime {
  /** Unix milliseconds, without `decimals`. For a day, its beginning. */
  readonly ms: number;
  /** Typed decimals of the second, because `ms` cannot hold nanoseconds. */
  readonly decimals?: string | undefined;
  /** The last millisecond, if the text names a whole day. */
  readonly endMs?: number | undefined;
  /** True for an age, or a time without a day. */
  readonly isRelative?: boolean;
}

/**
 * Parses the time of any option: "now", an age, a day, a time of day, or a day with a time.
 * A time without a zone is local. Names such as "CST" are invalid, because they are ambiguous.
 */
export function parseTypedTime(text: string, nowMs: number): TypedTime | undefined {
  const ageMs = parseAgeMs(text);
  if (ageMs !== undefined) return { ms: nowMs - ageMs, isRelative: true };
  const [day] = DAY.exec(text) ?? [];
  if (day === undefined) return lastOccurrence(text, nowMs);
  if (day !== text)
    return /[T ]/.test(text.charAt(day.length))
      ? timeOn(day, text.slice(day.length + 1), nowMs)
      : undefined;
  const start = timeOn(day, "00:00", nowMs);
  const last = timeOn(day, "23:59:59", nowMs);
  return start && last && { ms: start.ms, endMs: last.ms + 999 };
}

function parseAgeMs(text: string): number | undefined {
  if (text === "now") return 0;
  const duration = text
    .replace(/ ago$/, "")
    .replace(AGE_IN_WORDS, (_, count: string, unit: string) => count + unit.charAt(0));
  const parsed = parseDuration(withoutDays(duration));
  return parsed.ok ? parsed.value / NS_PER_MS : undefined;
}

/** Returns today at that time, or yesterday if it is still to come. */
function lastOccurrence(clock: string, nowMs: number): TypedTime | undefined {
  if (!/^\d\d?:/.test(clock)) return undefined;
  const today = timeOn("today", clock, nowMs);
  const time = today && today.ms > nowMs ? timeOn("yesterday", clock, nowMs) : today;
  return time && { ...time, isRelative: true };
}

function timeOn(day: string, clock: string, nowMs: number): TypedTime | undefined {
  const [, hour, minute = "00", second = "00", decimals, zone] = CLOCK.exec(clock) ?? [];
  if (hour === undefined) return undefined;
  const offset = zone === undefined ? "" : isoOffset(zone);
  const date = dateOf(day, offset, nowMs);
  if (date === undefined) return undefined;
  const ms = parseIsoTime(`${date}T${hour.padStart(2, "0")}:${minute}:${second}${offset}`);
  return ms === undefined ? undefined : { ms, decimals };
}

function isoOffset(zone: string): string {
  const [, hours, minutes = "00"] = /^([+-]\d\d):?(\d\d)?$/.exec(zone) ?? [];
  return hours === undefined ? "Z" : `${hours}:${minutes}`;
}

/** Resolves "today" and "yesterday" in the calendar of `offset`, or in the local one for "". */
function dateOf(day: string, offset: string, nowMs: number): string | undefined {
  if (day !== "today" && day !== "yesterday") return day;
  const behindUtcMs =
    offset === ""
      ? new Date(nowMs).getTimezoneOffset() * 60_000
      : parseIsoTime(`1970-01-01T00:00:00${offset}`);
  if (behindUtcMs === undefined) return undefined;
  const date = new Date(nowMs - behindUtcMs);
  if (day === "yesterday") date.setUTCDate(date.getUTCDate() - 1);
  return date.toISOString().slice(0, "2026-01-02".length);
}
