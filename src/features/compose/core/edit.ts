import {
  isNull,
  valueOf,
  type Located,
  type LocatedEntry,
  type LocatedList,
  type LocatedMap,
  type Position,
} from "./located.ts";

/** Returns the replacement of the node at `path`, or undefined to remove it. */
export type Edit = (node: Located, path: readonly string[]) => Located | undefined;

/** Space-separated patterns such as `services.*.{dns,tmpfs}`. `*` matches any key or list item. */
export type EditTable = readonly (readonly [patterns: string, edit: Edit])[];

/** Applies the edits in order. Skips empty and `!reset` values, and keeps `!override`. */
export function editAll(document: LocatedMap, table: EditTable): LocatedMap {
  let edited: Located | undefined = document;
  for (const [patterns, edit] of table) {
    for (const pattern of patterns.split(" ")) {
      const steps = pattern.split(".").map((step) => step.replace(/^\{|\}$/g, "").split(","));
      edited &&= editAt(edited, steps, [], edit);
    }
  }
  return edited?.kind === "map" ? edited : document;
}

function editAt(
  node: Located,
  [keys, ...rest]: readonly (readonly string[])[],
  path: readonly string[],
  edit: Edit,
): Located | undefined {
  if (isNull(node) || node.mark === "reset") return node;
  if (keys === undefined) {
    const edited = edit(node, path);
    return edited && node.mark ? { ...edited, mark: node.mark } : edited;
  }
  const editChild = (child: Located, key: string): Located | undefined =>
    keys.includes("*") || keys.includes(key) ? editAt(child, rest, [...path, key], edit) : child;
  if (node.kind === "list") {
    return { ...node, items: node.items.flatMap((item, at) => editChild(item, String(at)) ?? []) };
  }
  return node.kind === "map" ? mapValues(node, editChild) : node;
}

/** Removes the entries for which `convert` returns undefined. */
export function mapValues(
  node: LocatedMap,
  convert: (value: Located, key: string) => Located | undefined,
): LocatedMap {
  const entries = new Map<string, LocatedEntry>();
  for (const [key, { keyAt, value }] of node.entries) {
    const converted = convert(value, key);
    if (converted) entries.set(key, { keyAt, value: converted });
  }
  return { ...node, entries };
}

type FieldValue = Located | string | number | boolean | null | undefined;

export function nodeAt(at: Position, value: Exclude<FieldValue, undefined>): Located {
  if (typeof value === "object" && value !== null) return value;
  return { kind: "scalar", at, value, text: String(value ?? "") };
}

/** Omits undefined fields. */
export function mapAt(at: Position, fields: Readonly<Record<string, FieldValue>>): LocatedMap {
  return withFields({ kind: "map", at, entries: new Map() }, fields);
}

export function listAt(at: Position, items: readonly (Located | string)[]): LocatedList {
  return { kind: "list", at, items: items.map((item) => nodeAt(at, item)) };
}

/** Sets fields, and removes the undefined ones. */
export function withFields(
  node: LocatedMap,
  fields: Readonly<Record<string, FieldValue>>,
): LocatedMap {
  const entries = new Map(node.entries);
  for (const [key, field] of Object.entries(fields)) {
    const value = field === undefined ? undefined : nodeAt(node.at, field);
    if (value) entries.set(key, { keyAt: entries.get(key)?.keyAt ?? value.at, value });
    else entries.delete(key);
  }
  return { ...node, entries };
}

/** Returns an edit that sets the fields which a map lacks. */
export function addDefaults(defaults: Readonly<Record<string, FieldValue>>): Edit {
  return onMap((node) => {
    const missing = Object.entries(defaults).filter(([key]) => fieldOf(node, key) === undefined);
    return withFields(node, Object.fromEntries(missing));
  });
}

/** Edits only maps. The readers report values of other types. */
export function onMap(
  edit: (node: LocatedMap, path: readonly string[]) => Located | undefined,
): Edit {
  return (node, path) => (node.kind === "map" ? edit(node, path) : node);
}

/** Edits only scalars. */
export function onText(
  edit: (text: string, at: Position, path: readonly string[]) => FieldValue,
): Edit {
  return (node, path) => {
    if (node.kind !== "scalar") return node;
    const edited = edit(node.text, node.at, path);
    return edited === undefined ? undefined : nodeAt(node.at, edited);
  };
}

/** Like `valueOf`, but an empty value counts as missing. */
export function fieldOf(node: Located | undefined, key: string): Located | undefined {
  const value = valueOf(node, key);
  return value && !isNull(value) ? value : undefined;
}

export function textOf(node: Located | undefined): string | undefined {
  return node?.kind === "scalar" && !isNull(node) ? node.text : undefined;
}

export function itemsOf(node: Located | undefined): readonly Located[] {
  return node?.kind === "list" ? node.items : [];
}

export function entriesOf(node: Located | undefined): ReadonlyMap<string, LocatedEntry> {
  return node?.kind === "map" ? node.entries : new Map();
}
