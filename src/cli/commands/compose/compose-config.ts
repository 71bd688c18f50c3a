import { stringify } from "yaml";
import { defineCommand } from "../../command.ts";
import { plainOf } from "../../compose/located.ts";
import { readProject } from "../../stack/project/read-project.ts";
import { PROJECT_FLAGS } from "./project-flags.ts";

export const config = defineCommand({
  name: "config",
  usage: "[OPTIONS]",
  summary: "Check the project and print it as one file",
  examples: [["skein compose config", "Print the project in this directory"]],
  arity: { least: 0, most: 0 },
  flags: PROJECT_FLAGS,
  run: async (context, flags) => {
    const { name, merged } = await readProject(context, flags);
    context.stdout.write(stringify(Object.assign({}, plainOf(merged), { name })));
  },
});
