import { dirname, resolve } from "node:path";
import { itemAt } from "../../../../base/assert.ts";
import { ownValue } from "../../../../base/object/own-value.ts";
import type { Lookup } from "../../core/interpolate.ts";
import { loadCompose } from "../../core/load.ts";
import type { Located, LocatedMap } from "../../core/located.ts";
import type { ComposeModel } from "../../core/model.ts";
import { service, type ComposeService } from "../../core/fields/read-service.ts";
import { Report, type TypedValues } from "../../core/report.ts";
import { textWithProjectHint } from "./project-hint.ts";
import { readYaml } from "./read-yaml.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { orRefuse, refuse } from "../../../../cli/command.ts";
import { printFindings, readComposeFile, readOptional, readVariables } from "./read-files.ts";

/** Tried in order without --compose-file. Source: Compose Specification, Compose file. */
const DEFAULT_FILES = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];

export interface StackFileOptions {
  readonly composeFile?: readonly string[];
  readonly envFile?: readonly string[];
  readonly profile?: readonly string[];
  readonly skipInterpolation?: boolean;
}

/** Loaded and validated Compose files. */
export interface StackFiles {
  readonly model: ComposeModel;
  readonly merged: LocatedMap;
  readonly typedValues?: TypedValues | undefined;
  /** Base directory for relative paths in the files. */
  readonly folder: string;
  /** Looks up a variable in the environment, then in `.env`. */
  readonly lookup: (name: string) => string | undefined;
  /** Reads a variant of one service of `merged`, without reporting errors. */
  readonly readService: (name: string, node: Located) => ComposeService | undefined;
}

/** Reads Compose files. Prints warnings to stderr and rejects with all errors, one per line. */
export async function readStackFiles(
  cli: CliEnvironment,
  options: StackFileOptions,
): Promise<StackFiles> {
  const sources = await readSources(cli, options.composeFile ?? []);
  const folder = resolve(cli.folder, dirname(itemAt(sources, 0).name));
  const environment: Lookup = (name) => ownValue(cli.env, name);
  const lookup = await readVariables(cli, "stack", environment, folder, options.envFile);
  const documents = sources.map(({ name, text }) => orRefuse(readYaml(text, name)));
  const profiles = [...(options.profile ?? []), ...(lookup("COMPOSE_PROFILES") ?? "").split(",")];
  const { model, merged, typedValues, ...findings } = loadCompose(documents, {
    lookup: options.skipInterpolation === true ? undefined : lookup,
    profiles: profiles.filter((profile) => profile !== ""),
  });
  printFindings(cli, findings, textWithProjectHint);
  return { model, merged, typedValues, folder, lookup, readService: readStackService };
}

export function readStackService(_name: string, node: Located): ComposeService | undefined {
  return service(node, { path: "", report: new Report() });
}

interface SourceFile {
  readonly name: string;
  readonly text: string;
}

async function readSources(
  cli: CliEnvironment,
  paths: readonly string[],
): Promise<readonly SourceFile[]> {
  const sources: SourceFile[] = [];
  for (const path of paths) {
    const name = path === "-" ? "stdin" : path;
    sources.push({ name, text: await readComposeFile(cli, path, name) });
  }
  if (sources.length > 0) return sources;
  for (const name of DEFAULT_FILES) {
    const text = await readOptional(cli, name);
    if (text !== undefined) return [{ name, text }];
  }
  return refuse("no Compose file found: specify one with --compose-file, or create compose.yaml");
}
