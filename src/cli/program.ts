import { safeOutput } from "./format/terminal-text.ts";
import { Option } from "commander";
import { messageOf } from "../base/errors.ts";
import { EngineClient } from "./client/client.ts";
import {
  commandHelp,
  runSubcommand,
  usageHint,
  type ParentCommand,
  type GlobalOptions,
} from "./commands/command-tree.ts";
import { orRefuse, type CommandDefinition, type CommandGroup } from "./command.ts";
import { ENTRIES, type Entry } from "./commands/entries.ts";
import { EXIT, ExitError, exitCodeOf } from "./exit.ts";
import { chooseHost, DEFAULT_HOST, parseHost } from "./client/host.ts";
import { clientTls } from "./client/tls.ts";
import { SKEIN_VERSION } from "../base/version.ts";
import type { CliEnvironment } from "./cli-environment.ts";

const PROGRAM = "skein";

const HOST_HELP =
  "Daemon address: unix:///PATH or tcp://HOST:PORT " +
  `(default: SKEIN_HOST, then DOCKER_HOST, then ${DEFAULT_HOST})`;

const TLS_FOLDER = "(default: in DOCKER_CERT_PATH, then ~/.docker)";

const FOOTER = `Start here:
  skein init                                  on the first machine
  skein join --token TOKEN HOST:PORT          on the others, as printed by init
  skein service create --name web nginx       run something
  skein service ps web                        see where it runs

Run 'skein COMMAND --help' for examples and all options of a command
`;

/** Runs one command line and returns the exit code. */
export async function runSkein(
  args: readonly string[],
  environment: CliEnvironment,
): Promise<number> {
  const { stdout, stderr } = environment;
  const cli = { ...environment, stdout: safeOutput(stdout), stderr: safeOutput(stderr) };
  try {
    await runSubcommand(rootCommand(cli), args, cli.stdout);
    return EXIT.ok;
  } catch (error) {
    const message = messageOf(error);
    if (message !== "") cli.stderr.write(`${message}\n`);
    return exitCodeOf(error);
  }
}

function rootCommand(cli: CliEnvironment): ParentCommand {
  const enter =
    (entry: Entry, more: readonly string[] = []) =>
    async (line: readonly string[], options: GlobalOptions): Promise<void> =>
      runEntry(entry, [...line, ...more], cli, options);
  const help = async (line: readonly string[]): Promise<void> =>
    runSubcommand(rootCommand(cli), [...line, "--help"], cli.stdout);
  return {
    path: PROGRAM,
    summary: "Run services on a swarm of Docker hosts",
    options: [
      new Option("-H, --host <address>", HOST_HELP),
      new Option("--tlsverify", "Use TLS and verify the daemon (DOCKER_TLS_VERIFY)"),
      new Option("--tlscacert <file>", `CA certificate for verifying the daemon ${TLS_FOLDER}`),
      new Option("--tlscert <file>", `Client certificate ${TLS_FOLDER}`),
      new Option("--tlskey <file>", `Client private key ${TLS_FOLDER}`),
      new Option("-v, --version", "Print the version of this program"),
    ],
    branches: [
      ...ENTRIES.map((entry) => ({ ...entry, enter: enter(entry) })),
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
  if ("commands" in loaded)
    await runSubcommand(groupCommand(path, loaded, cli, options), line, cli.stdout);
  else await runCommand(path, loaded, line, { cli, options });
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

async function runCommand(
  path: string,
  definition: CommandDefinition,
  line: readonly string[],
  { cli, options }: { readonly cli: CliEnvironment; readonly options: GlobalOptions },
): Promise<void> {
  const prepared = definition.prepare(line);
  if (!prepared.ok) {
    const { message, exitCode } = prepared.error;
    throw new ExitError(`${message(path)}\n\n${usageHint(path, definition)}`, exitCode);
  }
  if (prepared.value === undefined) {
    cli.stdout.write(commandHelp(path, definition, cli.stdout));
    return;
  }
  const host = typeof options["host"] === "string" ? options["host"] : undefined;
  const tls = orRefuse(await clientTls(options, cli));
  const address = orRefuse(parseHost(chooseHost(host, cli.env), tls !== undefined));
  const client = new EngineClient(address, cli.interrupt, tls);
  try {
    await prepared.value({ ...cli, program: PROGRAM, client });
  } finally {
    client.close();
  }
}
