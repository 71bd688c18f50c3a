import { utf8Bytes, wellFormed } from "../text.ts";

// Go's formatting verbs for strings and numbers. Source: Go, fmt/format.go.

/** Modifiers between `%` and the verb. */
export interface Layout {
  readonly flags: string;
  readonly width: number;
  readonly precision: number | undefined;
}

/** Largest precision that `toFixed` accepts. */
const MAX_FRACTION = 100;
/**
 * Without a precision, `%g` uses scientific notation from this exponent up. Source: Go,
 * strconv/ftoa.go.
 */
const SHORTEST_EXPONENT = 6;

/** Returns undefined if the verb does not apply to strings. */
export function formatString(value: string, verb: string, layout: Layout): string | undefined {
  const { flags, precision } = layout;
  const truncated =
    precision === undefined ? value : Array.from(value).slice(0, precision).join("");
  if (verb === "q" || (verb === "v" && flags.includes("#"))) return pad(quote(truncated), layout);
  if (verb === "s" || verb === "v") return pad(truncated, layout);
  if (verb !== "x" && verb !== "X") return undefined;
  const bytes = utf8Bytes(value).slice(0, precision);
  const prefix = flags.includes("#") && bytes.length > 0 ? "0x" : "";
  const separator = flags.includes(" ") ? ` ${prefix}` : "";
  const digits = bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(separator);
  return pad(applyVerbCase(verb, prefix + digits), layout);
}

/** Source: Go, strconv.Quote. */
function quote(text: string): string {
  const escaped = wellFormed(text).replace(/["\\]|(?! )[\p{C}\p{Z}]/gu, (character) => {
    const short = SHORT_ESCAPES[character];
    if (short !== undefined) return short;
    const code = (character.codePointAt(0) ?? 0).toString(16);
    if (code.length <= 2 && character < "\x80") return `\\x${code.padStart(2, "0")}`;
    return code.length <= 4 ? `\\u${code.padStart(4, "0")}` : `\\U${code.padStart(8, "0")}`;
  });
  return `"${escaped}"`;
}

const SHORT_ESCAPES: Readonly<Record<string, string>> = {
  '"': '\\"',
  "\\": "\\\\",
  "\x07": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
};

const BASES: Readonly<Record<string, readonly [base: number, prefix: string]>> = {
  v: [10, ""],
  d: [10, ""],
  b: [2, "0b"],
  o: [8, "0"],
  O: [8, "0o"],
  x: [16, "0x"],
  X: [16, "0x"],
};

/** Returns undefined if the verb does not apply to integers. */
export function formatInteger(value: bigint, verb: string, layout: Layout): string | undefined {
  if (verb === "c" || verb === "q") {
    const isCharacter = value >= 0n && value <= 0x10ffffn;
    const character = wellFormed(isCharacter ? String.fromCodePoint(Number(value)) : "\ufffd");
    return pad(verb === "c" ? character : `'${quote(character).slice(1, -1)}'`, layout);
  }
  const { flags, width, precision } = layout;
  const [base, prefix] = BASES[verb] ?? [];
  if (base === undefined || prefix === undefined) return undefined;
  const sign = signOf(value < 0n, flags);
  // Zero padding goes after the sign. The prefix does not count towards the width.
  const zeros = flags.includes("0") ? width - sign.length : 0;
  const digits = (value < 0n ? -value : value).toString(base).padStart(precision ?? zeros, "0");
  const isPrefixed = verb === "O" || flags.includes("#");
  const text = applyVerbCase(verb, (isPrefixed ? prefix : "") + digits);
  return pad(sign + text, { ...layout, flags: flags.replaceAll("0", "") });
}

export function formatFloat(value: number, verb: string, layout: Layout): string {
  const { flags, width, precision } = layout;
  const sign = signOf(value < 0 || Object.is(value, -0), flags);
  const digits = applyVerbCase(verb, floatDigits(Math.abs(value), verb.toLowerCase(), precision));
  const filled = flags.includes("0") ? digits.padStart(width - sign.length, "0") : digits;
  return pad(sign + filled, layout);
}

function floatDigits(value: number, verb: string, precision: number | undefined): string {
  const fraction = Math.min(precision ?? 6, MAX_FRACTION);
  if (verb === "f") return value.toFixed(fraction);
  if (verb === "e") return withExponent(value.toExponential(fraction));
  const significant = Math.min(Math.max(precision ?? 17, 1), MAX_FRACTION);
  const rounded = precision === undefined ? value : Number(value.toPrecision(significant));
  const exponent = Number(rounded.toExponential().split("e")[1]);
  const isPlain =
    exponent >= -4 && exponent < (precision === undefined ? SHORTEST_EXPONENT : significant);
  return isPlain ? String(rounded) : withExponent(rounded.toExponential());
}

/** Go prints at least two exponent digits. */
function withExponent(text: string): string {
  return text.replace(/e([-+])(\d)$/, "e$10$2");
}

function signOf(isNegative: boolean, flags: string): string {
  if (isNegative) return "-";
  return flags.includes("+") ? "+" : flags.includes(" ") ? " " : "";
}

function applyVerbCase(verb: string, text: string): string {
  return verb >= "A" && verb <= "Z" && verb !== "O" ? text.toUpperCase() : text;
}

/** The width is measured in code points. */
export function pad(text: string, { flags, width }: Layout): string {
  const missing = width - Array.from(text).length;
  if (missing <= 0) return text;
  if (flags.includes("-")) return text + " ".repeat(missing);
  return (flags.includes("0") ? "0" : " ").repeat(missing) + text;
}
