import type { CommandGroup } from "../../cli/command.ts";

/** Subcommands are loaded on demand to keep startup fast. */
export const service: CommandGroup = {
  name: "service",
  summary: "Create, change, scale and watch services",
  commands: [
    {
      name: "create",
      summary: "Create a new service",
      load: async () => (await import("./service-create.ts")).create,
    },
    {
      name: "ls",
      aliases: ["list"],
      summary: "List services",
      load: async () => (await import("./service-list.ts")).list,
    },
    {
      name: "ps",
      summary: "List the tasks of one or more services",
      load: async () => (await import("./service-list.ts")).ps,
    },
    {
      name: "inspect",
      summary: "Display detailed information on one or more services",
      load: async () => (await import("./service-inspect.ts")).inspect,
    },
    {
      name: "logs",
      summary: "Fetch the logs of a service or task",
      load: async () => (await import("../../cli/logs/service-logs.ts")).logs,
    },
    {
      name: "port-forward",
      summary: "Open a service's TCP port on this machine",
      load: async () => (await import("./port-forward.ts")).portForward,
    },
    {
      name: "scale",
      summary: "Scale one or multiple replicated services",
      load: async () => (await import("./service-change.ts")).scale,
    },
    {
      name: "update",
      summary: "Update a service",
      load: async () => (await import("./service-update.ts")).update,
    },
    {
      name: "rollback",
      summary: "Revert changes to a service's configuration",
      load: async () => (await import("./service-update.ts")).rollback,
    },
    {
      name: "promote",
      summary: "Continue an update that is paused at its canary",
      load: async () => (await import("./service-rollout.ts")).promote,
    },
    {
      name: "history",
      summary: "List the last ten revisions of a service",
      load: async () => (await import("./service-rollout.ts")).history,
    },
    {
      name: "rm",
      aliases: ["remove"],
      summary: "Remove one or more services",
      load: async () => (await import("./service-change.ts")).remove,
    },
  ],
};
