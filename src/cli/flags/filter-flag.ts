import { err, ok } from "../../base/result.ts";
import { formatChoices, listFlag, type Flag } from "./flag.ts";
import { parseFilter } from "../notation/key-value.ts";

export type Filters = readonly (readonly [key: string, value: string])[];

/** Defines a `--filter` flag that accepts only `keys`. */
export function filterFlag(keys: readonly string[]): Flag<Filters> {
  return listFlag(
    "filter",
    `Filter by KEY=VALUE; keys: ${keys.join(", ")}`,
    (text) => {
      const parsed = parseFilter(text);
      if (!parsed.ok) return parsed;
      const [key] = parsed.value;
      return keys.includes(key)
        ? ok(parsed.value)
        : err(`invalid filter '${key}': the key must be ${formatChoices(keys)}`);
    },
    { short: "f", takes: "filter" },
  );
}

/** Encodes filters as the API's `filters` query parameter. */
export function filterQuery(filters: Filters | undefined): string | undefined {
  if (filters === undefined || filters.length === 0) return undefined;
  const accepted: Record<string, Record<string, true>> = {};
  for (const [key, value] of filters) accepted[key] = { ...accepted[key], [value]: true };
  return JSON.stringify(accepted);
}
