import type { Integer } from "../integer.ts";
import { stringifyJson } from "../json.ts";
import { ExecutionError } from "./budget.ts";
import { err, ok, type Result } from "../result.ts";
import { utf8Bytes, wellFormed } from "../text.ts";
import { sprintf } from "./printf.ts";

/** Go's truthiness: empty, zero and nil values are false. */
export function isTrue(value: unknown): boolean {
  if (value === null || value === undefined) return false;
  if (Array.isArray(value)) return value.length > 0;
  if (typeof value === "object") return Object.keys(value).length > 0;
  return Boolean(value);
}

/** Formats a value as Go's templates do. */
export function textOf(value: unknown): string {
  if (value === null || value === undefined) return "<no value>";
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return `[${value.map((item) => textOf(item)).join(" ")}]`;
  if (typeof value === "object") {
    const fields = Object.entries(value).filter(([, item]) => typeof item !== "function");
    const entries = fields.sort(([a], [b]) => (a < b ? -1 : 1));
    return `map[${entries.map(([key, item]) => `${key}:${textOf(item)}`).join(" ")}]`;
  }
  return stringifyJson(value);
}

type TemplateFunction = (...values: readonly unknown[]) => unknown;

/** Source: Go, text/template's built-ins, and docker's templates package for the rest. */
const FUNCTIONS: Readonly<Record<string, TemplateFunction>> = {
  json: (value) => stringifyJson(value ?? null),
  lower: (value) => textOf(value).toLowerCase(),
  upper: (value) => textOf(value).toUpperCase(),
  title: (value) => textOf(value).replace(/(^|\s)\S/g, (letter) => letter.toUpperCase()),
  split: (value, separator) => textOf(value).split(textOf(separator)),
  join: (values, separator) =>
    Array.isArray(values)
      ? values.map((value) => textOf(value)).join(textOf(separator))
      : textOf(values),
  pad: (value, before, after) =>
    value === "" ? "" : " ".repeat(countOf(before)) + textOf(value) + " ".repeat(countOf(after)),
  truncate: (value, length) => Array.from(textOf(value)).slice(0, countOf(length)).join(""),
  print: (...values) => values.reduce<string>(appendOperand, ""),
  println: (...values) => `${values.map((value) => textOf(value)).join(" ")}\n`,
  printf: (format, ...values) => sprintf(textOf(format), values),
  html: (...values) => sprint(values).replace(/[&<>"'\0]/g, (character) => HTML[character] ?? ""),
  js: (...values) => sprint(values).replace(/[\\'"<>&=\p{Cc}]/gu, escapeJs),
  urlquery: (...values) =>
    encodeURIComponent(wellFormed(sprint(values)))
      .replace(/[!'()*]/g, (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`)
      .replaceAll("%20", "+"),
  len: (value) => lengthOf(value),
  slice: (value, ...indexes) => sliceOf(value, indexes),
  index: (value, ...keys) => keys.reduce(indexInto, value),
  not: (value) => !isTrue(value),
  and: (...values) => values.find((value) => !isTrue(value)) ?? values.at(-1),
  or: (...values) => values.find(isTrue) ?? values.at(-1),
  eq: (first, ...others) => others.some((other) => first === other),
  ne: (first, second) => first !== second,
  lt: (first, second) => compare(first, second) < 0,
  le: (first, second) => compare(first, second) <= 0,
  gt: (first, second) => compare(first, second) > 0,
  ge: (first, second) => compare(first, second) >= 0,
};

export function callFunction(name: string, values: readonly unknown[]): Result<unknown, string> {
  const builtin = Object.hasOwn(FUNCTIONS, name) ? FUNCTIONS[name] : undefined;
  if (builtin) return ok(builtin(...values));
  const names = Object.keys(FUNCTIONS).sort().join(", ");
  return err(`function "${name}" not defined: use one of ${names}`);
}

/** Estimates the padding that a call would produce, which the input size does not bound. */
export function paddingOf(name: string, values: readonly unknown[]): number {
  if (name === "pad") return Math.max(0, Number(values[1])) + Math.max(0, Number(values[2]));
  if (name !== "printf") return 0;
  const [format, ...others] = values;
  const directives = textOf(format).match(/%[^a-zA-Z%]+/g) ?? [];
  const sizes = directives.flatMap((directive) => directive.match(/\d+/g) ?? []).map(Number);
  // With `*`, the width is an argument. A width applies to every item of a list.
  const argumentSizes = directives.some((directive) => directive.includes("*"))
    ? others.map(Number)
    : [];
  const sum = [...sizes, ...argumentSizes].reduce(
    (total, size) => total + (Math.abs(size) || 0),
    0,
  );
  return sum * Math.max(1, ...others.map(countItems));
}

function countItems(value: unknown): number {
  if (typeof value !== "object" || value === null) return 1;
  return Object.values(value).reduce((sum: number, item) => sum + 1 + countItems(item), 0);
}

function countOf(value: unknown): number {
  const count = Number(value);
  if (count >= 0) return count;
  throw new ExecutionError(`${textOf(value)} is not a number of characters`);
}

/** Like Go's `print`: adds a space between operands if neither is a string. */
function appendOperand(
  before: string,
  value: unknown,
  index: number,
  all: readonly unknown[],
): string {
  const needsSpace = index > 0 && typeof value !== "string" && typeof all[index - 1] !== "string";
  return `${before}${needsSpace ? " " : ""}${textOf(value)}`;
}

function sprint(values: readonly unknown[]): string {
  return values.reduce<string>(appendOperand, "");
}

/** Source: Go, text/template/funcs.go. */
const HTML: Readonly<Record<string, string>> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&#34;",
  "'": "&#39;",
  "\0": "\ufffd",
};

function escapeJs(character: string): string {
  if ("\\'\"".includes(character)) return `\\${character}`;
  return `\\u${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}`;
}

/** Slices an array or a string. String indexes count bytes, as in Go. */
function sliceOf(value: unknown, indexes: readonly unknown[]): unknown {
  if (typeof value !== "string" && !Array.isArray(value)) {
    throw new ExecutionError("error calling slice: only strings and lists can be sliced");
  }
  const length = lengthOf(value);
  const [from = 0, to = length] = indexes.map(Number);
  if (indexes.length > 2) throw new ExecutionError("error calling slice: too many indexes");
  const badIndex = [from, to].find((index) => !(index >= 0 && index <= length));
  if (badIndex !== undefined) {
    throw new ExecutionError(`error calling slice: index out of range: ${badIndex}`);
  }
  if (from > to)
    throw new ExecutionError(`error calling slice: invalid slice index: ${from} > ${to}`);
  return typeof value === "string" ? sliceBytes(value, from, to) : value.slice(from, to);
}

/** A character that is split by either offset becomes U+FFFD. */
function sliceBytes(text: string, from: number, to: number): string {
  let at = 0;
  let part = "";
  for (const character of text) {
    const end = at + utf8Bytes(character).length;
    if (at >= from && end <= to) part += character;
    else if (end > from && at < to) part += "\ufffd";
    at = end;
  }
  return part;
}

function lengthOf(value: unknown): number {
  if (typeof value === "string") return utf8Bytes(value).length;
  if (Array.isArray(value)) return value.length;
  return typeof value === "object" && value !== null ? Object.keys(value).length : 0;
}

function indexInto(value: unknown, key: unknown): unknown {
  if (Array.isArray(value)) return (value as readonly unknown[])[Number(key)];
  if (typeof value !== "object" || value === null) return undefined;
  if (typeof key === "string" && Object.hasOwn(value, key)) {
    return Object.entries(value).find(([name]) => name === key)?.[1];
  }
  // In Go, a missing key of a string map yields the empty string.
  return Object.values(value).every((item) => typeof item === "string") ? "" : undefined;
}

function compare(first: unknown, second: unknown): number {
  if (isNumeric(first) && isNumeric(second)) return first < second ? -1 : Number(first > second);
  const [one, other] = [textOf(first), textOf(second)];
  if (one === other) return 0;
  return one < other ? -1 : 1;
}

function isNumeric(value: unknown): value is Integer {
  return typeof value === "number" || typeof value === "bigint";
}
