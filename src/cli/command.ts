import { err, ok, type Result } from "../base/result.ts";
import { isOlder } from "../rpc/engine-api/version.ts";
import type { EngineClient } from "./client/client.ts";
import { EXIT, ExitError } from "./exit.ts";
import { choiceFlag, switchFlag, type Flag } from "./flags/flag.ts";
import { parseFlags, type FlagTable, type FlagValues } from "./flags/parse-flags.ts";
import type { CliEnvironment } from "./cli-environment.ts";

export interface CommandContext extends CliEnvironment {
  /** Program name, for use in suggested commands. */
  readonly program: string;
  readonly client: EngineClient;
  /** Name of the running command's flag for a longer wait, if it has one. */
  readonly waitFlag?: string | undefined;
  /** Returns the operands with the names that a project's short names stand for. */
  readonly fullNames?: (
    rule: ShortNames,
    operands: readonly string[],
  ) => Promise<readonly string[]>;
}

/** Operands for which `web` means `shop_web` in the folder of the project `shop`. */
export interface ShortNames {
  /** A `copy` is a volume on this host's disk, whose name is resolved without a cluster. */
  readonly of: "service" | "volume" | "copy";
  readonly in: "first" | "all";
  /** The command deletes data, so it refuses a short name and suggests the full one. */
  readonly deletes?: boolean;
  /** Without a leader, the operands count as full names. */
  readonly worksWithoutLeader?: boolean;
}

/** Allowed number of operands. */
export interface Arity {
  readonly least: number;
  readonly most: number;
}

/** Declaration of a command: the input of `defineCommand`. */
export interface CommandSpec<Table extends FlagTable> {
  readonly name: string;
  readonly aliases?: readonly string[];
  /** Text after the name in "Usage:", such as "[OPTIONS] SERVICE". */
  readonly usage: string;
  readonly summary: string;
  /** Paragraphs below the summary in the command's own help. */
  readonly details?: string;
  readonly examples: readonly (readonly [line: string, what: string])[];
  /** Related commands, listed in the help. */
  readonly seeAlso?: readonly string[];
  readonly arity: Arity;
  readonly shortNames?: ShortNames;
  /** If false, flag parsing stops at the first operand. Defaults to true. */
  readonly interspersed?: boolean;
  /** The command changes the daemon's own node, so no other manager may take its place. */
  readonly isForOneHost?: boolean;
  readonly flags: Table;
  readonly run: (
    context: CommandContext,
    flags: FlagValues<Table>,
    operands: readonly string[],
  ) => Promise<void>;
}

/** A command with its flag types erased, so that different commands fit in one list. */
export interface CommandDefinition extends Omit<CommandSpec<FlagTable>, "run" | "flags"> {
  readonly flags: readonly Flag<unknown>[];
  /** Parses the arguments. Returns a function that runs the command, or undefined for --help. */
  readonly prepare: (
    line: readonly string[],
  ) => Result<((context: CommandContext) => Promise<void>) | undefined, UsageProblem>;
}

export interface UsageProblem {
  /** Formats the error for a command path such as "skein node ls". */
  readonly message: (path: string) => string;
  readonly exitCode: number;
}

/** Help summary of a command, with a lazy loader for its definition. */
export interface CommandEntry {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  readonly load: () => Promise<CommandDefinition | CommandGroup>;
}

/** A named set of commands: `skein node …`. */
export interface CommandGroup {
  readonly name: string;
  readonly summary: string;
  readonly commands: readonly CommandEntry[];
  /** Text flags and switches that may also precede the command's name. */
  readonly sharedFlags?: FlagTable;
  /** Takes a line that names none of the commands, unless the group was reached by an alias. */
  readonly fallback?: CommandDefinition;
}

/** Wraps a command that is already loaded. */
export function entryOf(definition: CommandDefinition): CommandEntry {
  const { name, aliases, summary } = definition;
  const load = (): Promise<CommandDefinition> => Promise.resolve(definition);
  return { name, summary, load, ...(aliases && { aliases }) };
}

