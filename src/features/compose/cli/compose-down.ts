import { defineCommand, PLAN_FLAG, refuse } from "../../../cli/command.ts";
import { choiceFlag, switchFlag, textFlag } from "../../../cli/flags/flag.ts";
import { readProjectOrName } from "./files/read-project.ts";
import { downProject } from "./down/down-project.ts";
import { withProgress } from "./commands/output.ts";
import { PROJECT_FLAGS, STOP_TIMEOUT_FLAG, TAKE_LOCK_FLAG } from "./project/project-flags.ts";

export const down = defineCommand({
  name: "down",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Remove the Compose project in this directory",
  details:
    "Stops each service before those that it depends on, then removes configs, secrets and " +
    "networks. With -p and without -f, no file is read, and the whole stack is removed. From " +
    "another machine, a terminal asks before --volumes deletes data.",
  examples: [
    ["skein compose down", "Remove the project and keep its data"],
    ["skein compose down -v", "Delete its data too"],
    ["skein compose down --to-compose host1", "Hand it back to docker compose on host1"],
    ["skein compose down web", "Remove one service"],
    ["skein compose down -p shop", "Remove a project without its files"],
  ],
  seeAlso: ["skein volume ls   list the volumes that remain"],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    removeOrphans: switchFlag("remove-orphans", "Also remove services that are not in the files"),
    volumes: switchFlag(
      "volumes",
      "Also delete the volumes of the enabled services, on all nodes",
      {
        short: "v",
      },
    ),
    rmi: choiceFlag(
      "rmi",
      "Also delete the stored images built for services without image:, or for all",
      ["local", "all"],
    ),
    toCompose: textFlag(
      "to-compose",
      "Leave the current data and images on this host, where docker compose expects them",
      { takes: "host" },
    ),
    timeout: STOP_TIMEOUT_FLAG,
    plan: PLAN_FLAG,
    takeLock: TAKE_LOCK_FLAG,
    yes: switchFlag("yes", "Do not ask", { short: "y" }),
  },
  run: async (context, flags, services) => {
    const {
      removeOrphans = false,
      volumes = false,
      plan = false,
      yes = false,
      takeLock = false,
    } = flags;
    const { stack, project } = await readProjectOrName(context, flags, "down", services);
    if (flags.toCompose !== undefined) {
      if (services.length > 0 || volumes || (flags.rmi ?? flags.timeout) !== undefined)
        refuse(
          "--to-compose hands back the whole project: omit services, --volumes, --rmi and --timeout",
        );
      const { downToCompose } = await import("./adoption/down-to-compose.ts");
      return downToCompose(withProgress(context, flags), { stack, project }, flags.toCompose, {
        plan,
        yes,
        takeLock,
        files: flags,
      });
    }
    await downProject(withProgress(context, flags), stack, project, {
      services,
      rmi: flags.rmi,
      timeout: flags.timeout,
      removeOrphans,
      volumes,
      plan,
      yes,
      takeLock,
    });
  },
});
