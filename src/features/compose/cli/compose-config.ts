import { resolve } from "node:path";
import { stringify } from "yaml";
import { defineCommand } from "../../../cli/command.ts";
import { isRelativePath, mapPaths } from "../core/paths.ts";
import { printedProject } from "../core/printed-project.ts";
import { choiceFlag, switchFlag } from "../../../cli/flags/flag.ts";
import { expandHome } from "./files/stack-data.ts";
import { entriesOf, fieldOf } from "../core/edit.ts";
import { plainOf } from "../core/located.ts";
import { readProject, readUninterpolated } from "./files/read-project.ts";
import { PROJECT_FLAGS } from "./project/project-flags.ts";
import { checkProject } from "./project/check-project.ts";

export const config = defineCommand({
  name: "config",
  usage: "[OPTIONS]",
  summary: "Check the project and print it as one file",
  details:
    "Reads the project as docker compose does, and prints it in the long syntax, with variables, " +
    "env_file, include and extends resolved. Exits with 1 if the files are invalid, or if up " +
    "would refuse them on any cluster. Needs no daemon.",
  examples: [
    ["skein compose config", "Print the project in this directory"],
    ["skein compose config -q", "Only check the files"],
    ["skein compose config -f compose.yaml -f production.yaml --format json", "Merge two files"],
  ],
  arity: { least: 0, most: 0 },
  flags: {
    ...PROJECT_FLAGS,
    format: choiceFlag("format", "Output format, default yaml", ["yaml", "json"]),
    quiet: switchFlag("quiet", "Only check the files", { short: "q" }),
    services: switchFlag("services", "Print only the names of the services"),
    images: switchFlag("images", "Print only the names of the images"),
    networks: switchFlag("networks", "Print only the names of the networks"),
    volumes: switchFlag("volumes", "Print only the names of the volumes"),
    noInterpolate: switchFlag(
      "no-interpolate",
      "Only merge the files, with all profiles, and leave their variables in place",
    ),
  },
  run: async (context, flags) => {
    // Quote `yes` and `22:22`, which YAML 1.1 parsers do not read as strings.
    const print = (plain: unknown): void =>
      context.stdout.write(
        flags.format === "json"
          ? `${JSON.stringify(plain, null, 2)}\n`
          : stringify(plain, { compat: "yaml-1.1", sortMapEntries: true }),
      );
    const section = (["volumes", "networks"] as const).find((each) => flags[each]);
    const printsNames = flags.services === true || flags.images === true || section !== undefined;
    if (flags.noInterpolate === true && !printsNames) {
      const written = plainOf(await readUninterpolated(context, flags));
      if (flags.quiet !== true) print(written);
      return;
    }
    const project = await readProject(context, flags);
    const { model, merged, folder, typedValues = new Map() } = project;
    await checkProject(context, project);
    if (flags.quiet === true) return;
    if (flags.services === true || flags.images === true) {
      for (const [key, { image = "" }] of model.services) {
        context.stdout.write(`${flags.services === true ? key : image}\n`);
      }
      return;
    }
    if (section) {
      for (const key of entriesOf(fieldOf(merged, section)).keys())
        context.stdout.write(`${key}\n`);
      return;
    }
    const document = mapPaths(merged, (path) =>
      isRelativePath(path) ? resolve(folder, path) : expandHome(path, context),
    );
    print(printedProject(document, typedValues, model.jobs));
  },
});
