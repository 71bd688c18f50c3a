import type { CommandEntry } from "../cli/command.ts";

/** A top-level command or command group. */
export interface Entry extends CommandEntry {
  readonly heading: string;
}

const DAILY = "Every day:";
const RUN = "Services and their data:";
const CLUSTER = "The cluster:";
const OTHER = "About this installation:";

/**
 * Top-level commands in help order, imported on demand. The help should fit one screen, so a rare
 * command belongs in a group.
 */
export const ENTRIES: readonly Entry[] = [
  {
    name: "up",
    summary: "Build and deploy the Compose project in this directory",
    heading: DAILY,
    load: async () => (await import("../features/compose/cli/compose-up.ts")).up,
  },
  {
    name: "down",
    summary: "Remove the Compose project in this directory",
    heading: DAILY,
    load: async () => (await import("../features/compose/cli/compose-down.ts")).down,
  },
  {
    name: "ps",
    summary: "List the tasks of the project, or of services",
    heading: DAILY,
    load: async () => (await import("./project-or-service.ts")).ps,
  },
  {
    name: "logs",
    summary: "Fetch the logs of the project, a service or a task",
    heading: DAILY,
    load: async () => (await import("./project-or-service.ts")).logs,
  },
  {
    name: "exec",
    summary: "Run a command in a running task of a service",
    heading: DAILY,
    load: async () => (await import("../features/compose/cli/commands/exec.ts")).exec,
  },
  {
    name: "status",
    summary: "Show whether the sites work, and what Skein is doing",
    heading: DAILY,
    load: async () => (await import("./operations/status.ts")).status,
  },
  {
    name: "explain",
    summary: "Explain a service, task, node, volume, project or site",
    heading: DAILY,
    load: async () => (await import("./advice/explain.ts")).explain,
  },
  {
    name: "board",
    summary: "Open a live view of the cluster in the browser",
    heading: DAILY,
    load: async () => (await import("./operations/board.ts")).board,
  },
  {
    name: "rollback",
    summary: "Return the project or a service to an earlier version",
    heading: DAILY,
    load: async () => (await import("./project-or-service.ts")).rollback,
  },
  {
    name: "compose",
    summary: "Run a Compose project as it is",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/compose.ts")).compose,
  },
  {
    name: "service",
    summary: "Create, change, scale and watch services",
    heading: RUN,
    load: async () => (await import("./service/service.ts")).service,
  },
  {
    name: "stack",
    summary: "Deploy services together from Compose files",
    heading: RUN,
    load: async () => (await import("../features/compose/cli/stack.ts")).stack,
  },
  {
    name: "job",
    summary: "List and run scheduled jobs, and read their logs",
    heading: RUN,
    load: async () => (await import("./job/job.ts")).job,
  },
  {
    name: "volume",
    summary: "Find, move, back up and remove the services' data",
    heading: RUN,
    load: async () => (await import("./objects/volume.ts")).volume,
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
    name: "image",
    summary: "Store images in the cluster, without a registry",
    heading: RUN,
    load: async () => (await import("../features/images/cli/image.ts")).image,
  },
  {
    name: "proxy",
    summary: "Serve websites over HTTPS on every node",
    heading: RUN,
    load: async () => (await import("../features/proxy/cli/proxy.ts")).proxy,
  },
  {
    name: "node",
    summary: "Add, list, change, upgrade, reboot and remove nodes",
    heading: CLUSTER,
    load: async () => (await import("./objects/node.ts")).node,
  },
  {
    name: "swarm",
    summary: "Create, join, change, export and restore the swarm",
    heading: CLUSTER,
    load: async () => (await import("./swarm/swarm.ts")).swarm,
  },
  {
    name: "backup",
    summary: "Back up the state, images and volumes on a schedule",
    heading: CLUSTER,
    load: async () => (await import("./operations/backups.ts")).backups,
  },
  {
    name: "entry",
    summary: "Send visitors to the hosts that work",
    heading: CLUSTER,
    load: async () => (await import("./entry/entry.ts")).entry,
  },
  {
    name: "token",
    summary: "Give pipelines and dashboards limited access to the API",
    heading: CLUSTER,
    load: async () => (await import("./swarm/token.ts")).token,
  },
  {
    name: "risks",
    summary: "Show what would happen if a node failed, and what to change",
    heading: CLUSTER,
    load: async () => (await import("./operations/risks.ts")).risks,
  },
  {
    name: "events",
    summary: "Follow changes of tasks, services and nodes",
    heading: CLUSTER,
    load: async () => (await import("./operations/events.ts")).events,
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
    name: "doctor",
    summary: "Check that this host is ready to join a swarm",
    heading: OTHER,
    load: async () => (await import("./operations/doctor.ts")).doctor,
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

/** Like `ALIASES`, but each chooses between two commands. */
export const UNLISTED: readonly CommandEntry[] = [
  {
    name: "history",
    summary: "List the earlier versions of the project or a service",
    load: async () => (await import("./project-or-service.ts")).history,
  },
];

/** Top-level names that the help only mentions, with the command that each stands for. */
export const ALIASES: ReadonlyMap<string, string> = new Map([
  ["alerts", "swarm alerts"],
  ["backups", "backup"],
  ["build", "compose build"],
  ["cert", "proxy cert"],
  ["connect", "swarm connect"],
  ["drain", "node drain"],
  ["handback", "swarm handback"],
  ["incidents", "swarm incidents"],
  ["init", "swarm init"],
  ["inspect", "service inspect"],
  ["join", "swarm join"],
  ["join-token", "swarm join-token"],
  ["leave", "swarm leave"],
  ["port-forward", "service port-forward"],
  ["pull", "compose pull"],
  ["rebalance", "node rebalance"],
  ["rejoin", "swarm rejoin"],
  ["restart", "compose restart"],
  ["restore", "swarm restore"],
  ["scale", "service scale"],
  ["start", "compose start"],
  ["stop", "compose stop"],
  ["takeover", "swarm takeover"],
  ["top", "node top"],
  ["upgrade", "node upgrade"],
]);
