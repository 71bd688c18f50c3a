import { err, ok, type Result } from "../../base/result.ts";
import type { Flag } from "./flag.ts";
import { nearest } from "../../base/notation/nearest.ts";

/** A command's flags, keyed by their property name in `FlagValues`. */
export type FlagTable = Readonly<Record<string, Flag<unknown>>>;

/** Parsed flag values. Omitted flags have no key. */
export type FlagValues<Table extends FlagTable> = {
  readonly [Key in keyof Table]?: Table[Key] extends Flag<infer Value> ? Value : never;
};

export interface ParsedLine<Table extends FlagTable> {
  readonly flags: FlagValues<Table>;
  readonly operands: readonly string[];
  readonly helpAsked: boolean;
}

/** A command that has one of these flags also accepts the other. */
export const SYNONYMS: ReadonlyMap<string, string> = new Map([
  ["plan", "dry-run"],
  ["dry-run", "plan"],
]);

interface ParseOptions {
  /** If false, flag parsing stops at the first operand. */
  readonly interspersed: boolean;
}

/**
 * Parses arguments like Go's pflag, which the Docker CLI uses: `--flag value`, `--flag=value`, `-f
 * value`, `-fvalue`, `-qf value`, `--switch=false`, `--`.
 */
export function parseFlags<const Table extends FlagTable>(
  table: Table,
  line: readonly string[],
  { interspersed }: ParseOptions,
): Result<ParsedLine<Table>, string> {
  const values: Record<string, unknown> = {};
  const operands: string[] = [];
  const remaining = [...line];
  for (let word = remaining.shift(); word !== undefined; word = remaining.shift()) {
    if (word === "--") {
      operands.push(...remaining.splice(0));
    } else if (!word.startsWith("-") || word === "-") {
      operands.push(word);
      if (!interspersed) operands.push(...remaining.splice(0));
    } else {
      if (word === "--help" || word === "-h") return parsedLine(values, operands, true);
      const result = word.startsWith("--")
        ? parseLongFlag(table, word, remaining, values)
        : parseShortFlags(table, word, remaining, values);
      if (!result.ok) return result;
    }
  }
  return parsedLine(values, operands, false);
}

function parsedLine<Table extends FlagTable>(
  values: Record<string, unknown>,
  operands: readonly string[],
  helpAsked: boolean,
): Result<ParsedLine<Table>, string> {
  // Each value came from the accept function of the flag under the same key.
  return ok({ flags: values as FlagValues<Table>, operands, helpAsked });
}

type Entry = readonly [key: string, flag: Flag<unknown>];

function parseLongFlag(
  table: FlagTable,
  word: string,
  remaining: string[],
  values: Record<string, unknown>,
): Result<void, string> {
  const equals = word.indexOf("=");
  const name = word.slice(2, equals === -1 ? undefined : equals);
  const names = [name, SYNONYMS.get(name)];
  const entry = Object.entries(table).find(([, flag]) => names.includes(flag.name));
  if (!entry) return err(`unknown flag: --${name}${suggestion(table, name)}`);

  if (equals !== -1) return store(entry, word.slice(equals + 1), values);
  if (entry[1].takes === undefined) return store(entry, "true", values);
  const text = remaining.shift();
  if (text === undefined) return err(`flag needs an argument: --${name}`);
  return store(entry, text, values);
}

function parseShortFlags(
  table: FlagTable,
  word: string,
  remaining: string[],
  values: Record<string, unknown>,
): Result<void, string> {
  let letters = word.slice(1);
  while (letters !== "") {
    const letter = letters.charAt(0);
    const entry = Object.entries(table).find(([, flag]) => flag.short === letter);
    if (!entry) return err(`unknown shorthand flag: '${letter}' in ${word}`);
    const rest = letters.slice(1);
    if (entry[1].takes === undefined && !rest.startsWith("=")) {
      const stored = store(entry, "true", values);
      if (!stored.ok) return stored;
      letters = rest;
      continue;
    }
    const text = rest === "" ? remaining.shift() : rest.replace(/^=/, "");
    if (text === undefined) return err(`flag needs an argument: '${letter}' in ${word}`);
    return store(entry, text, values);
  }
  return ok(undefined);
}

function store(
  [key, flag]: Entry,
  text: string,
  values: Record<string, unknown>,
): Result<void, string> {
  const accepted = flag.accept(text, values[key]);
  if (!accepted.ok) {
    const short = flag.short === undefined ? "" : `-${flag.short}, `;
    return err(
      `invalid argument ${JSON.stringify(text)} for "${short}--${flag.name}" flag: ${accepted.error}`,
    );
  }
  values[key] = accepted.value;
  return ok(undefined);
}

function suggestion(table: FlagTable, name: string): string {
  const names = Object.values(table).map((flag) => flag.name);
  const closest = nearest(name, names);
  return closest === undefined ? "" : `\nDid you mean --${closest}?`;
}
