import { textBefore } from "../../../base/text.ts";
import { cut } from "../../../cli/notation/key-value.ts";
import { mapValues, nodeAt } from "./edit.ts";
import type { Dialect } from "./interpolate.ts";
import {
  isNull,
  plainOf,
  scalarAt,
  type Located,
  type LocatedEntry,
  type LocatedList,
  type LocatedMap,
} from "./located.ts";
import { ports, type PublishedPort } from "./fields/read-port.ts";
import { splitPaths } from "./fields/read-volume.ts";
import { Report } from "./report.ts";

/** Merge strategy for a field that two files both set. */
type Rule =
  /** The later value wins. */
  | { readonly by: "replacing" }
  /** The later value wins, even if it is empty. */
  | { readonly by: "overwriting" }
  /** `KEY=value` lists and maps are merged into one map. */
  | { readonly by: "key"; readonly separator: string }
  | { readonly by: "function"; readonly merge: (earlier: Located, later: Located) => Located }
  /** A later list item replaces an earlier item with the same identity. */
  | { readonly by: "identity"; readonly identity: (item: Located) => string };

const REPLACING: Rule = { by: "replacing" };
const KEYED: Rule = { by: "key", separator: "=" };
const OVERWRITING: Rule = { by: "overwriting" };

/** `*` matches one path segment. Source: Compose Specification, merge. */
type Rules = readonly (readonly [path: string, rule: Rule])[];

const STACK_RULES: Rules = [
  ["services.*.command", REPLACING],
  ["services.*.entrypoint", REPLACING],
  ["services.*.healthcheck.test", REPLACING],
  ["services.*.environment", KEYED],
  ["services.*.labels", KEYED],
  ["services.*.sysctls", KEYED],
  ["services.*.deploy.labels", KEYED],
  ["services.*.networks", { by: "key", separator: "\0" }],
  ["services.*.depends_on", { by: "key", separator: "\0" }],
  ["services.*.volumes", { by: "identity", identity: volumeTarget }],
  ["services.*.secrets", { by: "identity", identity: fileTarget }],
  ["services.*.configs", { by: "identity", identity: fileTarget }],
  ["services.*.ports", { by: "function", merge: mergePorts }],
  ["services.*.tmpfs", { by: "identity", identity: tmpfsTarget }],
  ["services.*.extra_hosts", { by: "function", merge: mergeHosts }],
  ["services.*.logging", { by: "function", merge: mergeLogging }],
  ["services.*.logging.options", KEYED],
  ["networks.*.ipam.config", REPLACING],
  ["networks.*.labels", KEYED],
  ["volumes.*.labels", KEYED],
  ["secrets.*.labels", KEYED],
  ["configs.*.labels", KEYED],
];

/** A project's files are in the long syntax, and its lists are deduplicated after the last merge. */
const PROJECT_RULES: Rules = [
  ["services.*.command", OVERWRITING],
  ["services.*.entrypoint", OVERWRITING],
  ["services.*.environment.*", OVERWRITING],
  ["services.*.build.args.*", OVERWRITING],
  ["services.*.healthcheck.test", REPLACING],
  ["services.*.ulimits.*", REPLACING],
  ["services.*.logging", { by: "function", merge: mergeLogging }],
  ["networks.*.ipam.config", REPLACING],
];

const RULES: Readonly<Record<Dialect, Rules>> = { stack: STACK_RULES, project: PROJECT_RULES };

/**
 * Merges maps, concatenates lists and replaces scalars, unless `RULES`, `!reset` or `!override`
 * applies to the field. `path` is the position of both maps in their documents.
 */
export function mergeAs(
  dialect: Dialect,
  earlier: LocatedMap,
  later: LocatedMap,
  path: readonly string[],
): LocatedMap {
  return mergeMaps(earlier, later, path, RULES[dialect]);
}

function mergeMaps(
  earlier: LocatedMap,
  later: LocatedMap,
  path: readonly string[],
  rules: Rules,
): LocatedMap {
  const entries = new Map<string, LocatedEntry>(earlier.entries);
  for (const [key, entry] of later.entries) {
    const before = entries.get(key);
    const { mark } = entry.value;
    if (mark === "reset") entries.delete(key);
    else if (before === undefined || mark === "override") entries.set(key, entry);
    else
      entries.set(key, {
        ...entry,
        value: merge(before.value, entry.value, [...path, key], rules),
      });
  }
  return { ...earlier, entries };
}

function merge(earlier: Located, later: Located, path: readonly string[], rules: Rules): Located {
  const rule = ruleOf(path, rules);
  if (isNull(later) && rule !== OVERWRITING) return earlier;
  switch (rule?.by) {
    case "overwriting":
    case "replacing":
      return later;
    case "function":
      return rule.merge(earlier, later);
    case "key":
      // Keep an invalid value, so that its reader reports it.
      if (!isKeyed(earlier)) return earlier;
      if (!isKeyed(later)) return later;
      return mergeMaps(toMap(earlier, rule.separator), toMap(later, rule.separator), path, rules);
    case "identity":
      return mergeItems(toList(earlier), toList(later), rule.identity);
    case undefined:
      break;
  }
  if (earlier.kind === "map" && later.kind === "map") return mergeMaps(earlier, later, path, rules);
  if (earlier.kind === "list" || later.kind === "list") {
    const [first, second] = [toList(earlier), toList(later)];
    return { ...second, items: [...first.items, ...second.items] };
  }
  return later;
}

