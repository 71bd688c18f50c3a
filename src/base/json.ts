import { findLargeIntegers, type JsonLimits, type Span } from "./json-scan.ts";

/**
 * Marks strings that stand for an integer while a text is parsed or written. It is half a surrogate pair, which no
 * text in UTF-8 contains.
 */
const MARK = "\ud800";

const UNLIMITED: JsonLimits = { depth: Infinity, objects: Infinity };

/**
 * JSON.parse that loses no digits: integers of 64 bits that a number does not hold exactly become bigint. Throws a
 * SyntaxError for invalid JSON, and beyond `limits`.
 */
export function parseJson(json: string, limits = UNLIMITED): unknown {
  const text = withoutLoneSurrogates(json);
  const large = findLargeIntegers(text, limits);
  const value: unknown = JSON.parse(text);
  if (large.length === 0) return value;
  return JSON.parse(markLargeIntegers(text, large), (_key, each: unknown) =>
    typeof each === "string" && each.startsWith(MARK) ? BigInt(each.slice(1)) : each,
  );
}

/** JSON.stringify that writes a bigint as the integer it is. */
export function stringifyJson(value: unknown, indent?: number): string {
  try {
    return JSON.stringify(value, undefined, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error; // There is a bigint, which is rare.
  }
  const mark = (_key: string, each: unknown): unknown =>
    typeof each === "bigint" ? `${MARK}${each}` : each;
  return JSON.stringify(value, mark, indent).replace(/"\\ud800(-?\d+)"/g, "$1");
}

/** Valid JSON with its large integers as marked strings. */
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
 * JSON whose escapes are pairs of surrogates or none: UTF-8 cannot encode half a pair, so no peer could
 * read it. Each becomes U+FFFD, as in Go's encoding/json.
 */
function withoutLoneSurrogates(json: string): string {
  if (!/\\u[dD][89a-fA-F]/.test(json)) return json;
  return json.replace(ESCAPE, (escape) => (escape.length === 6 ? "\\ufffd" : escape));
}
