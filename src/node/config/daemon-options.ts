import { Command, CommanderError, InvalidArgumentError, Option } from "commander";
import { parseHostPort } from "../../base/notation/host-port.ts";
import { FAST_TIMING } from "../../raft/options.ts";
import type { LogFormat } from "../../system/real/log.ts";
import {
  addBackupOptions,
  backupScheduleOf,
  type BackupSchedule,
} from "../state-backup/schedule-options.ts";
import { addBoardOptions, readBoardOptions, type BoardOptions } from "../board/board-options.ts";
import { checkConfiguration } from "./check-config.ts";
import { DEFAULT_CONFIG, loadConfiguration, type Configuration } from "./configuration.ts";
import type { EngineOption } from "../engine/engine-kind.ts";

/** Settings of one daemon. Cluster-wide settings are in the cluster spec. */
export interface DaemonOptions extends BoardOptions {
  readonly stateDirectory: string;
  /** API listen addresses: `unix:///path` or `tcp://host:port`. */
  readonly hosts: readonly string[];
  /** Names for this machine that clients may use over TCP without TLS, besides the loopback ones. */
  readonly allowedHosts?: readonly string[];
  /** Group that may use the API's Unix socket, by name or number; absent: `docker`, if it exists. */
  readonly socketGroup?: string | undefined;
  /** Files for mutual TLS. If absent, TCP clients are not authenticated. */
  readonly tls?: { readonly ca: string; readonly certificate: string; readonly key: string };
  /** Defaults to the engine that this node used before, or Docker. */
  readonly engine?: EngineOption | undefined;
  readonly dockerSocket: string;
  /**
   * Directory for task secrets and configs. Must be a tmpfs that the engine sees at the same path.
   */
  readonly memoryDirectory: string;
  /** Replaces `memoryDirectory` for new tasks where it is usable. Absent with `--memory-dir`. */
  readonly preferredMemoryDirectory?: string;
  /** Overrides the machine's hostname in the cluster. */
  readonly hostname: string | undefined;
  readonly labels: Readonly<Record<string, string>>;
  readonly logLevel: string;
  readonly logFormat?: LogFormat;
  /** `host:port` for metrics and health checks without authentication. Default: off. */
  readonly metricsAddress?: string | undefined;
  /** The leader demotes managers that are unreachable for this long. Default: never. */
  readonly deadManagerMinutes?: number | undefined;
  /** Allows managers to access task containers on this host. Default: true. */
  readonly remoteContainers?: boolean | undefined;
  readonly backup?: BackupSchedule | undefined;
  readonly raft: {
    readonly tickMs: number;
    readonly heartbeatTicks: number;
    readonly electionTicks: number;
  };
}

/** Not inside /run/skein, which containers mount to reach the API. */
const RUNTIME_DIRECTORY = "/run/skein-tasks";
const SHARED_MEMORY_DIRECTORY = "/dev/shm/skein";

const LOG_LEVEL = new Option("--log-level <level>", "minimum log level")
  .choices(["debug", "info", "warn", "error"])
  .default("info");

const LOG_FORMAT = new Option("--log-format <format>", "format of log lines")
  .choices(["json", "text"])
  .default("json");

type Run = (options: DaemonOptions, config?: Configuration<DaemonOptions>) => Promise<void>;

const HOST_HELP =
  "API listen address; may be repeated. Add ,role=viewer or ,role=deployer,stack=NAME to limit it, and ,auth=token for TLS with tokens";

const ENGINE = new Option(
  "--engine <kind>",
  "run tasks as Docker containers, or as host processes without images or isolation. " +
    "The choice is saved for later starts (default: docker)",
).choices(["auto", "docker", "process"]);