function ruleOf(path: readonly string[], rules: Rules): Rule | undefined {
  const found = rules.find(([pattern]) => {
    const parts = pattern.split(".");
    return (
      parts.length === path.length &&
      parts.every((part, index) => part === "*" || part === path[index])
    );
  });
  return found?.[1];
}

function mergeItems(
  earlier: LocatedList,
  later: LocatedList,
  identity: (item: Located) => string,
): LocatedList {
  const items = [...earlier.items];
  const indexes = new Map(items.map((item, index) => [identity(item), index]));
  for (const item of later.items) {
    items[indexes.get(identity(item)) ?? items.length] = item;
    // Keep duplicates within one file, so that they are reported.
    indexes.delete(identity(item));
  }
  return { ...later, items };
}

/** Engines reject the options of another driver. */
function mergeLogging(earlier: Located, later: Located): Located {
  if (earlier.kind !== "map" || later.kind !== "map") return later;
  const [before, after] = [field(earlier, "driver"), field(later, "driver")];
  if (before !== "" && after !== "" && before !== after) return later;
  return mergeMaps(earlier, later, ["services", "*", "logging"], STACK_RULES);
}

function mergeHosts(earlier: Located, later: Located): Located {
  if (earlier.kind === "map" && later.kind === "map") {
    return mergeMaps(earlier, later, ["services", "*", "extra_hosts"], STACK_RULES);
  }
  const items = [earlier, later].flatMap((node) =>
    node.kind !== "map"
      ? toList(node).items
      : hostEntries(node).flatMap(([host, { value }]) =>
          toList(value).items.map((ip) =>
            ip.kind === "scalar" ? scalarAt(ip.at, `${host}:${ip.text}`) : ip,
          ),
        ),
  );
  return { kind: "list", at: later.at, items };
}

/** Returns the entries of an `extra_hosts` map in Docker's order. */
export function hostEntries(node: LocatedMap): readonly (readonly [string, LocatedEntry])[] {
  return [...node.entries].sort(([a], [b]) => (`${a}:` < `${b}:` ? -1 : 1));
}

function isKeyed(node: Located): boolean {
  if (node.kind !== "list") return node.kind === "map" || isNull(node);
  return node.items.every((item) => item.kind === "scalar" && /^[^=]/.test(item.text));
}

/** Removes `!reset` values that had no earlier value to remove. */
export function withoutResets(node: LocatedMap): LocatedMap {
  return mapValues(node, (value) => {
    if (value.mark === "reset") return undefined;
    return value.kind === "map" ? withoutResets(value) : value;
  });
}

function toList(node: Located): LocatedList {
  if (node.kind === "list") return node;
  return { kind: "list", at: node.at, items: isNull(node) ? [] : [node] };
}

/** Converts a `KEY=value` list to a map. */
function toMap(node: Located, separator: string): LocatedMap {
  if (node.kind === "map") return node;
  const items = toList(node).items.flatMap((item): [string, LocatedEntry][] => {
    if (item.kind !== "scalar") return [];
    const [key, value = null] = cut(item.text, separator);
    return [[key, { keyAt: item.at, value: nodeAt(item.at, value) }]];
  });
  return { kind: "map", at: node.at, entries: new Map(items) };
}

function field(item: Located, key: string): string {
  const value = item.kind === "map" ? item.entries.get(key)?.value : undefined;
  return value?.kind === "scalar" ? value.text : "";
}

function fileTarget(item: Located): string {
  if (item.kind === "scalar") return item.text;
  return field(item, "target") || field(item, "source");
}

function volumeTarget(item: Located): string {
  const [first = "", target = first] =
    item.kind === "scalar" ? splitPaths(item.text) : [field(item, "target")];
  return target.replace(/\/$/, "");
}

function tmpfsTarget(item: Located): string {
  return item.kind === "scalar" ? textBefore(item.text, ":") : "";
}

/** A published port has one target, so a later entry replaces an earlier one, even within a range. */
function mergePorts(earlier: Located, later: Located): Located {
  const split = (node: Located): LocatedList => ({
    ...toList(node),
    items: toList(node).items.flatMap(splitRange),
  });
  const [before, after] = [split(earlier), split(later)];
  // A port has one entry for each of its addresses, and the later file replaces them all.
  const replaced = new Set(after.items.map(portIdentity));
  const lastItems = new Map(before.items.map((item) => [portIdentity(item), item]));
  const items = before.items.filter(
    (item) =>
      portsOf(item)[0]?.address === undefined ||
      !replaced.has(portIdentity(item)) ||
      lastItems.get(portIdentity(item)) === item,
  );
  return mergeItems({ ...before, items }, after, portIdentity);
}

function splitRange(item: Located): readonly Located[] {
  const range = portsOf(item);
  if (range.length < 2 || item.kind !== "scalar") return [item];
  return range.map(({ address, published = "", target, protocol }) => {
    const host = address === undefined ? [] : [address.includes(":") ? `[${address}]` : address];
    return scalarAt(item.at, [...host, published, `${target}/${protocol}`].join(":"));
  });
}

function portIdentity(item: Located): string {
  const [port] = portsOf(item);
  if (!port) return JSON.stringify(plainOf(item));
  return `${port.published ?? `:${port.target}`}/${port.protocol}`;
}

/** Discards errors: they are reported when the merged document is read. */
function portsOf(item: Located): readonly PublishedPort[] {
  return ports(toList(item), { path: "", report: new Report() }) ?? [];
}
