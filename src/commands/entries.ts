import type { CommandDefinition, CommandGroup } from "../cli/command.ts";
import { parseFlags } from "../cli/flags/parse-flags.ts";

/** A top-level command or command group. */
export interface Entry {
  readonly name: string;
  readonly summary: string;
  readonly heading: string;
  readonly load: () => Promise<CommandDefinition | CommandGroup>;
}

const START = "Set up a swarm:";
const RUN = "Run services:";
const NODES = "Manage nodes:";
const RECOVER = "Back up and recover:";
const OTHER = "About this installation:";

/**
 * Top-level commands in help order, imported on demand. To add a group, add a file in commands/ and
 * an entry here.
 */
export const ENTRIES: readonly Entry[] = [
  {
    name: "init",
    summary: "Start a new swarm with this node as its first manager",
    heading: START,
    load: async () => (await import("./swarm/init.ts")).init,
  },
  {
    name: "join",
    summary: "Join a swarm as a worker or manager",
    heading: START,
    load: async () => (await import("./swarm/join.ts")).join,
  },
  {
    name: "join-token",
    summary: "Print or rotate the join tokens",
    heading: START,
    load: async () => (await import("./swarm/join-token.ts")).joinToken,
  },
  {
    name: "token",
    summary: "Give pipelines and dashboards limited access to the API",
    heading: START,
    load: async () => (await import("./swarm/token.ts")).token,
  },
  {
    name: "leave",
    summary: "Leave the swarm",
    heading: START,
    load: async () => (await import("./swarm/leave.ts")).leave,
  },
  {
    name: "doctor",
    summary: "Check that this host is ready to join a swarm",
    heading: START,
    load: async () => (await import("./operations/doctor.ts")).doctor,
  },
  {
    name: "up",
    summary: "Build and deploy the Compose project in this directory",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/compose-up.ts")).up,
  },
  {
    name: "down",
    summary: "Remove the Compose project in this directory",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/compose-down.ts")).down,
  },
  {
    name: "exec",
    summary: "Run a command in a running task of a service",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/commands/exec.ts")).exec,
  },
  {
    name: "service",
    summary: "Create, change, scale and watch services",
    heading: RUN,
    load: async () => (await import("./service/service.ts")).service,
  },
  {
    name: "job",
    summary: "List and run scheduled jobs, and read their logs",
    heading: RUN,
    load: async () => (await import("./job/job.ts")).job,
  },
  {
    name: "compose",
    summary: "Run a Compose project as it is",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/compose.ts")).compose,
  },
  {
    name: "stack",
    summary: "Deploy services together from Compose files",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/stack.ts")).stack,
  },
  {
    name: "explain",
    summary: "Explain the current state of a service or task",
    heading: RUN,
    load: async () => (await import("./advice/explain.ts")).explain,
  },
  {
    name: "events",
    summary: "Follow changes of tasks, services and nodes",
    heading: RUN,
    load: async () => (await import("./operations/events.ts")).events,
  },
  {
    name: "board",
    summary: "Open a live view of the cluster in the browser",
    heading: RUN,
    load: async () => (await import("./operations/board.ts")).board,
  },
  {
    name: "top",
    summary: "Show the cluster's problems and nodes, live",
    heading: RUN,
    load: async () => (await import("./operations/top.ts")).top,
  },
  {
    name: "secret",
    summary: "Manage passwords and keys for services",
    heading: RUN,
    load: async () => (await import("./objects/secret.ts")).secret,
  },
  {
    name: "config",
    summary: "Manage configuration files for services",
    heading: RUN,
    load: async () => (await import("./objects/config.ts")).config,
  },
  {
    name: "network",
    summary: "Connect services across nodes",
    heading: RUN,
    load: async () => (await import("./objects/network.ts")).network,
  },
  {
    name: "proxy",
    summary: "Serve websites over HTTPS on every node",
    heading: RUN,
    load: async () => (await import("../features/proxy/cli/proxy.ts")).proxy,
  },
  {
    name: "cert",
    summary: "Manage the certificates of the HTTPS proxy",
    heading: RUN,
    load: async () => (await import("../features/proxy/cli/cert.ts")).cert,
  },
  {
    name: "image",
    summary: "Store images in the cluster, without a registry",
    heading: RUN,
    load: async () => (await import("../features/images/cli/image.ts")).image,
  },
  {
    name: "volume",
    summary: "Find, move, back up and remove the services' data",
    heading: RUN,
    load: async () => (await import("./objects/volume.ts")).volume,
  },
  {
    name: "node",
    summary: "Add, list, change, reboot and remove nodes",
    heading: NODES,
    load: async () => (await import("./objects/node.ts")).node,
  },
  {
    name: "entry",
    summary: "List the addresses to which visitors should be sent",
    heading: NODES,
    load: async () => (await import("./operations/entry.ts")).entry,
  },
  {
    name: "rebalance",
    summary: "Move tasks to emptier nodes, after a node has joined or returned",
    heading: NODES,
    load: async () => (await import("./operations/rebalance.ts")).rebalance,
  },
  {
    name: "swarm",
    summary: "Manage the swarm, with the same subcommands as 'docker swarm'",
    heading: START,
    load: async () => (await import("./swarm/swarm.ts")).swarm,
  },
  {
    name: "upgrade",
    summary: "Upgrade Skein on the nodes in turn, over SSH",
    heading: NODES,
    load: async () => (await import("../features/hosts/cli/upgrade.ts")).upgrade,
  },
  {
    name: "takeover",
    summary: "Take over a running Docker swarm, host by host",
    heading: NODES,
    load: async () => (await import("../features/takeover/cli/takeover.ts")).takeover,
  },
  {
    name: "handback",
    summary: "Hand a swarm back to Docker, host by host",
    heading: NODES,
    load: async () => (await import("../features/takeover/cli/takeover.ts")).handback,
  },
  {
    name: "backups",
    summary: "Back up the state, images and volumes on a schedule",
    heading: RECOVER,
    load: async () => (await import("../features/backups/cli/backups.ts")).backups,
  },
  {
    name: "backup",
    summary: "Write or verify an encrypted backup of the swarm",
    heading: RECOVER,
    load: async () => (await import("./operations/backup.ts")).backup,
  },
  {
    name: "restore",
    summary: "Create a swarm from a backup",
    heading: RECOVER,
    load: async () => (await import("./operations/restore.ts")).restore,
  },
  {
    name: "rejoin",
    summary: "Give this node the new address of a manager",
    heading: RECOVER,
    load: async () => (await import("./operations/restore.ts")).rejoin,
  },
  {
    name: "info",
    summary: "Display information about this node and its swarm",
    heading: OTHER,
    load: async () => (await import("./operations/info.ts")).info,
  },
  {
    name: "version",
    summary: "Print the client and daemon versions",
    heading: OTHER,
    load: async () => (await import("./operations/version.ts")).version,
  },
  {
    name: "socket",
    summary: "Serve Skein's API at /var/run/docker.sock, or undo that",
    heading: OTHER,
    load: async () => (await import("./operations/socket.ts")).socket,
  },
  {
    name: "support",
    summary: "Collect diagnostics for a bug report",
    heading: OTHER,
    load: async () => (await import("./operations/support.ts")).support,
  },
  {
    name: "completion",
    summary: "Print a shell completion script",
    heading: OTHER,
    load: async () => (await import("./completion/scripts.ts")).completion,
  },
];

