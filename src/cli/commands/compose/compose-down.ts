import { defineCommand } from "../../command.ts";
import { switchFlag } from "../../flags/flag.ts";
import { readProject, readProjectName } from "../../stack/project/read-project.ts";
import { downProject } from "../../stack/up/down-project.ts";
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
    ["skein compose down -p shop", "Remove a project without its files"],
  ],
  seeAlso: ["skein volume ls   list the volumes that remain"],
  arity: { least: 0, most: 0 },
  flags: {
    ...PROJECT_FLAGS,
    removeOrphans: switchFlag("remove-orphans", "Also remove services that are not in the files"),
  },
  run: async (context, flags) => {
    const { projectName, file, removeOrphans = false } = flags;
    const project =
      projectName !== undefined && !file ? undefined : await readProject(context, flags);
    const stack = project?.name ?? (await readProjectName(context, flags));
    await downProject(context, stack, project, { removeOrphans });
  },
});
