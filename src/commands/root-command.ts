import { Option } from "commander";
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
import { ENTRIES, SERVICE_SHORTCUTS, withNameFirst, type Entry } from "./entries.ts";
import { service } from "./service/service.ts";

const HOST_HELP =
  "Daemon address: unix:///PATH, tcp://HOST:PORT or ssh://USER@HOST " +
  `(default: SKEIN_HOST, then DOCKER_HOST, then the context, then ${DEFAULT_HOST})`;

const TLS_FOLDER = "(default: in DOCKER_CERT_PATH, then ~/.docker)";

const FOOTER = `Start here:
  skein node add root@HOST...            set up hosts over SSH
  skein init                             or by hand: first machine
  skein join --token TOKEN HOST:PORT     other machines
  skein up                               run a Compose project
  skein service create --name web nginx  run one image
  skein service ps web                   see where it runs

Run 'skein COMMAND --help' for examples and all options
`;

export function runRoot(args: readonly string[], cli: CliEnvironment): Promise<void> {
  return runSubcommand(rootCommand(cli), args, cli.stdout);
}

export function rootCommand(cli: CliEnvironment): ParentCommand {
  const enter =
    (entry: Entry, more: readonly string[] = []) =>
    async (line: readonly string[], options: GlobalOptions): Promise<void> =>
      runEntry(entry, [...line, ...more], cli, options);
  const help = async (line: readonly string[]): Promise<void> => runRoot([...line, "--help"], cli);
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
      ...ENTRIES.map((entry) => ({ ...entry, enter: enter(entry) })),
      ...SERVICE_SHORTCUTS.map((name) => ({
        name,
        summary: `Same as '${PROGRAM} service ${name}'`,
        heading: "Shortcuts:",
        enter: (line: readonly string[], options: GlobalOptions) =>
          runSubcommand(
            groupCommand(`${PROGRAM} service`, service, cli, options),
            [name, ...line],
            cli.stdout,
          ),
      })),
      {
        name: "help",
        summary: "Print the help of a command",
        heading: ENTRIES.at(-1)?.heading ?? "",
        enter: help,
      },
    ],
    footer: FOOTER,
    otherwise: async (options, printHelp) => {
      if (options["version"] === true) cli.stdout.write(`skein version ${SKEIN_VERSION}\n`);
      else printHelp();
    },
  };
}

async function runEntry(
  entry: Entry,
  line: readonly string[],
  cli: CliEnvironment,
  options: GlobalOptions,
): Promise<void> {
  const loaded = await entry.load();
  const path = `${PROGRAM} ${entry.name}`;
  if (!("commands" in loaded)) return runCommand(path, loaded, line, { cli, options });
  const words = loaded.sharedFlags ? checkedLine(path, loaded, line) : line;
  return runSubcommand(groupCommand(path, loaded, cli, options), words, cli.stdout);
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

function groupCommand(
  path: string,
  group: CommandGroup,
  cli: CliEnvironment,
  options: GlobalOptions,
): ParentCommand {
  return {
    path,
    summary: group.summary,
    branches: group.commands.map(({ load, ...command }) => ({
      ...command,
      enter: async (line) =>
        runCommand(`${path} ${command.name}`, await load(), line, { cli, options }),
    })),
    footer: `Run '${path} COMMAND --help' for examples and all options of a command\n`,
  };
}
