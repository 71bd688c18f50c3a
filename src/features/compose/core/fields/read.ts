import { ALL_LABELS } from "../../../../model/labels/table.ts";
import { nearest } from "../../../../base/notation/nearest.ts";
import { resemblesSkein } from "../../../../model/labels/schema/checks.ts";
import { parseDecimal } from "../../../../cli/notation/numbers.ts";
import type { Result } from "../../../../base/result.ts";
import { isNull, type Located, type Position } from "../located.ts";
import type { Report } from "../report.ts";

/** Path of the field being read, and the report that collects errors. */
export interface FieldContext {
  readonly path: string;
  readonly report: Report;
}

/** Converts a YAML node to a value. On failure, reports an error and returns undefined. */
export type Read<T> = (node: Located, context: FieldContext) => T | undefined;

export type ReadResult<R> = R extends Read<infer T> ? T : never;

/** One reader per map key. */
export type Fields = Readonly<Record<string, Read<unknown>>>;

/** Result of `record`. Keys missing from the document are absent. */
export type RecordOf<F extends Fields> = { readonly [Key in keyof F]?: ReadResult<F[Key]> } & {
  readonly at: Position;
  /** Source position of each key. */
  readonly keysAt?: ReadonlyMap<string, Position>;
};

/** Returns the position of a key, falling back to the position of the record. */
export function keyAt(
  { at, keysAt }: { readonly at: Position; readonly keysAt?: ReadonlyMap<string, Position> },
  key: string,
): Position {
  return keysAt?.get(key) ?? at;
}

/** Compose keys that a swarm does not support, each with a hint for the user. */
export interface UnsupportedKeys {
  /** Skipped with a warning. */
  readonly ignored?: Readonly<Record<string, string>>;
  /** Rejected, because skipping them would change how the service runs. */
  readonly refused?: Readonly<Record<string, string>>;
}

export function childContext(context: FieldContext, key: string | number): FieldContext {
  return { ...context, path: context.path === "" ? String(key) : `${context.path}.${key}` };
}

function reportError(node: Located, { report, path }: FieldContext, message: string): void {
  report.error(node.at, path, message);
}

/** Records the parsed value of a field for `stack config`, and returns it. */
export function typed<T extends string | number | boolean>(
  value: T,
  { report, path }: FieldContext,
): T {
  report.typedValues.set(path, value);
  return value;
}

function describeValue(node: Located): string {
  if (node.kind !== "scalar") return `a ${node.kind}`;
  return node.value === null ? "nothing" : JSON.stringify(node.text);
}

/** Reads the source text of a string, number or boolean. */
export const text: Read<string> = (node, context) => {
  if (node.kind === "scalar" && node.value !== null) return node.text;
  const remedy =
    node.kind === "map"
      ? ': put the text in quotes, or write KEY=value instead of "KEY: value"'
      : "";
  reportError(node, context, `must be a string, not ${describeValue(node)}${remedy}`);
  return undefined;
};

/** Turns a string parser into a reader. */
export function notation<T>(parse: (text: string) => Result<T, string>): Read<T> {
  return (node, context) => {
    const raw = text(node, context);
    if (raw === undefined) return undefined;
    const parsed = parse(raw);
    if (parsed.ok) return parsed.value;
    reportError(node, context, parsed.error);
    return undefined;
  };
}

/** A leading zero means octal. */
export function integer(min = 0): Read<number> {
  return (node, context) => {
    const raw = node.kind === "scalar" ? node.text.trim() : "";
    const value = /^0o?[0-7]+$/.test(raw)
      ? parseInt(raw.replace("o", ""), 8)
      : /^[-+]?\d+$/.test(raw)
        ? Number(raw)
        : NaN;
    if (Number.isSafeInteger(value) && value >= min) return typed(value, context);
    reportError(
      node,
      context,
      `must be a whole number of ${min} or more, not ${describeValue(node)}`,
    );
    return undefined;
  };
}

/** Reads permission bits. As in Docker, `440` is decimal. */
export const fileMode: Read<number> = (node, context) => {
  if (node.kind === "scalar" && /^1?[4-7](?:00|[4-7][04-7])$/.test(node.text)) {
    const message = `${node.text} is decimal and means 0${Number(node.text).toString(8)}: write 0${node.text} for an octal mode`;
    context.report.warn(node.at, context.path, message);
  }
  return integer()(node, context);
};

/** Both bounds are inclusive. */
export function decimal(min: number, max: number): Read<number> {
  return (node, context) => {
    const value = node.kind === "scalar" ? parseDecimal(node.text.trim()) : NaN;
    if (value >= min && value <= max) return typed(value, context);
    reportError(
      node,
      context,
      `must be a number from ${min} to ${max}, not ${describeValue(node)}`,
    );
    return undefined;
  };
}

/** Reads a boolean. Accepts strings too, because interpolation produces them. */
export const flag: Read<boolean> = (node, context) => {
  const word = node.kind === "scalar" ? node.text.toLowerCase() : "";
  if (["true", "y", "yes", "on"].includes(word)) return typed(true, context);
  if (["false", "n", "no", "off"].includes(word)) return typed(false, context);
  reportError(node, context, `must be true or false, not ${describeValue(node)}`);
  return undefined;
};

export function choice<const T extends string>(...choices: readonly T[]): Read<T> {
  return (node, context) => {
    const found = choices.find(
      (each) => node.kind === "scalar" && each === node.text.toLowerCase(),
    );
    if (found !== undefined) return typed(found, context);
    reportError(node, context, `must be one of ${choices.join(", ")}, not ${describeValue(node)}`);
    return undefined;
  };
}