/** A command that declares this flag as `watch` is run repeatedly. It must only read. */
export const WATCH_FLAG = switchFlag("watch", "Refresh the output until Ctrl-C", { short: "w" });

export const PLAN_FLAG = switchFlag(
  "plan",
  "Print what would change instead of changing it; exit with 2 if anything would",
);

/** Added to every command that has `--format`. */
const OUTPUT_FLAGS = {
  output: choiceFlag("output", "Print one document with all fields", ["json", "yaml"], {
    short: "o",
  }),
  json: switchFlag("json", "Same as -o json"),
};

/** Defines a command. The compiler checks that `run` reads only declared flags. */
export function defineCommand<const Table extends FlagTable>(
  spec: CommandSpec<Table>,
): CommandDefinition {
  const { run, interspersed = true, ...rest } = spec;
  const { shortNames } = spec;
  const flags: Table = "format" in spec.flags ? { ...spec.flags, ...OUTPUT_FLAGS } : spec.flags;
  return {
    ...rest,
    interspersed,
    flags: Object.values(flags),
    prepare: (line) => {
      const parsed = parseFlags(flags, line, { interspersed });
      if (!parsed.ok) return err({ message: () => parsed.error, exitCode: EXIT.usage });
      if (parsed.value.helpAsked) return ok(undefined);
      const { flags: given, operands } = parsed.value;
      const { format, output: typed, json, watch }: FlagValues<FlagTable> = given;
      const output = json === true ? "json" : typed;
      if ((format !== undefined && output !== undefined) || (typed ?? output) !== output) {
        const names = json === true ? "--format, --output and --json" : "--format and --output";
        return err({ message: () => `use only one of ${names}`, exitCode: EXIT.usage });
      }
      const selected = output === "json" ? (flags["format"]?.jsonFormat ?? output) : output;
      const values = output === undefined ? given : { ...given, format: selected };
      const problem = arityProblem(spec.arity, operands.length);
      if (problem !== undefined) {
        const message = (path: string): string => `skein: '${path}' ${problem}`;
        return err({ message, exitCode: EXIT.failed });
      }
      const usedFlags = Object.keys(values).flatMap((key) => flags[key] ?? []);
      return ok(async (context) => {
        await checkApiVersion(context.client, usedFlags);
        const names = (shortNames && (await context.fullNames?.(shortNames, operands))) ?? operands;
        if (watch !== true) return run(context, values, names);
        const { watchOutput } = await import("./progress/watch-output.ts");
        const separator = (format ?? output) === "yaml" ? "---\n" : "\n";
        return watchOutput(context, separator, (stdout) =>
          run({ ...context, stdout }, values, names),
        );
      });
    },
  };
}

/** Rejects flags that the daemon is too old for, because it would silently ignore them. */
async function checkApiVersion(
  client: EngineClient,
  flags: readonly Flag<unknown>[],
): Promise<void> {
  for (const { name, since } of flags) {
    if (since === undefined) continue;
    const version = await client.version();
    if (isOlder(version, since)) {
      refuse(
        `"--${name}" requires API version ${since}, but the daemon at ${client.host} has ${version}: ` +
          "omit the flag or upgrade the daemon",
      );
    }
  }
}

/** Fails the command for invalid input that the flag parsers cannot detect. */
export function refuse(message: string): never {
  throw new ExitError(message, EXIT.failed);
}

/** Unwraps `result`, or fails the command with its error. */
export function orRefuse<T>(result: Result<T, string>): T {
  return result.ok ? result.value : refuse(result.error);
}

function arityProblem({ least, most }: Arity, count: number): string | undefined {
  if (count >= least && count <= most) return undefined;
  const plural = (limit: number): string => `${limit} argument${limit === 1 ? "" : "s"}`;
  if (most === 0) return "accepts no arguments";
  if (least === most) return `requires ${plural(least)}`;
  return count < least ? `requires at least ${plural(least)}` : `requires at most ${plural(most)}`;
}
