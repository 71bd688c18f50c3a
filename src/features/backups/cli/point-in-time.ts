import { err, ok, type Result } from "../../../base/result.ts";
import { textFlag } from "../../../cli/flags/flag.ts";
import { parseTypedTime } from "../../../cli/flags/typed-time.ts";
import { orRefuse, refuse, type CommandContext } from "../../../cli/command.ts";
import { humanDuration } from "../../../cli/format/ago.ts";
import { utcText } from "../../../model/time.ts";
import type { PointInTime } from "../../../model/backups/point-in-time.ts";

const FORMS =
  '"yesterday", an age such as 36h, 14:30, "14:30 UTC", 2026-03-01, "2026-03-01 14:30 +01", or an ID of "skein backup ls VOLUME"';
/** A time that the cluster has printed may be this far ahead of the client's clock. */
const CLOCK_SKEW_MS = 60_000;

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

/** Parses `--at`, and prints how a time was read. A script may give a future time for the latest data. */
export function readAtFlag(context: CommandContext, text: string | undefined): PointInTime {
  const { clock, stderr } = context;
  const nowMs = clock.wallMs();
  const point = orRefuse(parsePointInTime(text, nowMs));
  const { atMs } = point;
  if (text === undefined || text === "now" || atMs === 0) return point;
  const reading = `--at "${text}" means ${utcText(atMs)}${localText(atMs)}`;
  // Today ends in the future, so the beginning counts.
  const startMs = parseTypedTime(text, nowMs)?.ms ?? atMs;
  if (startMs <= nowMs + CLOCK_SKEW_MS) {
    const age = atMs < nowMs ? `, ${humanDuration(nowMs - atMs).toLowerCase()} ago` : "";
    stderr.write(`${reading}${age}\n`);
    return point;
  }
  const problem = `${reading}, which is in the future: check its day and zone, or give 0s for the latest data`;
  if (context.ask) refuse(problem);
  stderr.write(`WARNING: ${problem}\n`);
  return point;
}

/** Like `readAtFlag`, but returns a text that keeps its meaning during a long restore, unlike an age. */
export function pinAtFlag(context: CommandContext, text: string | undefined): string | undefined {
  const { atMs } = readAtFlag(context, text);
  return atMs === 0 ? text : new Date(atMs).toISOString();
}

function localText(ms: number): string {
  const behindUtcMs = new Date(ms).getTimezoneOffset() * 60_000;
  if (behindUtcMs === 0) return "";
  return ` (${utcText(ms - behindUtcMs).replace("UTC", "local time")})`;
}

/** Returns 0 for an invalid text, which includes a negative age and "0". */
function timeOf(text: string, nowMs: number): number {
  const time = /^(-|0$)/.test(text) ? undefined : parseTypedTime(text, nowMs);
  if (!time) return 0;
  return time.endMs ?? Math.round(time.ms + Number(`0.${time.decimals ?? 0}`) * 1000);
}
