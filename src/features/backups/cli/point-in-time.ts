import { err, ok, type Result } from "../../../base/result.ts";
import { textFlag } from "../../../cli/flags/flag.ts";
import { sinceQuery } from "../../../cli/flags/since.ts";
import type { PointInTime } from "../../../model/backups/point-in-time.ts";

const FORMS =
  '"yesterday", an age such as 36h, 14:30, 2026-03-01, 2026-03-01T14:30, or an ID of "skein backup ls VOLUME"';

export const AT_FLAG = textFlag(
  "at",
  "Use the last backup up to this time, day or age, or the one with this ID",
);

/** A day includes its end. A time of day is its latest occurrence. Times without a zone are local. */
export function parsePointInTime(
  text: string | undefined,
  nowMs: number,
): Result<PointInTime, string> {
  if (text === undefined) return ok({ atMs: 0, snapshotId: "" });
  if (/^[\da-f]{8,64}$/.test(text)) return ok({ atMs: 0, snapshotId: text });
  const atMs = timeOf(text, nowMs);
  return atMs > 0 ? ok({ atMs, snapshotId: "" }) : err(`--at: give ${FORMS}`);
}

/** Returns 0 for an invalid text. */
function timeOf(text: string, nowMs: number): number {
  if (text === "now") return Math.floor(nowMs);
  if (text === "yesterday") return new Date(nowMs).setHours(0, 0, 0, -1);
  const [, hours, minutes, rest = 0] =
    /^([01]?\d|2[0-3]):([0-5]\d)(?::([0-5]\d))?$/.exec(text) ?? [];
  if (hours !== undefined) {
    const date = new Date(nowMs);
    const todayMs = date.setHours(Number(hours), Number(minutes), Number(rest), 0);
    return todayMs <= nowMs ? todayMs : date.setDate(date.getDate() - 1);
  }
  const time = text
    .replace(/^\d{4}-\d\d-\d\d$/, "$&T23:59:59.999")
    .replace(/^(\d{1,5})d$/, (_, days) => `${Number(days) * 24}h`)
    .replace(" ", "T");
  const seconds = /^(-|[\d.]+$)/.test(time) ? undefined : sinceQuery(time, nowMs);
  return seconds?.ok ? Math.round(Number(seconds.value) * 1000) : 0;
}
