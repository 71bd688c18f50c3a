import { basename } from "node:path";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { refuse } from "../../../../cli/command.ts";
import { fieldOf, textOf } from "../../core/edit.ts";
import type { LocatedMap } from "../../core/located.ts";
import { deployedServices, isDeployedField } from "../../core/selection.ts";
import { withoutResets } from "../../core/merge.ts";
import { normalize } from "../../core/normalize.ts";
import { normalizeProjectName, parseProjectName } from "../../core/project-name.ts";
import { interpolateNode, type Lookup } from "../../core/interpolate.ts";
import { loadProject } from "../../core/project/load-project.ts";
import type { ProjectModel } from "../../core/project/project-service.ts";
import { findingText, ProjectReport, Report } from "../../core/report.ts";
import type { StackFiles } from "./stack-files.ts";
import { withEmptyData } from "./empty-data.ts";
import { envFilesOf, withEnvFiles } from "./env-files.ts";
import { locateProject, type ProjectFlags, type ProjectLocation } from "./locate-project.ts";
import { ProjectLoader } from "./project-loader.ts";
import { printFindings } from "./read-files.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { reservationsOf } from "../../core/project/fixed-addresses.ts";

export type { ProjectFlags };

export class NoProjectError extends ExitError {}

/** A Compose project, translated so that it deploys as the stack `name`. */
export interface Project extends StackFiles {
  readonly name: string;
  readonly model: ProjectModel;
  readonly envFiles: readonly string[];
}

/**
 * Reads a project by Compose's rules. `targets` are the services named on the command line.
 * Prints warnings to stderr and rejects with all errors.
 */
export function readProject(
  cli: CliEnvironment,
  flags: ProjectFlags & { readonly noDeps?: boolean | undefined },
  targets: readonly string[] = [],
): Promise<Project> {
  return readSelection(cli, flags, targets, (document) =>
    deployedServices(document, targets, flags.noDeps === true),
  );
}

/** Services that `select` omits may have missing files and unsupported keys, so never deploy them. */
async function readSelection(
  cli: CliEnvironment,
  flags: ProjectFlags,
  targets: readonly string[],
  select: (document: LocatedMap) => ReadonlySet<string>,
): Promise<Project> {
  const location = await locateProject(cli, flags);
  const { folder } = location;
  const report = new ProjectReport();
  const loader = new ProjectLoader(cli, folder, report);
  const name = await nameOf(flags, location, loader);
  const lookup: Lookup = Object.assign(
    (key: string) => (key === "COMPOSE_PROJECT_NAME" ? name : location.lookup(key)),
    { isIncomplete: location.lookup.isIncomplete },
  );
  const scope = { folder, lookup };
  // As in Compose, an unset variable enables the profile "".
  const profiles =
    flags.profile ?? (lookup("COMPOSE_PROFILES") ?? "").split(",").map((each) => each.trim());
  const loaded = await loader.load(requirePaths(location), scope);
  const { document, disabledServices } = normalize(loaded, { name, profiles, targets });
  const deployed = select(document);
  report.limitTo((path) => isDeployedField(document, deployed, path));
  const merged = await withEnvFiles(cli, document, scope, report);
  const project = loadProject(merged, {
    name,
    disabledServices,
    jobs: loader.jobs.names,
    reservations: reservationsOf(loaded),
    report,
  });
  printFindings(cli, report, (finding) => findingText(loader.jobs.located(finding)));
  const model = await withEmptyData(cli, project.model, deployed, (kind, key) => ({
    folder,
    lookup: loader.lookupOf(kind, key) ?? lookup,
  }));
  const envFiles = envFilesOf(document);
  return { ...project, model, name, merged, envFiles, ...scope, typedValues: report.typedValues };
}

/** Merges a project's files, but neither replaces their variables nor checks the values. */
export async function readUninterpolated(
  cli: CliEnvironment,
  flags: ProjectFlags,
): Promise<LocatedMap> {
  const location = await locateProject(cli, flags);
  const report = new ProjectReport();
  const loader = new ProjectLoader(cli, location.folder, report);
  const loaded = await loader.load(requirePaths(location), { ...location, keepsVariables: true });
  printFindings(cli, report);
  return withoutResets(loaded);
}

/** Returns the project's name. Works with files that are invalid, and without any if it is given. */
export async function readProjectName(cli: CliEnvironment, flags: ProjectFlags): Promise<string> {
  const location = await locateProject(cli, flags);
  return nameOf(flags, location, new ProjectLoader(cli, location.folder, new Report()));
}

/**
 * For commands that deploy nothing from the files. With `-p` and no `-f`, or with a name and no
 * files, reads none. Invalid files must not keep a project from being stopped.
 */
export async function readProjectOrName(
  cli: CliEnvironment,
  flags: ProjectFlags,
  command: string,
  targets: readonly string[],
): Promise<{ readonly stack: string; readonly project?: Project }> {
  const isNamed = flags.projectName !== undefined && !flags.file;
  const silent = { ...cli, stderr: NULL_OUTPUT }; // Reading the project prints the warnings.
  if (isNamed || (await locateProject(silent, flags)).paths.length === 0)
    return { stack: await readProjectName(cli, flags) };
  try {
    const project = await readSelection(cli, flags, targets, () => new Set());
    return { stack: project.name, project };
  } catch (error) {
    if (!(error instanceof ExitError)) throw error;
    const [verb, path] = command === "down" ? ["remove", command] : [command, `compose ${command}`];
    const line = ["skein", path, "-p", await readProjectName(cli, flags), ...targets].join(" ");
    return refuse(`${error.message}\nTo ${verb} the project without its files: ${line}`);
  }
}

function requirePaths({ paths }: ProjectLocation): readonly string[] {
  if (paths.length > 0) return paths;
  throw new NoProjectError(
    "no Compose file found in this directory or its parents: create compose.yaml, or name a file with --file",
  );
}

/** Uses the flag, then COMPOSE_PROJECT_NAME, then the last `name:` in the files, then the directory. */
async function nameOf(
  flags: ProjectFlags,
  location: ProjectLocation,
  loader: ProjectLoader,
): Promise<string> {
  const { folder, lookup } = location;
  const given = flags.projectName ?? lookup("COMPOSE_PROJECT_NAME") ?? "";
  if (given !== "") {
    const parsed = parseProjectName(given);
    return parsed.ok
      ? parsed.value
      : refuse(`invalid project name ${JSON.stringify(given)}: ${parsed.error}`);
  }
  let written = "";
  for (const path of requirePaths(location)) {
    for (const document of await loader.parse(path)) {
      const node = fieldOf(document, "name");
      if (!node) continue;
      // A wrong name would select another project's stack.
      const report = new Report();
      written = textOf(interpolateNode(node, "", { lookup, report, dialect: "project" })) ?? "";
      if (report.errors.length > 0) refuse(report.errors.map(findingText).join("\n"));
    }
  }
  const source = written || basename(folder);
  return (
    normalizeProjectName(source) ||
    refuse(`cannot derive a project name from ${JSON.stringify(source)}: set --project-name`)
  );
}
