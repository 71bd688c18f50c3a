import { PLAN_FLAG, type CommandGroup } from "../../../cli/command.ts";
import { PROJECT_FLAGS } from "./project/project-flags.ts";

/** Commands on Compose projects. They follow `docker compose`. */
export const compose: CommandGroup = {
  name: "compose",
  summary: "Run a Compose project as it is",
  sharedFlags: { ...PROJECT_FLAGS, plan: PLAN_FLAG },
  commands: [
    {
      name: "up",
      summary: "Build and deploy the Compose project in this directory",
      load: async () => (await import("./compose-up.ts")).up,
    },
    {
      name: "down",
      summary: "Remove the Compose project in this directory",
      load: async () => (await import("./compose-down.ts")).down,
    },
    {
      name: "ps",
      summary: "List the tasks of the project",
      load: async () => (await import("./compose-inspect.ts")).ps,
    },
    {
      name: "logs",
      summary: "Fetch the logs of the project's services",
      load: async () => (await import("./compose-inspect.ts")).logs,
    },
    {
      name: "exec",
      summary: "Run a command in a running task of a service",
      load: async () => (await import("./commands/exec.ts")).composeExec,
    },
    {
      name: "run",
      summary: "Run a command in a new container of a service",
      load: async () => (await import("./commands/run.ts")).run,
    },
    {
      name: "stop",
      summary: "Stop services until the next start or up",
      load: async () => (await import("./commands/lifecycle.ts")).stop,
    },
    {
      name: "start",
      summary: "Start stopped services and their dependencies",
      load: async () => (await import("./commands/lifecycle.ts")).start,
    },
    {
      name: "restart",
      summary: "Replace the tasks of services",
      load: async () => (await import("./commands/lifecycle.ts")).restart,
    },
    {
      name: "kill",
      summary: "Stop services without a grace period",
      load: async () => (await import("./commands/lifecycle.ts")).kill,
    },
    {
      name: "rm",
      summary: "Remove stopped and finished services",
      load: async () => (await import("./commands/rm.ts")).rm,
    },
    {
      name: "scale",
      summary: "Set the replica counts of services until the next up",
      load: async () => (await import("./commands/scale.ts")).scale,
    },
    {
      name: "wait",
      summary: "Wait until the containers of services have exited",
      load: async () => (await import("./commands/wait.ts")).wait,
    },
    {
      name: "port",
      summary: "Print the address at which a service's port is published",
      load: async () => (await import("./commands/lookups.ts")).port,
    },
    {
      name: "images",
      summary: "List the image of each replica",
      load: async () => (await import("./commands/lookups.ts")).images,
    },
    {
      name: "pull",
      summary: "Fetch the latest images for the next up",
      load: async () => (await import("./commands/images.ts")).pull,
    },
    {
      name: "build",
      summary: "Build the project's images into the cluster's store",
      load: async () => (await import("./commands/images.ts")).build,
    },
    {
      name: "cp",
      summary: "Copy files between a service and this machine",
      load: async () => (await import("./commands/cp.ts")).cp,
    },
    {
      name: "ls",
      aliases: ["list"],
      summary: "List the projects of the cluster",
      load: async () => (await import("./releases/project-commands.ts")).list,
    },
    {
      name: "history",
      summary: "List the last ten releases of the project",
      load: async () => (await import("./releases/project-commands.ts")).history,
    },
    {
      name: "rollback",
      summary: "Return the project to an earlier release",
      load: async () => (await import("./releases/project-commands.ts")).rollback,
    },
    {
      name: "config",
      summary: "Check the project and print it as one file",
      load: async () => (await import("./compose-config.ts")).config,
    },
  ],
};
