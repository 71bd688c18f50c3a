import { findLargeIntegers, type JsonLimits, type Span } from "./json-scan.ts";
import { isRecord } from "./object/is-record.ts";

/**
 * Prefix of the placeholder strings for large integers. A lone surrogate cannot occur in UTF-8
 * input.
 */
const MARK = "\ud800";

const UNLIMITED: JsonLimits = { depth: Infinity, objects: Infinity };

/**
 * Like `JSON.parse`, but returns 64-bit integers outside the safe range as bigint. Throws a
 * SyntaxError if the JSON is invalid or exceeds `limits`.
 */
export function parseJson(json: string, limits = UNLIMITED): unknown {
  const text = withoutLoneSurrogates(json);
  const large = findLargeIntegers(text, limits);
  const value: unknown = JSON.parse(text);
  if (large.length === 0) return value;
  return restoreIntegers(JSON.parse(markLargeIntegers(text, large)));
}

/** Replaces placeholders with bigints. A reviver is ten times slower on long arrays. */
function restoreIntegers(value: unknown): unknown {
  if (typeof value === "string") return value.startsWith(MARK) ? BigInt(value.slice(1)) : value;
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return value.map(restoreIntegers);
  const members = value as Record<string, unknown>; // `JSON.parse` creates only plain objects.
  for (const key of Object.keys(members)) members[key] = restoreIntegers(members[key]);
  return members;
}

/** Like `JSON.stringify`, but writes bigints as JSON numbers. */
export function stringifyJson(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, undefined, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error; // A bigint causes a TypeError; this is rare.
  }
  const mark = (_key: string, each: unknown): unknown =>
    typeof each === "bigint" ? `${MARK}${each}` : each;
  return JSON.stringify(value, mark, indent).replace(/"\\ud800(-?\d+)"/g, "$1");
}

/** Replaces large integers with placeholder strings. */
function markLargeIntegers(json: string, large: readonly Span[]): string {
  const parts: string[] = [];
  let from = 0;
  for (const [start, end] of large) {
    parts.push(json.slice(from, start), `"\\ud800${json.slice(start, end)}"`);
    from = end;
  }
  return parts.join("") + json.slice(from);
}

const ESCAPE =
  /\\(?:u[dD][89abAB][\da-fA-F]{2}\\u[dD][c-fC-F][\da-fA-F]{2}|u[dD][89a-fA-F][\da-fA-F]{2}|[^])/g;

/**
 * Replaces escaped lone surrogates with U+FFFD, as Go's encoding/json does. UTF-8 cannot encode
 * them, so peers could not read them.
 */
function withoutLoneSurrogates(json: string): string {
  if (!/\\u[dD][89a-fA-F]/.test(json)) return json;
  return json.replace(ESCAPE, (escape) => (escape.length === 6 ? "\\ufffd" : escape));
}

/** Returns undefined for invalid JSON. The parser's message is dropped: it may quote a secret. */
export function tryParseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns undefined unless `text` is a JSON object. */
export function objectIn(text: string): Readonly<Record<string, unknown>> | undefined {
  const value = tryParseJson(text);
  return isRecord(value) ? value : undefined;
}
