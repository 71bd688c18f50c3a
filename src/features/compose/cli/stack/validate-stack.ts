import { ApiError } from "../../../../api/api-error.ts";
import { serviceSpec } from "../../../../api/json/service-spec/service-spec-json.ts";
import { secretSpec } from "../../../../api/json/stored-data-json.ts";
import { OperationalError } from "../../../../base/errors.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { parseUsers } from "../../../../model/proxy/protection.ts";
import { parsePage } from "../../../../model/proxy/route-page.ts";
import {
  validateConfigSpec,
  validateSecretSpec,
} from "../../../../manager/validation/validate-data.ts";
import { validateServiceSpec } from "../../../../manager/validation/validate-service.ts";
import { uncovered } from "../../core/cover/settings.ts";
import { positionOf, valueOf, type Located } from "../../core/located.ts";
import { serviceLabelsOf } from "../../core/up/service-labels.ts";
import type { ComposeService } from "../../core/fields/read-service.ts";
import type { Finding } from "../../core/report.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import type { StackContext, StoredId } from "./container-spec.ts";
import { stackServiceSpec } from "./service-spec.ts";
import type { StackData } from "../files/stack-data.ts";
import type { StackFiles } from "../files/stack-files.ts";
import { driversOf } from "./stored-versions.ts";
import { remedyFor } from "./remedies.ts";

type Path = readonly string[];

/** Locating an error converts the service once per field. */
const MAX_ERRORS_PER_SERVICE = 10;

/** Runs the managers' checks that do not depend on the cluster's state. Needs no daemon. */
export function validateStack(
  stack: string,
  { model, merged, folder, readService }: StackFiles,
  data: StackData,
): readonly Finding[] {
  const findings: Finding[] = [];
  const report = (path: Path, error: string): void => {
    findings.push({
      at: positionOf(merged, path),
      path: path.join("."),
      // An error about host addresses has its own remedy.
      message: error.includes(LABELS.publish.key) ? error : `${error}: ${remedyFor(path)}`,
    });
  };
  const context = offlineContext(stack, { model, folder }, data);
  for (const name of model.services.keys()) {
    const node = valueOf(valueOf(merged, "services"), name);
    const check = (part: Located): string | undefined =>
      serviceError(name, readService(name, part), context);
    const errors = node ? locateErrors(node, check) : [];
    for (const [path, error] of errors) report(["services", name, ...path], error);
    findings.push(...routeFileFindings(model.services.get(name), merged, data));
  }
  for (const kind of ["secrets", "configs"] as const) {
    const validate = kind === "secrets" ? validateSecretSpec : validateConfigSpec;
    for (const each of data[kind]) {
      const spec = secretSpec.read({ Name: each.base, ...driversOf(each) }, "");
      const error = errorOf(() => validate({ ...spec, data: each.data ?? spec.data }));
      if (error !== undefined) report([kind, each.key], error);
    }
  }
  return findings;
}

/** The leader's dry run does not get the data of secrets and configs. */
const ROUTE_FILES = [
  ["secrets", LABELS.routeAuth, parseUsers],
  ["configs", LABELS.routePage, parsePage],
] as const;

function routeFileFindings(
  service: ComposeService | undefined,
  merged: Located,
  all: StackData,
): readonly Finding[] {
  return ROUTE_FILES.flatMap(([kind, label, parse]) => {
    const name = service && label.read(serviceLabelsOf(service));
    const use = service?.[kind]?.find(({ source, target = source }) => target === name);
    const { key = "", data } = all[kind].find((each) => each.key === use?.source) ?? {};
    const parsed = data && parse(data);
    if (parsed?.ok !== false) return [];
    const path = [kind, key];
    return { at: positionOf(merged, path), path: path.join("."), message: `it ${parsed.error}` };
  });
}

/** The keys of secrets and configs stand for their ids. */
export function offlineContext(
  stack: string,
  { model, folder }: Pick<StackFiles, "model" | "folder">,
  data: StackData,
): StackContext {
  const ids = (keys: Iterable<string>): ReadonlyMap<string, StoredId> =>
    new Map([...keys].map((key) => [key, { id: key, name: key }]));
  return {
    stack,
    model,
    folder,
    cli: { env: {} },
    environments: data.environments,
    secrets: ids(model.secrets.keys()),
    configs: ids(model.configs.keys()),
    missingNetworks: new Set(),
  };
}

/** Validates a service from which fields may have been removed. */
function serviceError(
  name: string,
  service: ComposeService | undefined,
  context: StackContext,
): string | undefined {
  if (!service) return undefined;
  const declared = context.model.services.get(name)?.environment;
  const variables = (context.environments.get(name) ?? []).filter((variable) => {
    const [key] = cut(variable, "=");
    return declared?.has(key) === true
      ? service.environment?.has(key) === true
      : service.env_file !== undefined;
  });
  const environments = new Map([[name, variables]]);
  return errorOf(() => {
    const spec = stackServiceSpec(
      name,
      { image: "scratch", ...(context.model.isProject ? uncovered(service) : service) },
      { ...context, environments },
    );
    validateServiceSpec(serviceSpec.read(spec, ""));
  });
}

/**
 * The managers report one error at a time, and know no Compose fields. An error belongs to the
 * innermost field whose removal changes it. Removing that field then reveals the next error.
 */
function locateErrors(
  service: Located,
  check: (service: Located) => string | undefined,
): readonly (readonly [Path, string])[] {
  const errors: [Path, string][] = [];
  let rest = service;
  while (errors.length < MAX_ERRORS_PER_SERVICE) {
    const error = check(rest);
    if (error === undefined) break;
    const path: string[] = [];
    for (let node: Located | undefined = rest; node;) {
      const key: string | undefined = keysOf(node).findLast(
        (each) => check(without(rest, [...path, each])) !== error,
      );
      if (key === undefined) break;
      path.push(key);
      node = valueOf(node, key); // Ends the search at a list item.
    }
    errors.push([path, error]);
    if (path.length === 0) break;
    rest = without(rest, path);
  }
  return errors;
}

function keysOf(node: Located): readonly string[] {
  if (node.kind === "scalar") return [];
  return node.kind === "map" ? [...node.entries.keys()] : Object.keys(node.items);
}

/** A removed list item becomes null, which readers skip, so that the others keep their indexes. */
function without(node: Located, [key = "", ...rest]: Path): Located {
  if (node.kind === "scalar") return node;
  if (node.kind === "list") {
    return {
      ...node,
      items: node.items.with(Number(key), { kind: "scalar", at: node.at, value: null, text: "" }),
    };
  }
  const entries = new Map(node.entries);
  const entry = entries.get(key);
  if (entry && rest.length > 0) entries.set(key, { ...entry, value: without(entry.value, rest) });
  else entries.delete(key);
  return { ...node, entries };
}

export function errorOf(validate: () => void): string | undefined {
  try {
    validate();
    return undefined;
  } catch (error) {
    if (error instanceof ApiError || error instanceof ExitError) return error.message;
    if (!(error instanceof OperationalError)) throw error;
    // The daemon may be Docker, or a newer Skein.
    return error.code === "unimplemented" ? undefined : error.message;
  }
}
