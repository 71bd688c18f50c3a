import { resolve } from "node:path";
import { ok } from "../../../../base/result.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { entriesOf, fieldOf, itemsOf, mapAt, nodeAt, textOf, withFields } from "../../core/edit.ts";
import { parseDotEnvAs } from "../../core/dotenv.ts";
import { SERVICE_FIELDS } from "../../core/fields/read-service.ts";
import type { FieldContext } from "../../core/fields/read.ts";
import type { Located, LocatedEntry, LocatedMap } from "../../core/located.ts";
import type { Report } from "../../core/report.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { parseEnvironmentFile } from "../../../../cli/spec/environment.ts";
import { expandHome, reportMissing } from "./stack-data.ts";
import type { Scope } from "./project-loader.ts";
import { readOptional } from "./read-files.ts";

/** The key that names files, and the key that receives their contents. */
const FILE_KEYS = [
  ["env_file", "environment"],
  ["label_file", "labels"],
] as const;

/** Replaces `env_file` and `label_file` with their contents. A service's own values win. */
export async function withEnvFiles(
  cli: CliEnvironment,
  document: LocatedMap,
  { folder, lookup }: Scope,
  report: Report,
): Promise<LocatedMap> {
  const services = fieldOf(document, "services");
  if (services?.kind !== "map") return document;
  const completed = new Map<string, Located>();
  for (const [name, { value }] of services.entries) {
    if (value.kind !== "map") continue;
    let service = value;
    for (const [fileKey, key] of FILE_KEYS) {
      const files = fieldOf(service, fileKey);
      const own = fieldOf(service, key) ?? mapAt(service.at, {});
      if (!files || own.kind !== "map") continue;
      const scope = {
        folder,
        lookup: (each: string) => lookup(each) ?? textOf(fieldOf(own, each)),
      };
      const read = await readFiles(cli, files, scope, {
        path: `services.${name}.${fileKey}`,
        report,
      });
      const entries = new Map([...read, ...own.entries]);
      service = withFields(service, { [fileKey]: undefined, [key]: { ...own, entries } });
    }
    completed.set(name, service);
  }
  return withFields(document, { services: withFields(services, Object.fromEntries(completed)) });
}

/** Returns the paths that `withEnvFiles` reads. */
export function envFilesOf(document: LocatedMap): readonly string[] {
  return [...entriesOf(fieldOf(document, "services")).values()]
    .flatMap(({ value }) => FILE_KEYS.flatMap(([key]) => fieldOf(value, key) ?? []))
    .flatMap((files) => [files, ...itemsOf(files)])
    .flatMap((file) => textOf(fieldOf(file, "path") ?? file) ?? []);
}

async function readFiles(
  cli: CliEnvironment,
  files: Located,
  { folder, lookup }: Scope,
  context: FieldContext,
): Promise<ReadonlyMap<string, LocatedEntry>> {
  const { report } = context;
  const variables = new Map<string, string>();
  const entries = new Map<string, LocatedEntry>();
  for (const { at, path = "", required = true, format } of SERVICE_FIELDS.env_file(
    files,
    context,
  ) ?? []) {
    const text = await readOptional(cli, resolve(folder, expandHome(path, cli)));
    if (text === undefined) {
      if (required) reportMissing(report, at, context.path, path);
      continue;
    }
    const warn = (message: string): void => report.warn(at, context.path, `${path}: ${message}`);
    const incomplete = new Set<string>();
    const onUnset = (name: string): void => void incomplete.add(name);
    const parsed =
      format === "raw"
        ? ok(parseEnvironmentFile(text, cli.env, path).map((line) => cut(line, "=")))
        : parseDotEnvAs("project", text, {
            environment: lookup,
            earlier: variables,
            warn,
            onUnset,
          });
    if (!parsed.ok) report.undeployable(at, context.path, `${path}: ${parsed.error}`);
    for (const [name, value = ""] of parsed.ok ? parsed.value : []) {
      variables.set(name, value);
      entries.set(name, {
        keyAt: at,
        value: nodeAt({ ...at, hasUnset: incomplete.has(name) }, value),
      });
    }
  }
  return entries;
}
