import { Command } from "commander";
import type { CliEnvironment } from "../../cli/cli-environment.ts";
import type { CommandDefinition } from "../../cli/command.ts";
import { findTarget, isGroup } from "../find-command.ts";
import { HELP_TOPIC, rootCommand } from "../root-command.ts";
import { parseFlags } from "../../cli/flags/parse-flags.ts";
import { objectNames } from "./object-names.ts";

/** Shells insert candidates unquoted, and nodes choose their own hostnames. */
const PLAIN_WORD = /^[\w.-]+=?$/;

/** Prints the completions of the last word, one per line. */
export async function complete(words: readonly string[], cli: CliEnvironment): Promise<void> {
  const prefix = words.at(-1) ?? "";
  const all = await candidates(words.slice(0, -1), prefix.startsWith("-"), cli);
  const matches = new Set(all.filter((word) => word.startsWith(prefix) && PLAIN_WORD.test(word)));
  cli.stdout.write([...matches].map((word) => `${word}\n`).join(""));
}

async function candidates(
  before: readonly string[],
  isFlag: boolean,
  cli: CliEnvironment,
): Promise<readonly string[]> {
  const { options = [], branches } = rootCommand(cli);
  const parser = new Command()
    .passThroughOptions()
    .exitOverride()
    .configureOutput({ writeErr: () => undefined });
  for (const option of options) parser.addOption(option);
  const { operands } = parser.parseOptions([...before]);
  const args = operands[0] === "help" ? operands.slice(1) : operands;
  if (args.length === 0) {
    if (isFlag) return options.flatMap(({ long }) => long ?? []);
    const names = branches.flatMap(({ name, isHidden }) => (isHidden ? [] : name));
    return operands[0] === "help" ? [...names, HELP_TOPIC] : names;
  }
  const { target, line = [] } = (await findTarget(args)) ?? {};
  if (target === undefined) return [];
  if (isGroup(target)) return line.length > 0 ? [] : target.commands.map(({ name }) => name);
  if (isFlag) return [...target.flags.map(({ name }) => `--${name}`), "--help"];
  return argumentCandidates(target, line, (kind) => objectNames(kind, parser.opts(), cli));
}

/** Derives the expected argument from the preceding flag, or from the usage line. */
async function argumentCandidates(
  { flags, usage, arity, name: verb }: CommandDefinition,
  line: readonly string[],
  namesOf: (kind: string) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  const last = line.at(-1);
  const flag = flags.find(
    ({ name, short }) => last === `--${name}` || (short !== undefined && last === `-${short}`),
  );
  if (flag?.takes !== undefined)
    return flag.choices ?? namesOf(flag.name.replace(/-(add|rm)$/, ""));

  const table = Object.fromEntries(flags.map((each) => [each.name, each]));
  const parsed = parseFlags(table, line, { interspersed: true });
  if (verb === "create" || (parsed.ok && parsed.value.operands.length >= arity.most)) return [];
  const words: readonly string[] = usage.replace("[OPTIONS]", "").match(/\w+/g) ?? [];
  const literals = words.filter((word) => word === word.toLowerCase());
  const placeholder = words.find((word) => word === word.toUpperCase()) ?? "";
  const suffix = usage.includes(`${placeholder}=`) ? "=" : "";
  return [...literals, ...(await namesOf(placeholder.toLowerCase())).map((name) => name + suffix)];
}
