import {
  isNull,
  scalarAt,
  type Located,
  type LocatedEntry,
  type LocatedList,
  type LocatedMap,
} from "./located.ts";

/** Merge strategy for a field that two files both set. */
type Rule =
  /** The later value wins. */
  | { readonly by: "replacing" }
  /** `KEY=value` lists and maps are merged into one map. */
  | { readonly by: "key"; readonly separator: string }
  /** A later list item replaces an earlier item with the same identity. */
  | { readonly by: "identity"; readonly identity: (item: Located) => string };

const REPLACING: Rule = { by: "replacing" };
const KEYED: Rule = { by: "key", separator: "=" };

/** `*` matches one path segment. Source: Compose Specification, merge. */
const RULES: readonly (readonly [path: string, rule: Rule])[] = [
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
  ["services.*.ports", { by: "identity", identity: portIdentity }],
  ["networks.*.labels", KEYED],
  ["volumes.*.labels", KEYED],
  ["secrets.*.labels", KEYED],
  ["configs.*.labels", KEYED],
];

/**
 * Merges maps, concatenates lists and replaces scalars, unless `RULES`, `!reset` or `!override`
 * applies to the field.
 */
export function mergeFiles(earlier: LocatedMap, later: LocatedMap): LocatedMap {
  return mergeMaps(earlier, later, []);
}

function mergeMaps(earlier: LocatedMap, later: LocatedMap, path: readonly string[]): LocatedMap {
  const entries = new Map<string, LocatedEntry>(earlier.entries);
  for (const [key, entry] of later.entries) {
    const before = entries.get(key);
    const { mark } = entry.value;
    if (mark === "reset") entries.delete(key);
    else if (before === undefined || mark === "override") entries.set(key, entry);
    else entries.set(key, { ...entry, value: merge(before.value, entry.value, [...path, key]) });
  }
  return { ...earlier, entries };
}

function merge(earlier: Located, later: Located, path: readonly string[]): Located {
  // An empty value does not override.
  if (isNull(later)) return earlier;
  const rule = ruleOf(path);
  switch (rule?.by) {
    case "replacing":
      return later;
    case "key":
      return mergeMaps(toMap(earlier, rule.separator), toMap(later, rule.separator), path);
    case "identity":
      return mergeItems(toList(earlier), toList(later), rule.identity);
    case undefined:
      break;
  }
  if (earlier.kind === "map" && later.kind === "map") return mergeMaps(earlier, later, path);
  if (earlier.kind === "list" || later.kind === "list") {
    const [first, second] = [toList(earlier), toList(later)];
    return { ...second, items: [...first.items, ...second.items] };
  }
  return later;
}

function ruleOf(path: readonly string[]): Rule | undefined {
  const found = RULES.find(([pattern]) => {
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
  const items = new Map(earlier.items.map((item) => [identity(item), item]));
  for (const item of later.items) items.set(identity(item), item);
  return { ...later, items: [...items.values()] };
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
    const at = item.text.indexOf(separator);
    const key = at === -1 ? item.text : item.text.slice(0, at);
    const value: Located =
      at === -1
        ? { kind: "scalar", at: item.at, value: null, text: "" }
        : scalarAt(item.at, item.text.slice(at + separator.length));
    return [[key, { keyAt: item.at, value }]];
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
  if (item.kind !== "scalar") return field(item, "target");
  const [first = "", second = first] = item.text.split(":");
  return /^[A-Za-z]$/.test(first) ? item.text : second;
}

function portIdentity(item: Located): string {
  if (item.kind === "scalar") {
    const [ports = "", protocol = "tcp"] = item.text.split("/");
    const parts = ports.split(":");
    const target = parts.pop() ?? "";
    return [parts.join(":"), target, protocol].join("|");
  }
  const ip = field(item, "host_ip");
  const published = [ip, field(item, "published")].filter((part) => part !== "").join(":");
  return [published, field(item, "target"), field(item, "protocol") || "tcp"].join("|");
}
