import { parseNonNegativeDuration } from "../../base/notation/duration.ts";
import { err, ok, type Result } from "../../base/result.ts";

export { parseBytes } from "../../base/notation/byte-size.ts";

/** Parses a non-negative integer. */
export function parseCount(text: string): Result<number, string> {
  if (/^-\d+$/.test(text)) return err("it cannot be negative: use a whole number of 0 or more");
  if (!/^\+?\d+$/.test(text)) return err("it is not a whole number: use digits only, such as 3");
  const value = Number(text);
  if (!Number.isSafeInteger(value)) return err("it is too large");
  return ok(value);
}

/** Parses a number of seconds or a duration. Rounds up, because 0 has a meaning of its own. */
export function parseSeconds(text: string): Result<number, string> {
  if (/^[-+]?\d+$/.test(text)) return parseCount(text);
  const nanoseconds = parseNonNegativeDuration(text);
  return nanoseconds.ok
    ? ok(Math.ceil(nanoseconds.value / 1e9))
    : err("it must be whole seconds or a duration, such as 90 or 5m");
}

export function parseInteger(text: string): Result<number, string> {
  if (!/^[-+]?\d+$/.test(text)) return err("it is not a whole number: use digits only, such as 3");
  const value = Number(text);
  if (!Number.isSafeInteger(value)) return err("it is out of range");
  return ok(value === 0 ? 0 : value);
}

/** Parses "0.25" or "1e-3". Unlike `Number`, returns NaN for forms such as " 0x1". */
export function parseDecimal(text: string): number {
  return /^[-+]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?$/i.test(text) ? Number(text) : NaN;
}

export function parseRatio(text: string): Result<number, string> {
  const value = parseDecimal(text);
  if (!(value >= 0 && value <= 1)) {
    return err("it must be a number from 0 to 1, such as 0.1 for a tenth of the tasks");
  }
  return ok(value);
}

/** Converts a decimal such as "0.5" to nano-CPUs. Source: docker, opts.ParseCPUs. */
export function parseCpus(text: string): Result<number, string> {
  const [matched, whole = "", fraction = ""] = /^\+?(\d*)(?:\.(\d*))?$/.exec(text) ?? [];
  if (matched === undefined || whole + fraction === "") {
    return err('it is not a number of CPUs: use a decimal number such as "0.5" or "2"');
  }
  if (/[1-9]/.test(fraction.slice(9))) {
    return err("it is too precise: CPUs are counted in billionths");
  }
  const billionths = Number(whole || "0") * 1e9 + Number(fraction.slice(0, 9).padEnd(9, "0"));
  if (!Number.isSafeInteger(billionths)) return err("it is too large");
  return ok(billionths);
}
