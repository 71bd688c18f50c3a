import { entryOf, type CommandGroup } from "../../cli/command.ts";
import { ca } from "./swarm-ca.ts";
import { init } from "./init.ts";
import { joinToken } from "./join-token.ts";
import { join } from "./join.ts";
import { leave } from "./leave.ts";
import { inspect } from "./swarm-inspect.ts";
import { update } from "./swarm-update.ts";
import { unlock, unlockKey } from "./unlock-key.ts";

/** Has all subcommands of `docker swarm`. */
export const swarm: CommandGroup = {
  name: "swarm",
  summary: "Create, join, change, export and restore the swarm",
  commands: [
    ...[init, join, joinToken, leave, inspect, update, ca, unlock, unlockKey].map(entryOf),
    {
      name: "alerts",
      summary: "Have problems posted to a chat, and a dead cluster noticed",
      load: async () => (await import("./alerts.ts")).alerts,
    },
    {
      name: "incidents",
      summary: "Show past outages, their causes and what Skein did",
      load: async () => (await import("../operations/incidents.ts")).incidents,
    },
    {
      name: "connect",
      summary: "Select an existing cluster on this machine",
      load: async () => (await import("../../features/hosts/cli/connect-cluster.ts")).connect,
    },
    {
      name: "export",
      summary: "Write the swarm's state to an encrypted file",
      load: async () => (await import("../operations/backup.ts")).exportState,
    },
    {
      name: "restore",
      summary: "Create a swarm from a backup",
      load: async () => (await import("../operations/restore.ts")).restore,
    },
    {
      name: "recover",
      summary: "Continue without the managers that are lost, if no majority is left",
      load: async () => (await import("./recover.ts")).recover,
    },
    {
      name: "rejoin",
      summary: "Give this node the new address of a manager",
      load: async () => (await import("../operations/restore.ts")).rejoin,
    },
    {
      name: "takeover",
      summary: "Take over a running Docker swarm, host by host",
      load: async () => (await import("../../features/takeover/cli/takeover.ts")).takeover,
    },
    {
      name: "handback",
      summary: "Hand a swarm back to Docker, host by host",
      load: async () => (await import("../../features/takeover/cli/takeover.ts")).handback,
    },
  ],
};
