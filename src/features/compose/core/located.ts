export interface Position {
  /** File name as specified on the command line. */
  readonly file: string;
  /** 1-based. */
  readonly line: number;
  /** 1-based. */
  readonly column: number;
  /**
   * True if the text there has an unset variable without a default. The mark is part of the position,
   * because that survives the rewriting of a value into its long form.
   */
  readonly hasUnset?: boolean;
}

/**
 * `!reset` removes the value from earlier files, and `!override` replaces it without merging.
 * Source: Compose Specification, merge.
 */
export type MergeMark = "reset" | "override";

interface NodeBase {
  readonly at: Position;
  readonly mark?: MergeMark;
}

export interface LocatedScalar extends NodeBase {
  readonly kind: "scalar";
  readonly value: string | number | boolean | null;
  /** Source text without quotes. Preserves the trailing zero of `1.10`, for example. */
  readonly text: string;
}

export interface LocatedList extends NodeBase {
  readonly kind: "list";
  readonly items: readonly Located[];
}

export interface LocatedMap extends NodeBase {
  readonly kind: "map";
  readonly entries: ReadonlyMap<string, LocatedEntry>;
}

export interface LocatedEntry {
  readonly keyAt: Position;
  readonly value: Located;
}

/** A YAML value with source positions for error messages. */
export type Located = LocatedScalar | LocatedList | LocatedMap;

export function scalarAt(at: Position, text: string): LocatedScalar {
  return { kind: "scalar", at, value: text, text };
}

/** True for an empty value or `null`. */
export function isNull(node: Located): boolean {
  return node.kind === "scalar" && node.value === null;
}

/** Returns undefined if the key is missing or `node` is not a map. */
export function valueOf(node: Located | undefined, key: string): Located | undefined {
  return node?.kind === "map" ? node.entries.get(key)?.value : undefined;
}

/** Returns the position of a field, or of its nearest ancestor that exists. */
export function positionOf(
  node: Located,
  [key, ...rest]: readonly string[],
  at = node.at,
): Position {
  if (key === undefined || node.kind === "scalar") return at;
  if (node.kind === "list") return node.items[Number(key)]?.at ?? at;
  const entry = node.entries.get(key);
  return entry ? positionOf(entry.value, rest, entry.keyAt) : at;
}

/** Converts a document to plain values without positions. */
export function plainOf(node: Located): unknown {
  switch (node.kind) {
    case "scalar":
      return node.value;
    case "list":
      return node.items.map(plainOf);
    case "map":
      return Object.fromEntries([...node.entries].map(([key, { value }]) => [key, plainOf(value)]));
  }
}
