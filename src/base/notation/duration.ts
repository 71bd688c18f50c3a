import type { Integer } from "../integer.ts";
import { err, ok, type Result } from "../result.ts";
import { ownValue } from "../object/own-value.ts";

const NANOSECONDS_IN: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  µs: 1e3, // Micro sign.
  μs: 1e3, // Greek mu.
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};

const REMEDY = 'use a number and a unit of ns, us, ms, s, m or h, such as "10s" or "1m30s"';

/**
 * Parses a Go duration ("1h30m", "1.5s", "-2m", "0") to nanoseconds. Exact up to 104 days; longer
 * durations are rounded by a few nanoseconds. Source: Go, time.ParseDuration.
 */
export function parseDuration(text: string, maxNanoseconds = 2 ** 63): Result<number, string> {
  const sign = text.startsWith("-") ? -1 : 1;
  const unsigned = text.replace(/^[-+]/, "");
  if (unsigned === "0") return ok(0);
  if (unsigned === "") return err(`invalid duration ${quote(text)}: ${REMEDY}`);

  let rest = unsigned;
  let nanoseconds = 0;
  while (rest !== "") {
    const [matched, amount, unit] = /^(\d+\.?\d*|\.\d+)([^\d.]*)/.exec(rest) ?? [];
    if (matched === undefined || amount === undefined) {
      return err(`invalid duration ${quote(text)}: ${REMEDY}`);
    }
    if (!unit) return err(`missing unit in duration ${quote(text)}: ${REMEDY}`);
    const scale = ownValue(NANOSECONDS_IN, unit);
    if (scale === undefined) {
      return err(`unknown unit ${quote(unit)} in duration ${quote(text)}: ${REMEDY}`);
    }
    nanoseconds += Math.round(Number(amount) * scale);
    rest = rest.slice(matched.length);
  }
  if (nanoseconds > maxNanoseconds) return err(`duration ${quote(text)} is too long`);
  return ok(nanoseconds === 0 ? 0 : sign * nanoseconds);
}

export function parseNonNegativeDuration(text: string): Result<number, string> {
  const parsed = parseDuration(text);
  if (parsed.ok && parsed.value < 0) return err(`a duration cannot be negative: ${REMEDY}`);
  return parsed;
}

/** Compose adds days and weeks to Go's units. An invalid text stays, so that its error quotes it. */
export function withoutDays(text: string): string {
  const hours = text.replace(
    /(?<![\d.])(\d+(?:\.\d+)?)([dw])/g,
    (_, count: string, unit) => `${Number(count) * (unit === "d" ? 24 : 168)}h`,
  );
  return parseDuration(hours).ok ? hours : text;
}

const UNITS = [
  ["ns", 1],
  ["µs", 1e3],
  ["ms", 1e6],
] as const;

/** Formats nanoseconds as a Go duration: "5s", "1m30s", "2160h0m0s", "1.5ms". */
export function formatDuration(span: Integer): string {
  const nanoseconds = Number(span);
  if (nanoseconds < 0) return `-${formatDuration(-nanoseconds)}`;
  if (nanoseconds === 0) return "0s";
  if (nanoseconds < 1e9) {
    const [unit, scale] = UNITS.findLast(([, least]) => nanoseconds >= least) ?? UNITS[0];
    return `${nanoseconds / scale}${unit}`;
  }
  const wholeSeconds = Math.floor(nanoseconds / 1e9);
  const hours = Math.floor(wholeSeconds / 3600);
  const minutes = Math.floor(wholeSeconds / 60) % 60;
  const fraction = String(nanoseconds % 1e9)
    .padStart(9, "0")
    .replace(/0+$/, "");
  const seconds = `${wholeSeconds % 60}${fraction === "" ? "" : `.${fraction}`}s`;
  if (hours > 0) return `${hours}h${minutes}m${seconds}`;
  return minutes > 0 ? `${minutes}m${seconds}` : seconds;
}

function quote(text: string): string {
  return JSON.stringify(text);
}