/** Defines the daemon's command line. Calls `run` with the validated options. */
export function daemonCommand(version: string, run: Run): Command {
  const command = new Command("skeind")
    .description(
      "Skein's node daemon. Run one per host. It waits for `skein init` or `skein join`.",
    )
    .version(version)
    .option(
      "--state-dir <path>",
      "directory for this node's certificates, raft log and tasks",
      "/var/lib/skein",
    )
    .option("-H, --host <url>", HOST_HELP, collect, [])
    .addOption(ENGINE)
    .option("--docker-socket <path>", "the Docker Engine's socket", "/var/run/docker.sock")
    .option(
      "--memory-dir <path>",
      "directory for the secrets and configs of running tasks; must be a tmpfs that the Docker Engine sees at the same path " +
        `(default: ${RUNTIME_DIRECTORY} where possible, else ${SHARED_MEMORY_DIRECTORY})`,
    )
    .option(
      "--hostname <name>",
      "this node's name in the cluster (default: the machine's hostname)",
    )
    .option(
      "--label <key=value>",
      "an engine label, for placement constraints; may be repeated",
      collect,
      [],
    )
    .addOption(LOG_LEVEL)
    .addOption(LOG_FORMAT)
    .option(
      "--raft-tick <ms>",
      "length of a raft tick, in milliseconds",
      wholeNumber(5, 10_000),
      FAST_TIMING.tickMs,
    )
    .option(
      "--raft-heartbeat-ticks <n>",
      "ticks between a leader's heartbeats",
      wholeNumber(1, 100),
      FAST_TIMING.heartbeatTicks,
    )
    .option(
      "--raft-election-ticks <n>",
      "ticks without a leader before an election; randomized up to twice this value",
      wholeNumber(2, 1000),
      FAST_TIMING.electionTicks,
    )
    .option(
      "--dead-manager-minutes <n>",
      "while this node leads: demote managers that have been unreachable for this many minutes (default: never)",
      wholeNumber(1, 100_000),
    )
    .addHelpText("after", HELP);
  addConfigOptions(command);
  addBackupOptions(command, wholeNumber(1, 10_000));
  addBoardOptions(command);
  return addAccessOptions(command).action(() => runConfigured(command, run));
}

async function runConfigured(command: Command, run: Run): Promise<void> {
  const config = await loadConfiguration(command, readOptions).catch((error: unknown) => {
    if (error instanceof CommanderError) command.error(error.message);
    throw error;
  });
  if (config.values["check-config"] !== true) return run(config.options, config);
  await checkConfiguration(config);
  const source = config.path ?? `no file at ${DEFAULT_CONFIG}`;
  command.configureOutput().writeOut?.(`configuration OK (${source})\n`);
}

/** Every other flag is also a key of the file. A repeatable flag needs an array as its default. */
function addConfigOptions(command: Command): void {
  command
    .option(
      "--config <file>",
      `YAML file whose keys are these flags; flags override it (default: ${DEFAULT_CONFIG}, if it exists)`,
    )
    .option("--check-config", "check the configuration and exit")
    .addOption(
      new Option(
        "--release-volumes [mode]",
        "before uninstalling: turn the volumes that have a standby into plain ones, and exit",
      )
        .choices(["run", "check"])
        .preset("run"),
    )
    .option("--add-config-hosts", "listen on the file's hosts in addition to those of --host");
}

/** Adds the access control options. The TLS options have the same names as in `dockerd`. */
function addAccessOptions(command: Command): Command {
  return command
    .option(
      "--no-remote-containers",
      "deny access to this host's task containers through managers (exec, logs, cp and similar commands)",
    )
    .option(
      "--group <name>",
      "group that may use the API's Unix socket, which grants root access to this host (default: docker, if it exists)",
    )
    .option(
      "--allow-host <name>",
      "additional name of this host, for TCP without TLS and for the certificate of auth=token; may be repeated",
      collect,
      [],
    )
    .option(
      "--metrics-addr <host:port>",
      "also serve /metrics, /livez and /readyz here, without authentication (default: off)",
      hostAndPort,
    )
    .option("--tlsverify", "require TCP clients to present a certificate signed by --tlscacert")
    .option("--tlscacert <file>", "CA for client certificates, in PEM")
    .option("--tlscert <file>", "the daemon's certificate for clients over TCP, in PEM")
    .option("--tlskey <file>", "the key of --tlscert, in PEM");
}

const HELP = `
Examples:
  skeind                                          a node with the host's Docker Engine
  skeind --engine process                         no containers: tasks are processes of this host
  skeind -H unix:///run/skein/skein.sock -H tcp://127.0.0.1:2375
  skeind -H tcp://0.0.0.0:2376 --tlsverify --tlscacert ca.pem --tlscert cert.pem --tlskey key.pem

Then, in another terminal:
  skein init                                      create a cluster on this node
  skein join --token TOKEN HOST:2377              or join one`;

