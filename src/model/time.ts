import type { Duration, Timestamp } from "./generated/types.ts";

const NANOS_PER_MS = 1_000_000;
const MS_PER_S = 1000;

/** Converts Unix milliseconds to a protobuf Timestamp. */
export function timestampOf(wallMs: number): Timestamp {
  const seconds = Math.floor(wallMs / MS_PER_S);
  return { seconds, nanos: Math.round((wallMs - seconds * MS_PER_S) * NANOS_PER_MS) };
}

/** Returns Unix milliseconds, or 0 if the timestamp is unset. */
export function timestampMs(timestamp: Timestamp | undefined): number {
  if (timestamp === undefined) return 0;
  return timestamp.seconds * MS_PER_S + timestamp.nanos / NANOS_PER_MS;
}

export function durationOf(ms: number): Duration {
  const seconds = Math.trunc(ms / MS_PER_S);
  return { seconds, nanos: Math.round((ms - seconds * MS_PER_S) * NANOS_PER_MS) };
}

export function durationMs(duration: Duration | undefined, fallbackMs: number): number {
  if (duration === undefined) return fallbackMs;
  return duration.seconds * MS_PER_S + duration.nanos / NANOS_PER_MS;
}

/** Returns an ISO time in UTC, rounded down to a second. */
export function instantText(ms: number): string {
  return new Date(Math.floor(ms / 1000) * 1000).toISOString().replace(".000", "");
}

/** Formats a time for people, as `2026-01-02 03:04:05 UTC`. Options such as `--at` accept it. */
export function utcText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, -".000Z".length).replace("T", " ")} UTC`;
}

/** Formats the time of a point. It rounds up, so that `--at` with this text finds the point. */
export function pointTimeText(takenMs: number): string {
  return instantText(takenMs + 999);
}
