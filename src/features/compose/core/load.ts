// Stacks and projects are loaded in the same steps: prepare each document, merge them, and read the
// result. Each step takes the dialect's rules from a table. Source: Compose Specification.

import { mapAt, mapValues, withFields } from "./edit.ts";
import { interpolateNode, type Dialect, type Lookup } from "./interpolate.ts";
import { valueOf, type Located, type LocatedMap } from "./located.ts";
import { withLongForms } from "./long-forms.ts";
import { mergeAs, withoutResets } from "./merge.ts";
import { isEnabled, withInheritedValues } from "./normalize.ts";
import { MISPLACED_SETTINGS, mapOf, record, text, type Fields, type Read } from "./fields/read.ts";
import type { ComposeModel } from "./model.ts";
import { configs, networks, secrets, volumes } from "./fields/read-resources.ts";
import { readService } from "./fields/read-service.ts";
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

/** Top-level keys whose values are interpolated in a stack. */
export const SECTIONS = new Set(["services", "networks", "volumes", "secrets", "configs", "name"]);
export const NOT_COMPOSE = 'is not a Compose file: it must be a map with the key "services"';

const PREPARATION: Readonly<
  Record<Dialect, { readonly sections?: ReadonlySet<string>; readonly hasLongForms: boolean }>
> = {
  stack: { sections: SECTIONS, hasLongForms: false },
  project: { hasLongForms: true },
};

/** The keys that a dialect accepts. */
export interface Syntax<Service> {
  readonly header: Fields;
  readonly service: Read<Service>;
  /** Top-level keys, each with its remedy. */
  readonly refused: Readonly<Record<string, string>>;
}

const STACK_SYNTAX = {
  header: { version: text, name: text },
  service: readService,
  refused: {
    include: "pass each file with -c",
    jobs: "use a service with deploy.mode: replicated-job",
    models: "run the model as a separate service",
  },
};

/** Interpolates one document, and brings it into the form that the dialect merges. */
export function prepareDocument(
  dialect: Dialect,
  written: LocatedMap,
  lookup: Lookup,
  report: Report,
): LocatedMap {
  const { sections, hasLongForms } = PREPARATION[dialect];
  const document = mapValues(written, (value, key) =>
    sections?.has(key) === false ? value : interpolateNode(value, key, { lookup, report, dialect }),
  );
  return hasLongForms ? withInheritedValues(withLongForms(document, report), lookup) : document;
}

/** Later documents override earlier ones. Without any, the result is an empty map in `file`. */
export function mergeDocuments(
  dialect: Dialect,
  [first, ...others]: readonly LocatedMap[],
  file: string,
): LocatedMap {
  const start = first ?? mapAt({ file, line: 1, column: 1 }, {});
  return others.reduce((merged, each) => mergeAs(dialect, merged, each, []), start);
}

export function readModel<Service>(
  { header, service, refused }: Syntax<Service>,
  merged: LocatedMap,
  report: Report,
): Omit<ComposeModel, "services"> & { readonly services: ReadonlyMap<string, Service> } {
  const services = mapOf(service, serviceNameProblem);
  const file = record({ ...header, services, networks, volumes, secrets, configs }, { refused });
  const document = file(merged, { path: "", report });
  return {
    services: document?.services ?? new Map(),
    networks: document?.networks ?? new Map(),
    volumes: document?.volumes ?? new Map(),
    secrets: document?.secrets ?? new Map(),
    configs: document?.configs ?? new Map(),
  };
}

/** Service names become part of hostnames. */
function serviceNameProblem(name: string): string | undefined {
  if (/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(name)) return undefined;
  return "is not a valid service name: use letters, digits, dots, dashes and underscores, and begin with a letter or digit";
}

/** Loads the files of a stack. They name no other Compose files, so all steps follow at once. */
export function loadCompose(
  files: readonly Located[],
  { lookup, profiles }: LoadOptions,
): LoadResult {
  const report = new Report();
  const documents = files.flatMap((each) => {
    if (each.kind === "map") return lookup ? prepareDocument("stack", each, lookup, report) : each;
    report.error(each.at, "", NOT_COMPOSE);
    return [];
  });
  const all = mergeDocuments("stack", documents, files[0]?.at.file ?? "");
  const merged = withoutTemplates(withoutResets(all), report);
  const written = readModel(STACK_SYNTAX, merged, report);
  // A top-level `x-skein` sets no defaults: it can only hold an anchor for the services.
  const settings = merged.entries.get("x-skein");
  if (settings && ![...written.services.values()].some((service) => "x-skein" in service))
    report.warn(settings.keyAt, "x-skein", MISPLACED_SETTINGS);
  const model = activeModel(written, profiles, report);
  if (report.errors.length === 0) {
    if (model.services.size === 0)
      report.error(merged.at, "services", "is empty: define at least one service");
    checkReferences(model, report);
  }
  const { typedValues, errors, warnings } = report;
  return { model, merged, typedValues, errors, warnings };
}

/** An `x-…` entry under `services` that has no image only holds an anchor. */
function withoutTemplates(document: LocatedMap, report: Report): LocatedMap {
  const services = valueOf(document, "services");
  if (services?.kind !== "map") return document;
  const entries = new Map(services.entries);
  for (const [name, { keyAt, value }] of entries) {
    if (!name.startsWith("x-") || valueOf(value, "image")) continue;
    report.warn(keyAt, `services.${name}`, "is skipped: add an image, or move it to the top level");
    entries.delete(name);
  }
  return withFields(document, { services: { ...services, entries } });
}

function activeModel(model: ComposeModel, active: readonly string[], report: Report): ComposeModel {
  const services = [...model.services].filter(([name, { at, profiles = [] }]) => {
    if (isEnabled(profiles, active)) return true;
    const message = `is skipped: none of its profiles (${profiles.join(", ")}) is enabled with --profile`;
    report.warn(at, `services.${name}`, message);
    return false;
  });
  return { ...model, services: new Map(services) };
}
