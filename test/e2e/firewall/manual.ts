import { readFileSync } from "node:fs";

/** Returns the commands that the manual gives under a third-level heading. */
export function manualCommands(heading: string, page = "docs/network/ports.md"): string {
  const sections = readFileSync(page, "utf8").split("\n### ");
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? "";
  const [, commands] = /```sh\n([^`]+)/.exec(section) ?? [];
  if (commands === undefined) throw new Error(`${page} has no commands for ${heading}`);
  return commands;
}