interface RawOptions {
  readonly stateDir: string;
  readonly host: readonly string[];
  readonly allowHost: readonly string[];
  readonly group?: string;
  readonly tlsverify?: boolean;
  readonly tlscacert?: string;
  readonly tlscert?: string;
  readonly tlskey?: string;
  readonly engine?: DaemonOptions["engine"];
  readonly dockerSocket: string;
  readonly memoryDir?: string;
  readonly hostname?: string;
  readonly label: readonly string[];
  readonly logLevel: string;
  readonly logFormat: LogFormat;
  readonly metricsAddr?: string;
  readonly raftTick: number;
  readonly raftHeartbeatTicks: number;
  readonly raftElectionTicks: number;
  readonly deadManagerMinutes?: number;
  readonly remoteContainers: boolean;
}

function readOptions(command: Command): DaemonOptions {
  const raw = command.opts<RawOptions>();
  if (raw.raftElectionTicks <= raw.raftHeartbeatTicks) {
    command.error(
      `error: --raft-election-ticks ${raw.raftElectionTicks} must be more than ` +
        `--raft-heartbeat-ticks ${raw.raftHeartbeatTicks}: an election must start only after missed heartbeats`,
    );
  }
  const tls = tlsOf(raw, command);
  const backup = backupScheduleOf(command);
  return {
    ...(tls && { tls }),
    ...(backup && { backup }),
    ...readBoardOptions(command, tls !== undefined),
    stateDirectory: raw.stateDir,
    hosts: raw.host.length > 0 ? raw.host : ["unix:///run/skein/skein.sock"],
    allowedHosts: raw.allowHost.map((name) => name.toLowerCase()),
    ...(raw.group !== undefined && { socketGroup: raw.group }),
    engine: raw.engine,
    dockerSocket: raw.dockerSocket,
    memoryDirectory: raw.memoryDir ?? SHARED_MEMORY_DIRECTORY,
    ...(raw.memoryDir === undefined && { preferredMemoryDirectory: RUNTIME_DIRECTORY }),
    hostname: raw.hostname,
    labels: Object.fromEntries(raw.label.map((text) => parseLabel(text, command))),
    logLevel: raw.logLevel,
    logFormat: raw.logFormat,
    metricsAddress: raw.metricsAddr,
    deadManagerMinutes: raw.deadManagerMinutes,
    remoteContainers: raw.remoteContainers,
    raft: {
      tickMs: raw.raftTick,
      heartbeatTicks: raw.raftHeartbeatTicks,
      electionTicks: raw.raftElectionTicks,
    },
  };
}

function tlsOf(raw: RawOptions, command: Command): DaemonOptions["tls"] {
  const { tlsverify = false, tlscacert: ca, tlscert: certificate, tlskey: key } = raw;
  const files = [ca, certificate, key].filter((file) => file !== undefined);
  if (!tlsverify && files.length === 0) return undefined;
  if (tlsverify && ca !== undefined && certificate !== undefined && key !== undefined) {
    return { ca, certificate, key };
  }
  return command.error(
    "error: --tlsverify, --tlscacert, --tlscert and --tlskey must be used together: " +
      "the daemon supports only mutual TLS",
  );
}

function parseLabel(text: string, command: Command): readonly [string, string] {
  const at = text.indexOf("=");
  if (at < 1) command.error(`error: --label "${text}" must have the form key=value`);
  return [text.slice(0, at), text.slice(at + 1)];
}

function hostAndPort(text: string): string {
  const parsed = parseHostPort(text);
  if (parsed?.port && /^(\[[\da-f:.]+\]|[\w.-]*)$/i.test(parsed.writtenHost)) return text;
  throw new InvalidArgumentError("It must have the form host:port, such as 127.0.0.1:9324.");
}

function collect(value: string, previous: readonly string[]): readonly string[] {
  return [...previous, value];
}

function wholeNumber(min: number, max: number): (text: string) => number {
  return (text) => {
    const value = Number(text);
    if (!Number.isInteger(value) || value < min || value > max) {
      throw new InvalidArgumentError(`It must be a whole number from ${min} to ${max}.`);
    }
    return value;
  };
}