/** Subcommands of `service` that work without that word. Not `rm`: Docker's removes a container. */
export const SERVICE_SHORTCUTS: readonly string[] = ["ps", "logs", "scale"];

export interface FoundCommand {
  /** Such as "service ls". */
  readonly path: string;
  readonly definition: CommandDefinition;
  /** Arguments after the command's name. */
  readonly line: readonly string[];
}

/** Loads the command that `args` begins with. */
export async function findCommand(args: readonly string[]): Promise<FoundCommand | undefined> {
  const [first = ""] = args;
  if (SERVICE_SHORTCUTS.includes(first)) return findCommand(["service", ...args]);
  const loaded = await ENTRIES.find(({ name }) => name === first)?.load();
  if (loaded === undefined) return undefined;
  if (!("commands" in loaded)) return { path: first, definition: loaded, line: args.slice(1) };
  const [second = "", ...line] = withNameFirst(loaded, args.slice(1));
  const entry = loaded.commands.find(({ name, aliases = [] }) =>
    [name, ...aliases].includes(second),
  );
  if (entry === undefined) return undefined;
  return { path: `${first} ${entry.name}`, definition: await entry.load(), line };
}

/** Moves the group's shared flags behind the command's name: `-f a up` becomes `up --file=a`. */
export function withNameFirst(
  { sharedFlags = {} }: CommandGroup,
  line: readonly string[],
): readonly string[] {
  const parsed = parseFlags(sharedFlags, line, { interspersed: false });
  const [name, ...rest] = parsed.ok ? parsed.value.operands : [];
  if (!parsed.ok || name === undefined) return line;
  const moved = Object.entries(sharedFlags).flatMap(([key, flag]) =>
    [parsed.value.flags[key] ?? []]
      .flat()
      .filter((value) => typeof value === "string")
      .map((value) => `--${flag.name}=${value}`),
  );
  return [name, ...moved, ...rest];
}
