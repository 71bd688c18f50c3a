import { basename, dirname, resolve } from "node:path";
import type { CliEnvironment } from "../../cli-environment.ts";
import { loadCompose } from "../../compose/load.ts";
import { loadProject } from "../../compose/project/load-project.ts";
import type { ProjectModel } from "../../compose/project/project-service.ts";
import { findingText, Report } from "../../compose/report.ts";
import { ExitError } from "../../exit.ts";
import { readYaml } from "../files/read-yaml.ts";
import { readSources, variables, type StackFiles } from "../files/stack-files.ts";

export interface ProjectFlags {
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
}

/** A Compose project, translated so that it deploys as the stack `name`. */
export interface Project extends StackFiles {
  readonly name: string;
  readonly model: ProjectModel;
}

/** Reads a project by Compose's rules. Prints warnings to stderr and rejects with all errors. */
export async function readProject(cli: CliEnvironment, flags: ProjectFlags): Promise<Project> {
  const sources = await readSources(cli, flags.file ?? []);
  const folder = resolve(cli.folder, dirname(sources[0]?.path ?? "."));
  const lookup = await variables(cli, folder, flags.envFile);
  const documents = sources.map(({ name, text }) => {
    const read = readYaml(text, name);
    if (!read.ok) throw new ExitError(read.error);
    return read.value;
  });
  const { merged } = loadCompose(documents, { lookup, profiles: [] });
  const name = flags.projectName ?? basename(folder);
  const report = new Report();
  const loaded = loadProject(merged, { name, profiles: flags.profile ?? [], report });
  for (const warning of report.warnings) cli.stderr.write(`${findingText(warning)}\n`);
  if (report.errors.length > 0) throw new ExitError(report.errors.map(findingText).join("\n"));
  return { ...loaded, name, merged, folder, lookup, typedValues: report.typedValues };
}

/** Returns the project's name, for commands that need nothing else from its files. */
export async function readProjectName(cli: CliEnvironment, flags: ProjectFlags): Promise<string> {
  return flags.projectName ?? (await readProject(cli, flags)).name;
}
