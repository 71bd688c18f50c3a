import { mapValues } from "./edit.ts";
import { interpolateAll, type Lookup } from "./interpolate.ts";
import { valueOf, type Located, type LocatedMap } from "./located.ts";
import { mergeFiles, withoutResets } from "./merge.ts";
import { MISPLACED_SETTINGS, mapOf, record, text, type ReadResult } from "./fields/read.ts";
import type { ComposeModel } from "./model.ts";
import { configs, networks, secrets, volumes } from "./fields/read-resources.ts";
import { readService, type ComposeService } from "./fields/read-service.ts";
import { checkReferences } from "./references.ts";
import { Report, type Finding, type TypedValues } from "./report.ts";

export interface LoadOptions {
  /** Variables for interpolation. Undefined disables interpolation. */
  readonly lookup: Lookup | undefined;
  /** Active profiles. Services that have only other profiles are excluded. */
  readonly profiles: readonly string[];
}

export interface LoadResult {
  /** Valid only if `errors` is empty. */
  readonly model: ComposeModel;
  /** The merged and interpolated document. */
  readonly merged: LocatedMap;
  readonly typedValues?: TypedValues;
  readonly errors: readonly Finding[];
  readonly warnings: readonly Finding[];
}

/** Top-level keys whose values are interpolated. */
export const SECTIONS = new Set(["services", "networks", "volumes", "secrets", "configs", "name"]);

/** Service names become part of hostnames. */
export function serviceNameProblem(name: string): string | undefined {
  if (/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(name)) return undefined;
  return "is not a valid service name: use letters, digits, dots, dashes and underscores, and begin with a letter or digit";
}

export const NOT_COMPOSE = 'is not a Compose file: it must be a map with the key "services"';

/** Top-level keys that stacks and projects read alike. */
export const COMMON_KEYS = { networks, volumes, secrets, configs };

const file = record(
  { version: text, name: text, services: mapOf(readService, serviceNameProblem), ...COMMON_KEYS },
  {
    refused: {
      include: "pass each file with -c",
      models: "run the model as a separate service",
    },
  },
);

/** Loads Compose files. Later files override earlier ones. Source: Compose Specification. */
export function loadCompose(files: readonly Located[], options: LoadOptions): LoadResult {
  const report = new Report();
  let merged: LocatedMap | undefined;
  for (const each of files) {
    if (each.kind !== "map") {
      report.error(each.at, "", NOT_COMPOSE);
      continue;
    }
    const replaced = options.lookup ? interpolateSections(each, options.lookup, report) : each;
    merged = merged ? mergeFiles(merged, replaced) : replaced;
  }
  const at = files[0]?.at ?? { file: "", line: 1, column: 1 };
  merged ??= { kind: "map", at, entries: new Map() };
  merged = withoutTemplates(withoutResets(merged), report);
  const document = file(merged, { path: "", report });
  checkTopLevelSettings(merged, document, report);
  const model = activeModel(document, options.profiles, report);
  if (report.errors.length === 0) {
    if (model.services.size === 0)
      report.error(at, "services", "is empty: define at least one service");
    checkReferences(model, report);
  }
  const { typedValues, errors, warnings } = report;
  return { model, merged, typedValues, errors, warnings };
}

/** An `x-…` entry under `services` that has no image only holds an anchor. */
function withoutTemplates(document: LocatedMap, report: Report): LocatedMap {
  const section = document.entries.get("services");
  if (section?.value.kind !== "map") return document;
  const entries = new Map(section.value.entries);
  for (const [name, { keyAt, value }] of entries) {
    if (!name.startsWith("x-") || valueOf(value, "image")) continue;
    report.warn(keyAt, `services.${name}`, "is skipped: add an image, or move it to the top level");
    entries.delete(name);
  }
  const services = { ...section, value: { ...section.value, entries } };
  return { ...document, entries: new Map(document.entries).set("services", services) };
}

/** A top-level `x-skein` sets no defaults: it can only hold an anchor for the services. */
function checkTopLevelSettings(
  merged: LocatedMap,
  document: ReadResult<typeof file> | undefined,
  report: Report,
): void {
  const entry = merged.entries.get("x-skein");
  const isUsed = [...(document?.services?.values() ?? [])].some((service) => "x-skein" in service);
  if (entry && !isUsed) report.warn(entry.keyAt, "x-skein", MISPLACED_SETTINGS);
}

function interpolateSections(node: LocatedMap, lookup: Lookup, report: Report): LocatedMap {
  return mapValues(node, (value, key) =>
    SECTIONS.has(key) ? interpolateAll(value, key, lookup, report) : value,
  );
}

function activeModel(
  document: ReadResult<typeof file> | undefined,
  profiles: readonly string[],
  report: Report,
): ComposeModel {
  const active = [...(document?.services ?? [])].filter(([name, service]) => {
    if (isEnabled(service, profiles)) return true;
    const message = `is skipped: none of its profiles (${service.profiles?.join(", ") ?? ""}) is enabled with --profile`;
    report.warn(service.at, `services.${name}`, message);
    return false;
  });
  return {
    services: new Map(active),
    networks: document?.networks ?? new Map(),
    volumes: document?.volumes ?? new Map(),
    secrets: document?.secrets ?? new Map(),
    configs: document?.configs ?? new Map(),
  };
}

/** A service without profiles is always enabled. */
export function isEnabled(
  { profiles = [] }: Pick<ComposeService, "profiles">,
  active: readonly string[],
): boolean {
  if (profiles.length === 0 || active.includes("*")) return true;
  return profiles.some((profile) => active.includes(profile));
}
