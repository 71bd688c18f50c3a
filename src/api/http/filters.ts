import { isRecord } from "../../base/object/is-record.ts";
import { parseJson } from "../../base/json.ts";
import { badRequest } from "../api-error.ts";
import { JSON_LIMITS } from "./body-limits.ts";
import type { ApiRequest } from "./request.ts";

/** Maps each filter key to its alternative values. */
export type Filters = ReadonlyMap<string, readonly string[]>;

/**
 * Reads the `filters` parameter in the current (`{"name":{"x":true}}`) or legacy (`{"name":["x"]}`)
 * format. Rejects unknown keys.
 */
export function readFilters(request: ApiRequest, allowedKeys: readonly string[]): Filters {
  const text = request.query.get("filters") ?? "";
  const filters = parseFilters(text);
  for (const key of filters.keys()) {
    if (!allowedKeys.includes(key)) badRequest(`invalid filter '${key}'`);
  }
  return filters;
}

export function valuesOf(filters: Filters, key: string): readonly string[] {
  return filters.get(key) ?? [];
}

/** Parses `key` and `key=value` label filters. An empty value matches any value. */
export function labelsIn(filters: Filters, key: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    valuesOf(filters, key).map((label) => {
      const at = label.indexOf("=");
      return at < 0 ? [label, ""] : [label.slice(0, at), label.slice(at + 1)];
    }),
  );
}

/** Parses filters without validating their keys. */
export function parseFilters(text: string): Filters {
  if (text === "") return new Map();
  let value: unknown;
  try {
    value = parseJson(text, JSON_LIMITS);
  } catch {
    return refuse();
  }
  if (!isRecord(value)) return refuse();
  return new Map(Object.entries(value).map(([key, values]) => [key, parseValues(values)]));
}

function parseValues(values: unknown): readonly string[] {
  if (Array.isArray(values)) {
    return values.map((each: unknown) => (typeof each === "string" ? each : refuse()));
  }
  if (typeof values !== "object" || values === null) return refuse();
  // Values set to false are ignored.
  return Object.entries(values).flatMap(([word, on]) => (on === false ? [] : [word]));
}

function refuse(): never {
  return badRequest("invalid filter");
}
