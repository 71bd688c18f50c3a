// Advice must work when it is pasted, so every command in a message goes through today's parser.
import { readFileSync } from "node:fs";
import test from "ava";
import { ok } from "../../../src/base/result.ts";
import type { CommandDefinition } from "../../../src/cli/command.ts";
import type { Flag } from "../../../src/cli/flags/flag.ts";
import { parseFlags } from "../../../src/cli/flags/parse-flags.ts";
import { findTarget, isGroup } from "../../../src/commands/find-command.ts";
import { allCommands } from "../../../tools/cli-reference/render.ts";
import { projectFiles } from "../../support/project-files.ts";
import {
  VALUE,
  commandsInSource,
  commandsInText,
  type PrintedCommand,
} from "./printed-commands.ts";

/** Here `program` is another one, or "skein" is a name in nftables, a signature or a shell's setup. */
const OTHER_USES = [
  "src/api/board/links.ts",
  "src/cli/client/credential-helper.ts",
  "src/commands/completion/scripts.ts",
  "src/worker/engine/volumes/frequent-programs.ts",
  "src/worker/engine/volumes/programs.ts",
  "src/worker/overlay/container-rules.ts",
  "src/worker/watchdog/host-watchdog.ts",
];
/** After one of these words, "skein" is the program's name in a sentence. */
const PROSE = ["and", "command", "does", "inside"];
/** These also accept the line of their `compose` command. */
const ALSO_FOR_PROJECTS = ["ps", "logs", "rollback"];
const GLOBAL_OPTIONS = ["-H", "--host", "--context"];
const PLACEHOLDER = /[A-Z]{2}|\b[A-Z]\b|…/;

async function problemOf({ words, isDelimited }: PrintedCommand): Promise<string | undefined> {
  const [first = "", , ...afterOption] = words;
  if (GLOBAL_OPTIONS.includes(first))
    return afterOption.length === 0 ? undefined : problemOf({ words: afterOption, isDelimited });
  if (first === "--help" || (!isDelimited && PROSE.includes(first))) return undefined;
  if (/^help x-skein( --json)?$/.test(words.join(" "))) return undefined;
  const found = await findTarget(isDelimited ? words : words.map(withoutPunctuation));
  if (!found) return "no such command";
  const { target, line } = found;
  if (!isGroup(target)) {
    const problem = lineProblem(target, line, isDelimited);
    if (problem === undefined || !ALSO_FOR_PROJECTS.includes(first)) return problem;
    return problemOf({ words: ["compose", ...words], isDelimited });
  }
  const [next = VALUE] = line;
  return PLACEHOLDER.test(next) || next === "--help" ? undefined : "no such subcommand";
}

function withoutPunctuation(word: string): string {
  return word.replace(/[.,:;]$/, "");
}

/** Advice may omit the operands and the last flag's value, as in "use skein volume move". */
function lineProblem(
  { flags, arity, interspersed = true }: CommandDefinition,
  line: readonly string[],
  isDelimited: boolean,
): string | undefined {
  const lenient = flags.map((flag): [string, Flag<unknown>] => [
    flag.name,
    {
      ...flag,
      accept: (text, before) =>
        PLACEHOLDER.test(text) ? ok(before) : flag.accept(text.replace(/^["']|["']$/g, ""), before),
    },
  ]);
  const words = [...line.filter((word) => word !== "[OPTIONS]"), VALUE];
  const parsed = parseFlags(Object.fromEntries(lenient), words, {
    interspersed: interspersed && isDelimited,
  });
  if (!parsed.ok) return parsed.error;
  const operands = parsed.value.operands.filter((word) => !word.includes(VALUE));
  return isDelimited && operands.length > arity.most ? "too many arguments" : undefined;
}

const sources = projectFiles().filter(
  (path) => /^src\/(?!.*generated\/).*\.tsx?$/.test(path) && !OTHER_USES.includes(path),
);
const read = (path: string): string => readFileSync(path, "utf8");

test("advice: every skein command in the source's strings and the alerts parses", async (t) => {
  const alerts = "deploy/monitoring/alerts.yaml";
  const commands = [
    ...sources.flatMap((path) =>
      commandsInSource(read(path), path).map((each) => ({ path, each })),
    ),
    ...commandsInText(read(alerts).replaceAll('"', "")).map((each) => ({ path: alerts, each })),
  ];
  const problems = [];
  for (const { path, each } of commands) {
    const problem = await problemOf(each);
    if (problem !== undefined) problems.push(`${path}: skein ${each.words.join(" ")}: ${problem}`);
  }

  t.deepEqual(problems, []);
  t.true(commands.length > 600, `found only ${commands.length} commands`);
});

test("advice: the check finds each kind of wrong command", async (t) => {
  for (const [code, problem] of [
    ["\"run 'skein upp'\"", /no such command/],
    ["`run '${context.program} volume mv ${name}'`", /no such subcommand/],
    ['"Use \'skein up " + "--timeuot 5\'"', /unknown flag/],
    ['"To drain it:\\n  skein node update --availability drained NODE"', /invalid argument/],
    ["'\"skein node ls all\" lists them'", /too many arguments/],
    ['"Run skein up --wach, and wait"', /unknown flag/],
  ] as const) {
    const [command] = commandsInSource(code);
    t.regex((command && (await problemOf(command))) ?? "", problem, code);
  }
});

test("advice: a command that waits for services has at most one flag for a longer wait", async (t) => {
  const flagsOf = new Map(
    (await allCommands()).map(([path, { flags }]) => [
      path,
      flags.flatMap(({ name, limitsWait }) => (limitsWait ? name : [])).join(),
    ]),
  );

  t.is(flagsOf.get("skein up"), "wait-timeout");
  t.is(flagsOf.get("skein service update"), "timeout");
  t.is(flagsOf.get("skein volume move"), "");
  t.false([...flagsOf.values()].some((names) => names.includes(",")));
});
