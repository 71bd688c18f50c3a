import { must } from "../../src/base/assert.ts";
import type { CommandDefinition } from "../../src/cli/command.ts";
import { ALIASES, ENTRIES as LISTED, type Entry } from "../../src/commands/entries.ts";
import { findCommand as findCurrent, findTarget } from "../../src/commands/find-command.ts";

export { withNameFirst } from "../../src/commands/find-command.ts";

export const SERVICE_SHORTCUTS: readonly string[] = ["ps", "logs", "scale"];

/** Includes the released commands that the help now lists only in a group. */
export const ENTRIES: readonly Entry[] = [
  ...LISTED,
  ...[...ALIASES].map(([name, path]) => ({
    name,
    summary: `Same as 'skein ${path}'`,
    heading: "Shortcuts:",
    load: async () => must(await findTarget([name]), "an alias names a command").target,
  })),
];

export async function findCommand(
  args: readonly string[],
): Promise<{ path: string; definition: CommandDefinition; line: readonly string[] } | undefined> {
  const isShortcut = SERVICE_SHORTCUTS.includes(args[0] ?? "");
  const found = await findCurrent(isShortcut ? ["service", ...args] : args);
  return found && { path: found.path, definition: found.target, line: found.line };
}
