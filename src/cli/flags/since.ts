import { err, ok, type Result } from "../../base/result.ts";
import { parseIsoTime } from "../../base/iso-time.ts";
import { parseDuration } from "../../base/notation/duration.ts";

const NS_PER_MS = 1e6;
const DAY_MS = 86_400_000;
const DAYS = /^\d{1,4}d$/;
const TIME_OF_DAY = /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/;
const DATE = /^\d{4}-\d{2}-\d{2}$/;
const DATE_TIME =
  /^(\d{4}-\d{2}-\d{2}T\d{2}(?::\d{2}(?::\d{2})?)?)(?:\.(\d{1,9}))?(Z|[+-]\d{2}:\d{2})?$/;

/**
 * Converts a Unix time, a date, a date-time (local if it has no zone), a time of day or an age
 * such as "42m" or "7d" to the API's `since`: Unix seconds with up to nine decimals.
 * Source: docker, api/types/time/timestamp.go.
 */
export function sinceQuery(text: string, nowMs: number): Result<string, string> {
  if (/^\d+(\.\d{1,9})?$/.test(text)) return ok(text);
  const span = parseDuration(text);
  if (span.ok) return ok(seconds(nowMs - span.value / NS_PER_MS));
  if (DAYS.test(text)) return ok(seconds(nowMs - parseInt(text, 10) * DAY_MS));
  if (TIME_OF_DAY.test(text)) return ok(seconds(lastOccurrenceMs(text, nowMs)));
  if (DATE.test(text)) return unixTimestamp(`${text}T00:00:00`, "", text);
  const [, whole, fraction = "", zone = ""] = DATE_TIME.exec(text) ?? [];
  if (whole === undefined) return invalidTime(text);
  // Omitted minutes and seconds default to zero.
  const missing = ":00:00".slice(whole.length - "2013-01-02T15".length);
  return unixTimestamp(`${whole}${missing}${zone}`, fraction, text);
}

/** Today at that local time, or yesterday if it is still to come. */
function lastOccurrenceMs(time: string, nowMs: number): number {
  const [hour = 0, minute = 0, second = 0] = time.split(":").map(Number);
  const date = new Date(nowMs);
  return date.setHours(hour, minute, second, 0) > nowMs
    ? date.setDate(date.getDate() - 1)
    : date.getTime();
}

function unixTimestamp(iso: string, fraction: string, text: string): Result<string, string> {
  const ms = parseIsoTime(iso);
  if (ms === undefined) return invalidTime(text);
  return ok(`${ms / 1000}${fraction === "" ? "" : `.${fraction.padEnd(9, "0")}`}`);
}

function invalidTime(text: string): Result<string, string> {
  return err(
    `invalid value for "since": "${text}" is not a valid time: use "42m" for 42 minutes ago, or "2013-01-02T13:23:37Z"`,
  );
}

function seconds(ms: number): string {
  const whole = Math.floor(ms / 1000);
  const rest = Math.floor((ms - whole * 1000) * NS_PER_MS);
  return `${whole}.${String(rest).padStart(9, "0")}`;
}
