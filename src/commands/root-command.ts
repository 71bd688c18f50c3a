import { Option } from "commander";
import { must } from "../base/assert.ts";
import { SKEIN_VERSION } from "../base/version.ts";
import type { CliEnvironment } from "../cli/cli-environment.ts";
import { DEFAULT_HOST } from "../cli/client/host.ts";
import type { CommandGroup } from "../cli/command.ts";
import { EXIT, ExitError } from "../cli/exit.ts";
import { parseFlags } from "../cli/flags/parse-flags.ts";
import { unsupportedFlag } from "./advice/compose-equivalents.ts";
import { PROGRAM, runCommand } from "./run-command.ts";
import {
  commandListHint,
  runSubcommand,
  type GlobalOptions,
  type ParentCommand,
} from "./command-tree.ts";
import { ALIASES, ENTRIES, UNLISTED } from "./entries.ts";
import { findTarget, isGroup, withNameFirst } from "./find-command.ts";

const HOST_HELP =
  "Daemon address: unix:///PATH, tcp://HOST:PORT or ssh://USER@HOST " +
  `(default: SKEIN_HOST, then DOCKER_HOST, then the context, then ${DEFAULT_HOST})`;

const TLS_FOLDER = "(default: in DOCKER_CERT_PATH, then ~/.docker)";

const SHORTCUTS = [...ALIASES.keys(), ...UNLISTED.map(({ name }) => name)];

const FOOTER = `These also work without their group, as in 'skein upgrade':
${SHORTCUTS.toSorted()
  .join(", ")
  .replace(/(.{1,74})(?: |$)/g, "  $1\n")}
Start here:
  skein node add root@HOST...   install Skein over SSH, and create a cluster
  skein up                      run the Compose project in this directory
  skein ps                      see where its tasks run
  skein logs web                read the output of its service web

Run 'skein COMMAND --help' for examples, and 'skein help x-skein' for settings
`;

/** The only subject of `skein help` that is no command. */
export const HELP_TOPIC = "x-skein";

const HIDDEN = { summary: "", isHidden: true };

export function runRoot(args: readonly string[], cli: CliEnvironment): Promise<void> {
  return runSubcommand(rootCommand(cli), args, cli.stdout);
}

export function rootCommand(cli: CliEnvironment): ParentCommand {
  const enter = (name: string) => (line: readonly string[], options: GlobalOptions) =>
    runWords([name, ...line], cli, options);
  const help = async (line: readonly string[]): Promise<void> => {
    if (line[0] !== HELP_TOPIC) return runRoot([...line, "--help"], cli);
    const { printSettingsHelp } = await import("../features/compose/cli/x-skein-help.ts");
    printSettingsHelp(cli.stdout, line.slice(1));
  };
  return {
    path: PROGRAM,
    summary: "Run services on a swarm of Docker hosts",
    options: [
      new Option("-H, --host <address>", HOST_HELP),
      new Option("-c, --context <name>", "Docker context to connect to (DOCKER_CONTEXT)"),
      new Option("--tlsverify", "Use TLS and verify the daemon (DOCKER_TLS_VERIFY)"),
      new Option("--tlscacert <file>", `CA certificate for verifying the daemon ${TLS_FOLDER}`),
      new Option("--tlscert <file>", `Client certificate ${TLS_FOLDER}`),
      new Option("--tlskey <file>", `Client private key ${TLS_FOLDER}`),
      new Option("-v, --version", "Print the version of this program"),
      new Option("-V").hideHelp().implies({ version: true }),
    ],
    branches: [
      ...ENTRIES.map((entry) => ({ ...entry, enter: enter(entry.name) })),
      ...SHORTCUTS.map((name) => ({ ...HIDDEN, name, enter: enter(name) })),
      { ...HIDDEN, name: "help", enter: help },
    ],
    footer: FOOTER,
    otherwise: async (options, printHelp) => {
      if (options["version"] === true) cli.stdout.write(`skein version ${SKEIN_VERSION}\n`);
      else printHelp();
    },
  };
}

/** Runs a command, or prints the help or an error for its group. The first word must be known. */
async function runWords(
  words: readonly string[],
  cli: CliEnvironment,
  options: GlobalOptions,
): Promise<void> {
  const { target, line, path: name } = must(await findTarget(words), "Commander found the name");
  const path = `${PROGRAM} ${name}`;
  if (!isGroup(target)) return runCommand(path, target, line, { cli, options });
  const parent: ParentCommand = {
    path,
    summary: target.summary,
    branches: target.commands.map((entry) => ({
      ...entry,
      enter: (rest) => runWords([...name.split(" "), entry.name, ...rest], cli, options),
    })),
    footer: `Run '${path} COMMAND --help' for examples and all options of a command\n`,
  };
  const rest = target.sharedFlags ? checkedLine(path, target, line) : line;
  return runSubcommand(parent, rest, cli.stdout);
}

/** Commander does not know a group's shared flags, and would blame the first for any mistake. */
function checkedLine(
  path: string,
  group: CommandGroup,
  line: readonly string[],
): readonly string[] {
  const parsed = parseFlags(group.sharedFlags ?? {}, line, { interspersed: false });
  if (parsed.ok) return parsed.value.operands.length > 0 ? withNameFirst(group, line) : [];
  const problem = unsupportedFlag(path, line) ?? parsed.error;
  throw new ExitError(`${problem}\n\n${commandListHint({ path })}`, EXIT.usage);
}
