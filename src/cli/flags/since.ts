import { err, ok, type Result } from "../../base/result.ts";
import { parseTypedTime } from "./typed-time.ts";

const NS_PER_MS = 1e6;

/**
 * Converts a Unix time or a typed time to the API's `since`: Unix seconds with up to nine decimals.
 * Source: docker, api/types/time/timestamp.go.
 */
export function sinceQuery(text: string, nowMs: number): Result<string, string> {
  if (/^\d+(\.\d{1,9})?$/.test(text)) return ok(text);
  const time = parseTypedTime(text, nowMs);
  if (!time) return invalidTime(text);
  const { ms, decimals, isRelative } = time;
  if (decimals !== undefined) return ok(`${ms / 1000}.${decimals.padEnd(9, "0")}`);
  return ok(isRelative ? seconds(ms) : String(ms / 1000));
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
