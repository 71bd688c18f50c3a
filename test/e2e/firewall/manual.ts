import { readFileSync } from "node:fs";

/** Returns the commands that docs/ports.md gives for a firewall. */
export function manualCommands(heading: string): string {
  const sections = readFileSync("docs/ports.md", "utf8").split("\n### ");
  const section = sections.find((each) => each.startsWith(`${heading}\n`)) ?? "";
  const [, commands] = /```sh\n([^`]+)/.exec(section) ?? [];
  if (commands === undefined) throw new Error(`docs/ports.md has no commands for ${heading}`);
  return commands;
}
