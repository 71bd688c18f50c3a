import type { CommandEntry } from "../../cli/command.ts";
import { ENTRIES } from "../entries.ts";
import { findTarget, isGroup } from "../find-command.ts";

/** Returns the commands called `word` in the groups below `path`, such as "skein node reboot". */
export async function commandsNamed(path: string, word: string): Promise<readonly string[]> {
  const { target } = (await findTarget(path.split(" ").slice(1))) ?? {};
  return search(path, target && isGroup(target) ? target.commands : ENTRIES, word);
}

async function search(
  path: string,
  entries: readonly CommandEntry[],
  word: string,
): Promise<readonly string[]> {
  const found: string[] = [];
  for (const { name, aliases = [], load } of entries) {
    if ([name, ...aliases].includes(word)) found.push(`${path} ${name}`);
    const target = await load();
    if (isGroup(target)) found.push(...(await search(`${path} ${name}`, target.commands, word)));
  }
  return found;
}
