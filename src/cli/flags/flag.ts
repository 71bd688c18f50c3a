import { err, ok, type Result } from "../../base/result.ts";
import { parseNonNegativeDuration } from "../../base/notation/duration.ts";
import { parseBoolean } from "../../base/notation/boolean.ts";
import {
  parseBytes,
  parseCount,
  parseCpus,
  parseInteger,
  parseRatio,
} from "../notation/numbers.ts";

export type ParseValue<T> = (text: string) => Result<T, string>;

/** Definition of a command-line flag. */
export interface Flag<T> {
  readonly name: string;
  readonly short?: string;
  /** Value placeholder in the help. Absent for boolean flags. */
  readonly takes?: string;
  readonly describe: string;
  /** Values for shell completion. */
  readonly choices?: readonly string[];
  /** Section heading in the help. */
  readonly heading?: string;
  /** Minimum API version. Older daemons would ignore the flag. */
  readonly since?: string;
  /** On a `--format` flag: the format that `--output json` selects, if it is not "json". */
  readonly jsonFormat?: string;
  /** Replaces the limit of a wait without progress. The error of such a wait recommends it. */
  readonly limitsWait?: boolean;
  /**
   * Parses one occurrence. Repeatable flags append to `before`. Declared as a method, whose
   * parameters are bivariant, so that any flag is assignable to `Flag<unknown>`.
   */
  accept(text: string, before: T | undefined): Result<T, string>;
}

export type FlagOptions = Omit<Flag<unknown>, "name" | "describe" | "choices" | "accept">;

/** Defines a boolean flag: `--force`, `--force=false`. */
export function switchFlag(
  name: string,
  describe: string,
  options: FlagOptions = {},
): Flag<boolean> {
  return { name, describe, ...options, accept: (text) => parseSwitch(text) };
}

/** Defines a single-value flag. If it is repeated, the last value wins. */
export function valueFlag<T>(
  name: string,
  describe: string,
  parse: ParseValue<T>,
  options: FlagOptions & { readonly takes: string },
): Flag<T> {
  return { name, describe, ...options, accept: (text) => parse(text) };
}

/** Defines a repeatable flag. */
export function listFlag<T>(
  name: string,
  describe: string,
  parse: ParseValue<T>,
  options: FlagOptions = {},
): Flag<readonly T[]> {
  return {
    name,
    describe,
    takes: "list",
    ...options,
    accept: (text, before = []) => {
      const parsed = parse(text);
      return parsed.ok ? ok([...before, parsed.value]) : parsed;
    },
  };
}

export function textFlag(name: string, describe: string, options: FlagOptions = {}): Flag<string> {
  return valueFlag(name, describe, ok, { takes: "string", ...options });
}

export function countFlag(name: string, describe: string, options: FlagOptions = {}): Flag<number> {
  return valueFlag(name, describe, parseCount, { takes: "uint", ...options });
}

export function integerFlag(
  name: string,
  describe: string,
  options: FlagOptions = {},
): Flag<number> {
  return valueFlag(name, describe, parseInteger, { takes: "int", ...options });
}

export function durationFlag(
  name: string,
  describe: string,
  options: FlagOptions = {},
): Flag<number> {
  return valueFlag(name, describe, parseNonNegativeDuration, { takes: "duration", ...options });
}

export function bytesFlag(name: string, describe: string, options: FlagOptions = {}): Flag<number> {
  return valueFlag(name, describe, parseBytes, { takes: "bytes", ...options });
}

export function cpusFlag(name: string, describe: string, options: FlagOptions = {}): Flag<number> {
  return valueFlag(name, describe, parseCpus, { takes: "decimal", ...options });
}

export function ratioFlag(name: string, describe: string, options: FlagOptions = {}): Flag<number> {
  return valueFlag(name, describe, parseRatio, { takes: "float", ...options });
}

/** Choices are case-insensitive. */
export function choiceFlag<const T extends string>(
  name: string,
  describe: string,
  choices: readonly T[],
  options: FlagOptions = {},
): Flag<T> {
  const parse = (text: string): Result<T, string> => {
    const choice = choices.find((candidate) => candidate === text.toLowerCase());
    return choice === undefined ? err(`it must be ${formatChoices(choices)}`) : ok(choice);
  };
  const flag = valueFlag(name, `${describe} (${choices.join("|")})`, parse, {
    takes: "string",
    ...options,
  });
  return { ...flag, choices };
}

/** Returns the ways to write a flag, such as `--file` and `-f`. */
export function spellingsOf({ name, short }: Flag<unknown>): readonly string[] {
  return short === undefined ? [`--${name}`] : [`--${name}`, `-${short}`];
}

/** Formats choices as `"a", "b" or "c"`. */
export function formatChoices(choices: readonly string[]): string {
  const quoted = choices.map((choice) => `"${choice}"`);
  const last = quoted.pop() ?? "";
  return quoted.length === 0 ? last : `${quoted.join(", ")} or ${last}`;
}

function parseSwitch(text: string): Result<boolean, string> {
  const value = parseBoolean(text);
  return value === undefined ? err('it must be "true" or "false"') : ok(value);
}
