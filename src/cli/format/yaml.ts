import { createRequire } from "node:module";
import type * as Yaml from "yaml";
import { parseJson, stringifyJson } from "../../base/json.ts";

/** Renders the same data as the JSON format. Quotes strings such as `no` for YAML 1.1 readers. */
export function renderYaml(value: unknown): string {
  // Loaded on demand: the package takes longer to load than most commands take to run.
  const { stringify } = createRequire(import.meta.url)("yaml") as typeof Yaml;
  return stringify(parseJson(stringifyJson(value)), { compat: "yaml-1.1", lineWidth: 0 });
}
