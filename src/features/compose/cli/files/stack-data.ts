import { resolve } from "node:path";
import type { Position } from "../../core/located.ts";
import { keyAt } from "../../core/fields/read.ts";
import { isExternal, type ComposeSecretOrConfig } from "../../core/fields/read-resources.ts";
import type { ComposeService } from "../../core/fields/read-service.ts";
import { Report } from "../../core/report.ts";
import { scopedName } from "../../core/model.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { parseEnvironmentFile } from "../../../../cli/spec/environment.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { printFindings, readOptional } from "./read-files.ts";
import type { StackFiles } from "./stack-files.ts";

/** Desired state of a stack's secret or config. */
export interface DataSpec {
  /** The name in the Compose files. */
  readonly key: string;
  /** The name in the swarm, without a version suffix. */
  readonly base: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Undefined if a driver provides the data. */
  readonly data: Uint8Array | undefined;
  readonly driver?: { readonly Name: string; readonly Options?: Readonly<Record<string, string>> };
  readonly templateDriver?: string;
}

/** Contents of the files that the Compose files refer to. */
export interface StackData {
  readonly secrets: readonly DataSpec[];
  readonly configs: readonly DataSpec[];
  /** Sorted environment variables, keyed by service name. */
  readonly environments: ReadonlyMap<string, readonly string[]>;
}

/** Reads all referenced files. Rejects with a list of the unreadable ones. */
export async function readStackData(
  cli: CliEnvironment,
  stack: string,
  files: StackFiles,
): Promise<StackData> {
  const report = new Report();
  const { model } = files;
  const environments = new Map<string, readonly string[]>();
  for (const [name, service] of model.services) {
    environments.set(name, await environmentOf(cli, name, service, { files, report }));
  }
  const readSpecs = async (kind: "secrets" | "configs"): Promise<readonly DataSpec[]> => {
    const specs: DataSpec[] = [];
    for (const [key, stored] of model[kind]) {
      if (isExternal(stored)) continue;
      const data = await dataOf(cli, `${kind}.${key}`, stored, { files, report });
      specs.push(dataSpecOf(stack, key, stored, data));
    }
    return specs;
  };
  const data = {
    secrets: await readSpecs("secrets"),
    configs: await readSpecs("configs"),
    environments,
  };
  printFindings(cli, report);
  return data;
}

interface ReadContext {
  readonly files: StackFiles;
  readonly report: Report;
}

function dataSpecOf(
  stack: string,
  key: string,
  stored: ComposeSecretOrConfig,
  data: Uint8Array | undefined,
): DataSpec {
  const { driver, driver_opts: options, template_driver: templateDriver } = stored;
  return {
    key,
    base: scopedName(stack, key, stored),
    labels: Object.fromEntries(stored.labels ?? []),
    data,
    ...(driver !== undefined && {
      driver: { Name: driver, ...(options && { Options: Object.fromEntries(options) }) },
    }),
    ...(templateDriver !== undefined && { templateDriver }),
  };
}

async function dataOf(
  cli: CliEnvironment,
  path: string,
  stored: ComposeSecretOrConfig,
  { files: { folder, lookup }, report }: ReadContext,
): Promise<Uint8Array | undefined> {
  const { file, environment, content, data } = stored;
  if (data !== undefined) return data;
  if (content !== undefined) return new TextEncoder().encode(content);
  if (environment !== undefined) {
    const value = lookup(environment);
    if (value !== undefined) return new TextEncoder().encode(value);
    const message = `variable ${environment} is not set: set it in the environment or in .env`;
    report.error(keyAt(stored, "environment"), `${path}.environment`, message);
  }
  if (file === undefined) return undefined;
  try {
    return await cli.readFile(resolve(folder, expandHome(file, cli)));
  } catch {
    const message = `cannot read ${file}: check that it exists and is readable`;
    report.error(keyAt(stored, "file"), `${path}.file`, message);
    return undefined;
  }
}

/** Expands a leading `~` to the home directory on the client, not on the nodes. */
export function expandHome(path: string, { env }: Pick<CliEnvironment, "env">): string {
  return path.replace(/^~(?=\/|$)/, env["HOME"] ?? "~");
}

/**
 * Merges `env_file`, then `environment`. A bare name inherits its value from the CLI's environment.
 * Source: docker, cli/compose/loader resolveEnvironment.
 */
async function environmentOf(
  cli: CliEnvironment,
  name: string,
  service: ComposeService,
  { files: { folder, lookup }, report }: ReadContext,
): Promise<readonly string[]> {
  const byName = new Map<string, string | null>();
  for (const { path = "", required = true, format, at } of service.env_file ?? []) {
    const text = await readOptional(cli, resolve(folder, path));
    if (text === undefined) {
      if (required) reportMissing(report, at, `services.${name}.env_file`, path);
      continue;
    }
    for (const variable of parseEnvironmentFile(text, cli.env, path)) {
      const [key, value = ""] = cut(variable, "=");
      byName.set(key, value);
      if (format !== "raw" && /^["']/.test(value)) {
        const message = `quotes in ${path} become part of the values: remove them, or set format: raw to keep them`;
        report.warn(at, `services.${name}.env_file`, message);
      }
    }
  }
  for (const [key, value] of service.environment ?? [])
    byName.set(key, value ?? lookup(key) ?? null);
  return [...byName].map(([key, value]) => (value === null ? key : `${key}=${value}`)).sort();
}

export function reportMissing(report: Report, at: Position, field: string, path: string): void {
  report.undeployable(
    at,
    field,
    `cannot read ${path}: check that it exists, or set required: false`,
  );
}
