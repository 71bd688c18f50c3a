const ISO_TIME =
  /^(\d{4}-\d{2}-\d{2})T(?:[01]\d|2[0-3]):\d{2}:\d{2}(?:\.\d+)?(?:Z|[-+]\d{2}:\d{2})?$/;

/**
 * Parses an ISO 8601 time (local if it has no zone) into Unix milliseconds, or returns undefined.
 * Stricter than `Date.parse`, which accepts other formats and reads February 30 as March 2.
 */
export function parseIsoTime(text: string): number | undefined {
  const [, day] = ISO_TIME.exec(text) ?? [];
  if (day === undefined) return undefined;
  const midnightMs = Date.parse(`${day}T00:00:00Z`);
  if (Number.isNaN(midnightMs) || !new Date(midnightMs).toISOString().startsWith(day)) {
    return undefined;
  }
  const ms = Date.parse(text);
  return Number.isNaN(ms) ? undefined : ms;
}
