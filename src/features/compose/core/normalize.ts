import { textBefore } from "../../../base/text.ts";
import type { Lookup } from "./interpolate.ts";
import { isNull, plainOf, valueOf, type Located, type LocatedMap } from "./located.ts";
import { withoutResets } from "./merge.ts";
import {
  addDefaults,
  editAll,
  entriesOf,
  fieldOf,
  itemsOf,
  mapAt,
  mapValues,
  nodeAt,
  onMap,
  onText,
  textOf,
  withFields,
  type Edit,
} from "./edit.ts";
import { STARTED } from "./long-forms.ts";
import { withBuildContexts } from "./paths.ts";

const RESOURCES = ["networks", "volumes", "secrets", "configs"] as const;

export interface Selection {
  readonly name: string;
  readonly profiles: readonly string[];
  /** Services named on the command line. Their profiles are enabled too. */
  readonly targets: readonly string[];
}

export interface NormalizedProject {
  readonly document: LocatedMap;
  readonly disabledServices: ReadonlySet<string>;
}

/** Completes the merged files as `docker compose config` does: defaults, profiles and names. */
export function normalize(
  merged: LocatedMap,
  { name, profiles, targets }: Selection,
): NormalizedProject {
  const services = fieldOf(merged, "services");
  const active = [...profiles, ...targets.flatMap((key) => profilesOf(fieldOf(services, key)))];
  const disabledServices = new Set<string>();
  const ifEnabled: Edit = (service, [, key = ""]) => {
    if (isEnabled(profilesOf(service), active)) return service;
    disabledServices.add(key);
    return undefined;
  };
  const document = editAll(withBuildContexts(withoutResets(merged), "."), [
    ["services.*", ifEnabled],
    ["services.*", onMap(withUnsetMark)],
    // An unset variable leaves an empty text, which means the default.
    ["services.*.*", (node) => (textOf(node) === "" ? undefined : node)],
    ["services.*.volumes.*.target", onText((path) => path.replace(/(?<=.)\/+$/, ""))],
    ...DEDUPLICATIONS,
    ["services.*", onMap(withImpliedKeys)],
    ["services.*.depends_on.*", addDefaults({ required: true })],
  ]);
  const used = Object.fromEntries(RESOURCES.map((kind) => [kind, usedOnly(document, kind, name)]));
  return {
    document: withFields(document, { version: undefined, name, ...used }),
    disabledServices,
  };
}

/** Sets `hasUnset` on the service if an unset variable has emptied a field, because `normalize` drops that field. */
function withUnsetMark(service: LocatedMap): LocatedMap {
  const hasUnset = [...service.entries.values()].some(
    ({ value }) => value.at.hasUnset && textOf(value) === "",
  );
  return hasUnset ? { ...service, at: { ...service.at, hasUnset } } : service;
}

/** A service without profiles is always enabled. */
export function isEnabled(profiles: readonly string[], active: readonly string[]): boolean {
  if (profiles.length === 0 || active.includes("*")) return true;
  return profiles.some((profile) => active.includes(profile));
}

function profilesOf(service: Located | undefined): readonly string[] {
  return itemsOf(fieldOf(service, "profiles")).flatMap((item) => textOf(item) ?? []);
}

/** Gives each variable without a value the one from the environment, if it is set there. */
export function withInheritedValues(document: LocatedMap, lookup: Lookup): LocatedMap {
  const inherit = onMap((node) =>
    mapValues(node, (value, key) =>
      isNull(value) && !value.mark ? nodeAt(value.at, lookup(key) ?? null) : value,
    ),
  );
  return editAll(document, [
    [
      "services.*.environment services.*.build.args services.*.{pre_start,post_start,pre_stop}.*.environment",
      inherit,
    ],
  ]);
}

