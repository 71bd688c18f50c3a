import { Command, CommanderError, Option } from "commander";
import type { CommandDefinition } from "../cli/command.ts";
import { EXIT, ExitError } from "../cli/exit.ts";
import type { Flag } from "../cli/flags/flag.ts";
import { SYNONYMS } from "../cli/flags/parse-flags.ts";
import { nearest } from "../base/notation/nearest.ts";
import type { TextOutput } from "../cli/cli-environment.ts";
import { unsupportedCommand } from "./advice/compose-equivalents.ts";
import { equivalentsBelow } from "./advice/equivalents.ts";
import { commandsNamed } from "./advice/commands-named.ts";
import { flagAdvice } from "./advice/flag-advice.ts";

export interface Subcommand {
  readonly name: string;
  readonly aliases?: readonly string[];
  readonly summary: string;
  /** Section heading in the help. */
  readonly heading?: string;
  /** The help and the completion omit it. */
  readonly isHidden?: boolean;
  /** Runs the subcommand with the arguments after its name. */
  readonly enter: (line: readonly string[], options: GlobalOptions) => Promise<void>;
}

/** Options before the subcommand name, keyed by long name. */
export type GlobalOptions = Readonly<Record<string, unknown>>;

/** A command that only dispatches to subcommands: the program itself or a group. */
export interface ParentCommand {
  /** Full command path, such as "skein node". */
  readonly path: string;
  readonly summary: string;
  readonly branches: readonly Subcommand[];
  readonly options?: readonly Option[];
  /** Text below the list of commands in help. */
  readonly footer: string;
  /** Runs if no subcommand is specified. The default prints the help. */
  readonly otherwise?: (options: GlobalOptions, printHelp: () => void) => Promise<void>;
}

/** Dispatches to the subcommand named in `line`, or prints the help. */
export async function runSubcommand(
  parent: ParentCommand,
  line: readonly string[],
  stdout: TextOutput,
): Promise<void> {
  const command = newCommand(parent.path, stdout)
    .usage(parent.options ? "[OPTIONS] COMMAND" : "COMMAND")
    .description(parent.summary)
    .enablePositionalOptions()
    .passThroughOptions() // An unknown command is reported before its flags.
    .helpCommand(false)
    .addHelpText("after", `\n${parent.footer}`)
    .allowExcessArguments();
  for (const option of parent.options ?? []) command.addOption(option);
  for (const subcommand of parent.branches) {
    const hidden = subcommand.isHidden === true;
    command.addCommand(
      passThroughCommand(subcommand, () => command.opts()),
      { hidden },
    );
  }
  command.action(async () => {
    const [unknown] = command.args;
    if (unknown !== undefined)
      throw new ExitError(await unknownCommand(parent, unknown), EXIT.failed);
    const printHelp = (): void => command.outputHelp();
    if (parent.otherwise) await parent.otherwise(command.opts(), printHelp);
    else printHelp();
  });
  try {
    await command.parseAsync([...line], { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === EXIT.ok) return; // Commander has printed the help.
    const flags = command.options.flatMap(({ long, short }) => [long ?? [], short ?? []].flat());
    const problem = error.message.replace(/^error: /, "") + flagAdvice(parent.path, line, flags);
    throw new ExitError(`${problem}\n\n${commandListHint(parent)}`, EXIT.usage, { cause: error });
  }
}

export function commandHelp(
  path: string,
  definition: CommandDefinition,
  stdout: TextOutput,
): string {
  const command = newCommand(path, stdout)
    .usage(definition.usage)
    .description([definition.summary, definition.details ?? ""].join("\n\n").trim());
  for (const flag of definition.flags) command.addOption(helpOption(flag));
  return command.helpInformation() + helpFooter(definition);
}

/** Returns the hint printed below a usage error. */
export function usageHint(path: string, definition: CommandDefinition): string {
  return `Usage:  ${path} ${definition.usage}\n\nRun '${path} --help' for examples and all options`;
}

function newCommand(path: string, stdout: TextOutput): Command {
  return new Command(path)
    .helpOption("-h, --help", "Print this help")
    .exitOverride()
    .configureHelp({
      minWidthToWrap: 30,
      optionTerm: (option) => (option.short ? option.flags : `    ${option.flags}`),
      subcommandTerm: (child) => child.name(),
      commandUsage: (self) => ` ${self.name()} ${self.usage()}`,
    })
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: () => undefined, // Errors are thrown, and runSkein prints them.
      getOutHelpWidth: () => Math.min(stdout.columns, 100),
    });
}

/** Bypasses Commander's parser, because subcommands parse their flags by pflag's rules. */
class PassThroughCommand extends Command {
  override parseOptions(line: string[]): { operands: string[]; unknown: string[] } {
    return { operands: [...line], unknown: [] };
  }
}

function passThroughCommand(subcommand: Subcommand, globalOptions: () => GlobalOptions): Command {
  const command = new PassThroughCommand(subcommand.name)
    .description(subcommand.summary)
    .helpOption(false)
    .argument("[line...]")
    .aliases([...(subcommand.aliases ?? [])])
    .action(async (line: string[]) => subcommand.enter(line, globalOptions()));
  return subcommand.heading === undefined ? command : command.helpGroup(subcommand.heading);
}

async function unknownCommand(parent: ParentCommand, word: string): Promise<string> {
  const unsupported = unsupportedCommand(parent.path, word);
  if (unsupported !== undefined) return unsupported;
  const problem = `skein: unknown command: ${parent.path} ${word}`;
  const names = parent.branches.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
  const equivalents = equivalentsBelow(parent.path);
  const deeper = equivalents.has(word) ? [] : await commandsNamed(parent.path, word);
  if (deeper.length > 0) return `${problem}\n\nDid you mean:\n  ${deeper.join("\n  ")}`;
  const closest = nearest(word, [...names, ...equivalents.keys()]);
  const equivalent = names.includes(closest ?? "") ? undefined : equivalents.get(closest ?? "");
  if (equivalent !== undefined) return `${problem}\n\n${equivalent}`;
  const suggestion = closest === undefined ? "" : `\nDid you mean '${parent.path} ${closest}'?`;
  return `${problem}${suggestion}\n\n${commandListHint(parent)}`;
}

export function commandListHint(parent: Pick<ParentCommand, "path">): string {
  return `Run '${parent.path} --help' for the list of commands`;
}

function helpOption({ name, short, takes, describe, heading }: Flag<unknown>): Option {
  const long = takes === undefined ? `--${name}` : `--${name} ${takes}`;
  const synonym = SYNONYMS.get(name);
  const text = synonym === undefined ? describe : `${describe} (also --${synonym})`;
  const option = new Option(short === undefined ? long : `-${short}, ${long}`, text);
  return heading === undefined ? option : option.helpGroup(`${heading}:`);
}

function helpFooter({ examples, seeAlso = [], aliases = [] }: CommandDefinition): string {
  const sections: string[] = [];
  if (aliases.length > 0) sections.push(`Aliases:\n  ${aliases.join(", ")}`);
  if (examples.length > 0) {
    const lines = examples.map(([line, description]) => `  # ${description}\n  ${line}`);
    sections.push(`Examples:\n${lines.join("\n\n")}`);
  }
  if (seeAlso.length > 0) {
    sections.push(`See also:\n${seeAlso.map((line) => `  ${line}`).join("\n")}`);
  }
  return sections.map((section) => `\n${section}\n`).join("");
}
