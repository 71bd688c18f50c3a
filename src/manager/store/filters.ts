import { ownValue } from "../../base/object/own-value.ts";
import type { Annotations } from "../../model/generated/types.ts";
import type { NamedTable } from "./store.ts";

/**
 * Filters shared by all list calls. An object must match every filter, and any one value of each
 * list.
 */
export interface CommonFilters {
  readonly names: readonly string[];
  readonly idPrefixes: readonly string[];
  readonly namePrefixes: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Looks the names up in the index, or returns all objects if `names` is empty. */
export function candidatesByName<T>(
  table: Pick<NamedTable<T>, "all" | "byName">,
  names: readonly string[],
): readonly T[] {
  if (names.length === 0) return table.all();
  return [...new Set(names.flatMap((name) => table.byName(name) ?? []))];
}

export function matchesCommon(
  filters: CommonFilters | undefined,
  id: string,
  name: string,
  labels: Readonly<Record<string, string>>,
): boolean {
  if (filters === undefined) return true;
  return (
    anyOf(filters.names, (wanted) => wanted === name) &&
    anyOf(filters.idPrefixes, (prefix) => id.startsWith(prefix)) &&
    anyOf(filters.namePrefixes, (prefix) => name.startsWith(prefix)) &&
    hasLabels(labels, filters.labels)
  );
}

/** An empty filter matches everything. */
export function anyOf<T>(values: readonly T[], matches: (value: T) => boolean): boolean {
  return values.length === 0 || values.some(matches);
}

/** A required label with an empty value matches any value. */
export function hasLabels(
  labels: Readonly<Record<string, string>>,
  required: Readonly<Record<string, string>>,
): boolean {
  return Object.entries(required).every(([key, value]) => {
    const actual = ownValue(labels, key);
    return value === "" ? actual !== undefined : actual === value;
  });
}

export function nameOf(annotations: Annotations | undefined): string {
  return annotations?.name ?? "";
}

export function labelsOf(annotations: Annotations | undefined): Readonly<Record<string, string>> {
  return annotations?.labels ?? {};
}
