import { dirname, join, resolve } from "node:path";
import { itemAt } from "../../../base/assert.ts";
import { errnoOf, errorCodeOf } from "../../../base/errors.ts";
import { ownValue } from "../../../base/object/own-value.ts";
import { parseDotEnvAs } from "../../core/dotenv.ts";
import type { Dialect, Lookup } from "../../core/interpolate.ts";
import { loadCompose } from "../../core/load.ts";
import type { Located, LocatedMap } from "../../core/located.ts";
import type { ComposeModel } from "../../core/model.ts";
import { service, type ComposeService } from "../../core/fields/read-service.ts";
import { Report, type TypedValues } from "../../core/report.ts";
import { decodeText, InvalidTextError } from "../../../cli/format/decode-text.ts";
import { ExitError } from "../../../cli/exit.ts";
import { textWithProjectHint } from "./project-hint.ts";
import { readYaml } from "./read-yaml.ts";
import type { CliEnvironment } from "../../../cli/cli-environment.ts";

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
  const { stderr } = cli;
  const sources = await readSources(cli, options.composeFile ?? []);
  const [first] = sources;
  const isPiped = first === undefined || first.name === "stdin";
  const folder = isPiped ? cli.folder : resolve(cli.folder, dirname(first.path));
  const lookup = await readVariables(
    cli,
    "stack",
    (name) => ownValue(cli.env, name),
    folder,
    options.envFile,
  );
  const documents: Located[] = [];
  for (const { name, text } of sources) {
    const read = readYaml(text, name);
    if (!read.ok) throw new ExitError(read.error);
    documents.push(read.value);
  }
  const profiles = [...(options.profile ?? []), ...(lookup("COMPOSE_PROFILES") ?? "").split(",")];
  const { model, merged, typedValues, errors, warnings } = loadCompose(documents, {
    lookup: options.skipInterpolation === true ? undefined : lookup,
    profiles: profiles.filter((profile) => profile !== ""),
  });
  for (const warning of warnings) stderr.write(`${textWithProjectHint(warning)}\n`);
  if (errors.length > 0) throw new ExitError(errors.map(textWithProjectHint).join("\n"));
  return { model, merged, typedValues, folder, lookup, readService: readStackService };
}

export function readStackService(_name: string, node: Located): ComposeService | undefined {
  return service(node, { path: "", report: new Report() });
}

export interface SourceFile {
  /** Name for use in messages. */
  readonly name: string;
  readonly path: string;
  readonly text: string;
}

export async function readSources(
  cli: CliEnvironment,
  paths: readonly string[],
): Promise<readonly SourceFile[]> {
  if (paths.length === 0) return [await readDefault(cli)];
  const sources: SourceFile[] = [];
  for (const path of paths) {
    if (path === "-") {
      sources.push({ name: "stdin", path, text: decodeText(await cli.readInput(), "stdin") });
      continue;
    }
    try {
      sources.push({ name: path, path, text: await cli.readTextFile(path) });
    } catch (cause) {
      if (cause instanceof InvalidTextError) throw cause;
      const message = `cannot read the Compose file ${path}: check that it exists and is readable`;
      throw new ExitError(message, undefined, { cause });
    }
  }
  return sources;
}

async function readDefault(cli: CliEnvironment): Promise<SourceFile> {
  for (const path of DEFAULT_FILES) {
    try {
      return { name: path, path, text: await cli.readTextFile(path) };
    } catch (error) {
      if (errorCodeOf(error) === "cancelled" || error instanceof InvalidTextError) throw error;
    }
  }
  throw new ExitError(
    `no Compose file found: specify one with --compose-file, or create ${itemAt(DEFAULT_FILES, 0)}`,
  );
}

/** `environment` overrides `files`, which defaults to `.env` in `folder`. */
export async function readVariables(
  cli: CliEnvironment,
  dialect: Dialect,
  environment: Lookup,
  folder: string,
  files: readonly string[] | undefined,
): Promise<Lookup> {
  const fromFiles = new Map<string, string>();
  for (const path of files ?? [join(folder, ".env")]) {
    try {
      const text = await cli.readTextFile(path);
      const parsed = parseDotEnvAs(dialect, text, {
        environment,
        earlier: fromFiles,
        warn: (message) => cli.stderr.write(`${path}: ${message}\n`),
      });
      if (!parsed.ok) throw new InvalidTextError("invalidArgument", `${path}: ${parsed.error}`);
      for (const [name, value] of parsed.value) fromFiles.set(name, value);
    } catch (cause) {
      if (cause instanceof InvalidTextError) throw cause;
      if (errnoOf(cause) === "EACCES") {
        throw new ExitError(`cannot read ${path}: check its permissions`, undefined, { cause });
      }
      if (files === undefined) continue; // The default .env is optional.
      throw new ExitError(`cannot read --env-file ${path}: check that it exists`, undefined, {
        cause,
      });
    }
  }
  return (name) => environment(name) ?? fromFiles.get(name);
}
