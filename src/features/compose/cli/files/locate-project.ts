import { delimiter, dirname, join, resolve } from "node:path";
import { ownValue } from "../../../../base/object/own-value.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import type { Lookup } from "../../core/interpolate.ts";
import { readVariables } from "./read-files.ts";

/** In the order in which `docker compose` tries them. */
const DEFAULT_FILES = ["compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml"];
const OVERRIDE_FILES = [
  "compose.override.yml",
  "compose.override.yaml",
  "docker-compose.override.yml",
  "docker-compose.override.yaml",
];

export interface ProjectFlags {
  readonly file?: readonly string[];
  readonly projectName?: string;
  readonly projectDirectory?: string;
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
}

export interface ProjectLocation {
  /** Absolute paths, or "-" for stdin. Empty if there is no Compose file. */
  readonly paths: readonly string[];
  /** Base directory for relative paths in the files. */
  readonly folder: string;
  /** Looks up a variable in the environment, then in the `.env` files. */
  readonly lookup: Lookup;
}

/** Finds a project's files and variables as `docker compose` does. */
export async function locateProject(
  cli: CliEnvironment,
  flags: ProjectFlags,
): Promise<ProjectLocation> {
  const environment: Lookup = (name) => ownValue(cli.env, name);
  const absolute = (path: string): string => (path === "-" ? path : resolve(cli.folder, path));
  const folderOf = (paths: readonly string[] = []): string => {
    const first = paths.find((path) => path !== "-") ?? "compose.yaml";
    return absolute(flags.projectDirectory ?? dirname(first));
  };
  const envFiles = (flags.envFile ?? splitList(environment("COMPOSE_ENV_FILES"), ","))?.map(
    absolute,
  );
  const isDotEnvDisabled = /^(?:1|t|true)$/i.test(environment("COMPOSE_DISABLE_ENV_FILE") ?? "");
  // This `.env` can set COMPOSE_FILE, so it is read before the project's directory is known.
  const start = folderOf(flags.file);
  const early = await readVariables(
    cli,
    "project",
    environment,
    start,
    envFiles ?? (isDotEnvDisabled ? [] : undefined),
  );
  const named =
    flags.file ?? splitList(early("COMPOSE_FILE"), early("COMPOSE_PATH_SEPARATOR") ?? delimiter);
  const paths = named?.map(absolute) ?? findDefaultFiles(cli, start);
  const folder = folderOf(paths);
  const isComplete = folder === start || envFiles !== undefined || isDotEnvDisabled;
  return {
    paths,
    folder,
    lookup: isComplete ? early : await readVariables(cli, "project", early, folder, undefined),
  };
}

/** Returns undefined for an unset or empty variable. */
function splitList(text: string | undefined, separator: string): readonly string[] | undefined {
  const items = (text ?? "").split(separator || delimiter).map((item) => item.trim());
  return items.some((item) => item !== "") ? items.filter((item) => item !== "") : undefined;
}

/** Searches `folder`, then its parents. */
function findDefaultFiles(cli: CliEnvironment, folder: string): readonly string[] {
  const firstOf = (names: readonly string[]): readonly string[] => {
    const [first, ...others] = names.filter((name) => cli.exists(join(folder, name)));
    if (first === undefined) return [];
    if (others.length > 0) cli.stderr.write(`Using ${first}, and not ${others.join(" or ")}\n`);
    return [join(folder, first)];
  };
  const main = firstOf(DEFAULT_FILES);
  if (main.length > 0) return [...main, ...firstOf(OVERRIDE_FILES)];
  return dirname(folder) === folder ? [] : findDefaultFiles(cli, dirname(folder));
}