/** A later item replaces an earlier one with the same identity, at the earlier one's position. */
function uniqueBy(identity: (item: Located) => unknown): Edit {
  return (node) => {
    if (node.kind !== "list") return node;
    const items = node.items.map((item) => [JSON.stringify(identity(item)), item] as const);
    return { ...node, items: [...new Map(items).values()] };
  };
}

function textsOf(item: Located, ...keys: readonly string[]): readonly (string | undefined)[] {
  return keys.map((key) => textOf(fieldOf(item, key)));
}

function targetOf(item: Located): string {
  const [source = "", target = source] =
    textOf(item)?.split(":") ?? textsOf(item, "source", "target");
  return target;
}

const DEDUPLICATIONS = [
  [
    "services.*.{cap_add,cap_drop,dns,dns_opt,dns_search,extra_hosts,group_add,links,profiles,security_opt} " +
      "services.*.networks.*.aliases services.*.build.tags",
    uniqueBy(plainOf),
  ],
  ["services.*.expose", uniqueBy(textOf)],
  ["services.*.{volumes,devices,configs}", uniqueBy(targetOf)],
  ["services.*.secrets", uniqueBy((item) => targetOf(item).replace(/^\/run\/secrets\//, ""))],
  ["services.*.tmpfs", uniqueBy((item) => textBefore(textOf(item) ?? "", ":"))],
  ["services.*.env_file", uniqueBy((item) => textsOf(item, "path"))],
  [
    "services.*.ports",
    uniqueBy((item) => textsOf(item, "host_ip", "published", "target", "protocol")),
  ],
] as const;

/** Adds the default network, and a dependency for each link. */
function withImpliedKeys(service: LocatedMap): LocatedMap {
  const { at } = service;
  const networks = fieldOf(service, "networks");
  const hasNetworks = networks && (networks.kind !== "map" || networks.entries.size > 0);
  let dependencies = fieldOf(service, "depends_on");
  for (const link of itemsOf(fieldOf(service, "links"))) {
    const name = textBefore(textOf(link) ?? "", ":");
    dependencies ??= mapAt(link.at, {});
    if (dependencies.kind !== "map" || dependencies.entries.has(name)) continue;
    dependencies = withFields(dependencies, {
      [name]: mapAt(link.at, { ...STARTED, restart: true }),
    });
  }
  return withFields(service, {
    depends_on: dependencies,
    ...(!hasNetworks &&
      !fieldOf(service, "network_mode") && { networks: mapAt(at, { default: null }) }),
  });
}

/** Returns the objects that an enabled service uses, each with its full name. */
function usedOnly(
  document: LocatedMap,
  kind: (typeof RESOURCES)[number],
  project: string,
): Located | undefined {
  const section = fieldOf(document, kind) ?? mapAt(document.at, {});
  if (section.kind !== "map") return section;
  const used = new Set(
    [...entriesOf(valueOf(document, "services")).values()].flatMap(({ value: service }) => {
      if (kind === "networks") return [...entriesOf(fieldOf(service, kind)).keys()];
      const steps = itemsOf(fieldOf(service, "pre_start"));
      const uses = [service, fieldOf(service, "build"), ...steps].flatMap((each) =>
        itemsOf(fieldOf(each, kind)),
      );
      return uses.map((use) => textOf(fieldOf(use, "source")));
    }),
  );
  const isDefaultMissing = kind === "networks" && !section.entries.has("default");
  const declared = isDefaultMissing ? withFields(section, { default: null }) : section;
  const named = mapValues(declared, (value, key) => {
    if (!used.has(key)) return undefined;
    const object = isNull(value) ? mapAt(value.at, {}) : value;
    if (object.kind !== "map" || textOf(fieldOf(object, "name"))) return object;
    const isExternal = /^(?:true|yes|y|on)$/i.test(textOf(fieldOf(object, "external")) ?? "");
    return withFields(object, { name: isExternal ? key : `${project}_${key}` });
  });
  return named.entries.size > 0 ? named : undefined;
}