/** Invalid items are reported and skipped. */
export function list<T>(read: Read<T>): Read<readonly T[]> {
  return (node, context) => {
    if (node.kind !== "list") {
      reportError(node, context, `must be a list, not ${describeValue(node)}`);
      return undefined;
    }
    const values: T[] = [];
    for (const [index, item] of node.items.entries()) {
      const value = read(item, childContext(context, index));
      if (value !== undefined) values.push(value);
    }
    return values;
  };
}

export function oneOrMany<T>(read: Read<T>): Read<readonly T[]> {
  const many = list(read);
  return (node, context) => {
    if (node.kind === "list") return many(node, context);
    const one = read(node, context);
    return one === undefined ? undefined : [one];
  };
}

/** Reads a map with user-defined keys. */
export function mapOf<T>(
  read: Read<T>,
  nameProblem: (name: string) => string | undefined = () => undefined,
): Read<ReadonlyMap<string, T>> {
  return (node, context) => {
    if (node.kind !== "map") {
      reportError(node, context, `must be a map, not ${describeValue(node)}`);
      return undefined;
    }
    const values = new Map<string, T>();
    for (const [name, { keyAt, value }] of node.entries) {
      const problem = nameProblem(name);
      if (problem !== undefined)
        context.report.error(keyAt, childContext(context, name).path, problem);
      const item = read(value, childContext(context, name));
      if (item !== undefined) values.set(name, item);
    }
    return values;
  };
}

/** Reads a map or a list of `KEY=value` strings. Keys without a value map to `blank`. */
export function pairs<T>(blank: T): Read<ReadonlyMap<string, string | T>> {
  return (node, context) => {
    const values = new Map<string, string | T>();
    if (node.kind === "map") {
      for (const [key, { value }] of node.entries) {
        if (isNull(value)) values.set(key, blank);
        else values.set(key, text(value, childContext(context, key)) ?? blank);
      }
      return values;
    }
    if (node.kind !== "list") {
      reportError(
        node,
        context,
        `must be a map, or a list of "KEY=value", not ${describeValue(node)}`,
      );
      return undefined;
    }
    for (const [index, item] of node.items.entries()) {
      const raw = text(item, childContext(context, index));
      if (raw === undefined) continue;
      const at = raw.indexOf("=");
      if (/\s/.test(at === -1 ? raw : raw.slice(0, at))) {
        const message = 'the name contains whitespace: write "KEY=value" without spaces';
        context.report.warn(item.at, childContext(context, index).path, message);
      }
      if (at === 0)
        reportError(item, childContext(context, index), 'has no name before "=": use "KEY=value"');
      else if (at === -1) values.set(raw, blank);
      else values.set(raw.slice(0, at), raw.slice(at + 1));
    }
    return values;
  };
}

export interface RecordReader<T> extends Read<T> {
  readonly keys: readonly string[];
}

/** Returns all recognized keys, including unsupported ones. The docs must list each of them. */
export function keysOf({ keys }: RecordReader<unknown>): readonly string[] {
  return keys;
}

export const MISPLACED_SETTINGS = "is ignored: put Skein's settings in services.NAME.x-skein";

/** Reads a map with fixed keys. Unknown keys are errors unless they start with `x-`. */
export function record<const F extends Fields>(
  fields: F,
  others: UnsupportedKeys = {},
): RecordReader<RecordOf<F>> {
  const { ignored = {}, refused = {} } = others;
  const known = [...Object.keys(fields), ...Object.keys(ignored), ...Object.keys(refused)];
  const read: Read<RecordOf<F>> = (node, context) => {
    if (node.kind !== "map") {
      reportError(node, context, `must be a map, not ${describeValue(node)}`);
      return undefined;
    }
    const values: Record<string, unknown> = {};
    for (const [key, { keyAt, value }] of node.entries) {
      const fieldContext = childContext(context, key);
      const readField = Object.hasOwn(fields, key) ? fields[key] : undefined;
      if (readField) {
        const field = isNull(value) ? undefined : readField(value, fieldContext);
        if (field !== undefined) values[key] = field;
      } else if (Object.hasOwn(ignored, key)) {
        context.report.unsupported(keyAt, fieldContext.path, ignored[key] ?? "");
      } else if (Object.hasOwn(refused, key)) {
        context.report.undeployable(
          keyAt,
          fieldContext.path,
          `is not supported: ${refused[key] ?? ""}`,
        );
      } else if (!key.startsWith("x-")) {
        const remedy = remedyFor(key, known);
        context.report.error(keyAt, fieldContext.path, `is not a valid key: ${remedy}`);
      } else if (context.path !== "" && resemblesSkein(key.slice("x-".length))) {
        // At the top level, such a key can hold an anchor.
        context.report.warn(keyAt, fieldContext.path, MISPLACED_SETTINGS);
      }
    }
    // The cast below is safe: each value came from the reader for its key.
    values["keysAt"] = new Map([...node.entries].map(([key, entry]) => [key, entry.keyAt]));
    return { ...values, at: node.at } as RecordOf<F>;
  };
  return Object.assign(read, { keys: known });
}

/** Reads scalars with `short` and everything else with `long`. */
export function shortOrLong<T>(
  short: (text: string, at: Position, context: FieldContext) => T | undefined,
  long: Read<T>,
): Read<T> {
  return (node, context) => {
    if (node.kind !== "scalar" || node.value === null) return long(node, context);
    return short(node.text, node.at, context);
  };
}

function remedyFor(key: string, known: readonly string[]): string {
  const closest = nearest(key, known);
  if (closest !== undefined) return `did you mean ${closest}?`;
  const isSetting = ALL_LABELS.some(({ setting }) => setting?.option?.composeKey === key);
  return isSetting ? "move it below a service's x-skein" : "remove it";
}
