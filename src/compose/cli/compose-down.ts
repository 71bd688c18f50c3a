import { defineCommand, refuse, PLAN_FLAG, type CommandContext } from "../../cli/command.ts";
import { ExitError } from "../../cli/exit.ts";
import { switchFlag } from "../../cli/flags/flag.ts";
import {
  readProject,
  readProjectName,
  type Project,
  type ProjectFlags,
} from "./files/read-project.ts";
import { downProject } from "./up/down-project.ts";
import { PROJECT_FLAGS } from "./project-flags.ts";

export const down = defineCommand({
  name: "down",
  usage: "[OPTIONS]",
  summary: "Remove the Compose project in this directory",
  details:
    "Stops each service before those that it depends on, then removes configs, secrets and " +
    "networks. With -p and without -f, no file is read, and the whole stack is removed. There " +
    "is no confirmation prompt.",
  examples: [
    ["skein compose down", "Remove the project and keep its data"],
    ["skein compose down -v", "Delete its data too"],
    ["skein compose down -p shop", "Remove a project without its files"],
  ],
  seeAlso: ["skein volume ls   list the volumes that remain"],
  arity: { least: 0, most: 0 },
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
    plan: PLAN_FLAG,
  },
  run: async (context, flags) => {
    const { projectName, file, removeOrphans = false, volumes = false, plan = false } = flags;
    const project =
      projectName !== undefined && !file ? undefined : await readOrAdvise(context, flags);
    const stack = project?.name ?? (await readProjectName(context, flags));
    await downProject(context, stack, project, { removeOrphans, volumes, plan });
  },
});

/** Invalid files must not keep a project from being removed. */
async function readOrAdvise(context: CommandContext, flags: ProjectFlags): Promise<Project> {
  try {
    return await readProject(context, flags);
  } catch (error) {
    if (!(error instanceof ExitError)) throw error;
    const name = await readProjectName(context, flags);
    return refuse(
      `${error.message}\nTo remove the project without its files: skein down -p ${name}`,
    );
  }
}
