import type { CommandDefinition, CommandEntry, CommandGroup } from "../cli/command.ts";
import { parseFlags } from "../cli/flags/parse-flags.ts";
import { ALIASES, ENTRIES, UNLISTED } from "./entries.ts";

/** A command or group, and the rest of its command line. */
export interface Found<Target = CommandDefinition | CommandGroup> {
  /** Such as "service ls". */
  readonly path: string;
  readonly target: Target;
  /** Arguments after the target's name. */
  readonly line: readonly string[];
}

export function isGroup(target: CommandDefinition | CommandGroup): target is CommandGroup {
  return "commands" in target;
}

/** Loads the command that `args` begins with. */
export async function findCommand(
  args: readonly string[],
): Promise<Found<CommandDefinition> | undefined> {
  const found = await findTarget(args);
  if (!found) return undefined;
  const { target, line } = found;
  if (!isGroup(target)) return { ...found, target };
  const isComplete = line.length === 0 && target.fallback?.arity.least === 0;
  return isComplete ? { ...found, target: target.fallback } : undefined;
}

/** Like `findCommand`, but returns the group if `args` names none of its commands. */
export async function findTarget(args: readonly string[]): Promise<Found | undefined> {
  const [first = "", ...line] = args;
  const [name = "", ...below] = ALIASES.get(first)?.split(" ") ?? [first];
  const top = await entryNamed([...ENTRIES, ...UNLISTED], name)?.load();
  if (top === undefined) return undefined;
  const { target } = await descend({ path: name, target: top, line: below });
  return descend({ path: first, target, line });
}

async function descend(found: Found): Promise<Found> {
  const { path, target, line } = found;
  if (!isGroup(target)) return found;
  const [word = "", ...rest] = withNameFirst(target, line);
  const entry = entryNamed(target.commands, word);
  if (entry)
    return descend({ path: `${path} ${entry.name}`, target: await entry.load(), line: rest });
  const fallsBack = path === target.name && !["", "-h", "--help"].includes(word);
  return fallsBack && target.fallback ? { path, target: target.fallback, line } : found;
}

function entryNamed(entries: readonly CommandEntry[], word: string): CommandEntry | undefined {
  return entries.find(({ name, aliases = [] }) => name === word || aliases.includes(word));
}

/** Moves the group's shared flags behind the command's name: `-f a up` becomes `up --file=a`. */
export function withNameFirst(
  { sharedFlags = {} }: CommandGroup,
  line: readonly string[],
): readonly string[] {
  const parsed = parseFlags(sharedFlags, line, { interspersed: false });
  const [name, ...rest] = parsed.ok ? parsed.value.operands : [];
  if (!parsed.ok || name === undefined) return line;
  const moved = Object.entries(sharedFlags).flatMap(([key, flag]) =>
    [parsed.value.flags[key] ?? []]
      .flat()
      .filter((value) => typeof value === "string" || typeof value === "boolean")
      .map((value) => `--${flag.name}=${value}`),
  );
  return [name, ...moved, ...rest];
}
