export interface JsonLimits {
  /** Maximum nesting. Deep nesting is slow to parse and overflows the stack in recursive code. */
  readonly depth: number;
  /**
   * Maximum number of objects and arrays. Parsing a million blocks for a second; scalars are cheap.
   */
  readonly objects: number;
  /** Maximum number of keys in one object. Copying and encoding 100,000 blocks for half a second. */
  readonly keys?: number;
}

export type Span = readonly [start: number, end: number];

const QUOTE = 0x22;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const COLON = 0x3a;
const BACKSLASH = 0x5c;

/** 2^53 has 16 digits, and 2^64 has 20. */
const INTEGER = /^-?\d{16,20}$/;
const MIN_DIGITS = 16;

/**
 * Scans unparsed JSON for 64-bit integers outside the safe range. Throws a SyntaxError if a limit
 * is exceeded.
 */
export function findLargeIntegers(json: string, limits: JsonLimits): readonly Span[] {
  const found: Span[] = [];
  const { keys: maxKeys = Infinity } = limits;
  const outerKeys: number[] = [];
  let keys = 0;
  let objects = 0;
  for (let at = 0; at < json.length; at++) {
    const char = json.charCodeAt(at);
    if (char === QUOTE) {
      at = endOfString(json, at + 1);
    } else if (isDigit(char) || char === MINUS) {
      const end = endOfNumber(json, at + 1);
      if (end - at >= MIN_DIGITS && isLargeInteger(json.slice(at, end))) found.push([at, end]);
      at = end - 1;
    } else if (char === COLON) {
      if (++keys > maxKeys) throw limitError(`an object has more than ${maxKeys} keys`);
    } else if (char === 0x5b || char === 0x7b) {
      outerKeys.push(keys);
      keys = 0;
      if (outerKeys.length > limits.depth)
        throw limitError(`it is nested deeper than ${limits.depth} levels`);
      if (++objects > limits.objects) {
        throw limitError(`it has more than ${limits.objects} objects and lists`);
      }
    } else if (char === 0x5d || char === 0x7d) keys = outerKeys.pop() ?? 0;
  }
  return found;
}

function limitError(limit: string): SyntaxError {
  return new SyntaxError(limit);
}

/** Returns the index of the closing quote, or the input length if the string is unterminated. */
function endOfString(json: string, start: number): number {
  let end = json.indexOf('"', start);
  while (end >= 0 && isEscaped(json, end, start)) end = json.indexOf('"', end + 1);
  return end < 0 ? json.length : end;
}

function isEscaped(json: string, at: number, start: number): boolean {
  let first = at;
  while (first > start && json.charCodeAt(first - 1) === BACKSLASH) first--;
  return (at - first) % 2 === 1;
}

function endOfNumber(json: string, start: number): number {
  let end = start;
  while (end < json.length && isNumberChar(json.charCodeAt(end))) end++;
  return end;
}

function isDigit(char: number): boolean {
  return char >= 0x30 && char <= 0x39;
}

/** 0x65 and 0x45 are the exponent letters `e` and `E`. */
function isNumberChar(char: number): boolean {
  if (isDigit(char) || char === POINT) return true;
  return char === 0x65 || char === 0x45 || char === MINUS || char === PLUS;
}

function isLargeInteger(number: string): boolean {
  return INTEGER.test(number) && !Number.isSafeInteger(Number(number));
}
