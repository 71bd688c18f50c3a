import { readFileSync } from "node:fs";
import test from "ava";
import { findCommand } from "../src/commands/find-command.ts";
import { projectFiles } from "./support/project-files.ts";
import { HELP_TOPIC } from "../src/commands/root-command.ts";
import { printSettingsHelp } from "../src/features/compose/cli/x-skein-help.ts";
import { NULL_OUTPUT } from "../src/cli/progress/wait.ts";

const CODE_BLOCK = /^ *```\w*\n([^]*?)^ *```/gm;
const WORD = /(?:[^\s"'|;&<>()]|"[^"]*"|'[^']*')+/g;
/** `skein` where a shell expects a program, and its words up to a comment, redirection or operator. */
const COMMAND = new RegExp(
  String.raw`(?:^|[|;&(]|\$ |run: |do |ssh \S+ ) *(?:sudo |\w+=\S+ )*skein((?: +(?!#|\d>)${WORD.source})+)`,
  "gm",
);
const GLOBAL_OPTIONS = /^(?: +(?:--tlsverify|(?:-H|--host|-c|--context|--tls\w+) \S+))*/;
/** The help's list of related commands names them without arguments. */
const RELATED = /^See also:\n(.+\n)+/gm;
const SUBSTITUTION = /[$<]\([^()]*\)/g;

/** Returns the arguments of each command in the page's code blocks, except usage lines. */
function commandsOf(page: string): string[][] {
  return [...readFileSync(page, "utf8").matchAll(CODE_BLOCK)]
    .map(([, block]) => block!.replace(RELATED, "").replaceAll("\\\n", " "))
    .flatMap((block) => [block.replace(SUBSTITUTION, "1"), ...(block.match(SUBSTITUTION) ?? [])])
    .flatMap((text) => [...text.matchAll(COMMAND)])
    .map(([, line]) => line!.replace(GLOBAL_OPTIONS, "").match(WORD) ?? [])
    .filter((words) => !words.some((word) => /^\[[A-Z]/.test(word)))
    .map((words) => words.map((word) => word.replace(/"([^"]*)"|'([^']*)'/g, "$1$2")));
}

async function problemOf(words: readonly string[]): Promise<string | undefined> {
  // This is no command. It throws for a wrong argument.
  if (words[0] === "help" && words[1] === HELP_TOPIC) {
    printSettingsHelp(NULL_OUTPUT, words.slice(2));
    return undefined;
  }
  const found = await findCommand(words);
  if (!found) return "no such command";
  const prepared = found.target.prepare(found.line);
  return prepared.ok ? undefined : prepared.error.message(found.path);
}

test("docs: every skein command in a code block parses", async (t) => {
  const commands = projectFiles()
    .filter((path) => path.endsWith(".md"))
    .flatMap((page) => commandsOf(page).map((words) => ({ page, words })));
  const problems = [];
  for (const { page, words } of commands) {
    const problem = await problemOf(words);
    if (problem !== undefined) problems.push(`${page}: skein ${words.join(" ")}: ${problem}`);
  }

  t.deepEqual(problems, []);
  t.true(commands.length > 300, `found only ${commands.length} commands`);
});
