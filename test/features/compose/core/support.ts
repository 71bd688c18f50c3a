import { loadCompose, type LoadResult } from "../../../../src/features/compose/core/load.ts";
import type { Located } from "../../../../src/features/compose/core/located.ts";
import { findingText } from "../../../../src/features/compose/core/report.ts";
import { readYaml } from "../../../../src/features/compose/cli/files/read-yaml.ts";

interface Options {
  readonly env?: Readonly<Record<string, string>>;
  readonly profiles?: readonly string[];
  readonly interpolate?: boolean;
}

/** Throws on invalid YAML. */
export function yaml(text: string, file = "compose.yaml"): Located {
  const read = readYaml(text, file);
  if (!read.ok) throw new Error(read.error);
  return read.value;
}

export function load(texts: readonly string[], options: Options = {}): LoadResult {
  const { env = {}, profiles = [], interpolate = true } = options;
  const lookup = (name: string): string | undefined => env[name];
  return loadCompose(
    texts.map((text, index) => yaml(text, index === 0 ? "compose.yaml" : `over-${index}.yaml`)),
    { lookup: interpolate ? lookup : undefined, profiles },
  );
}

/** Returns a file's formatted errors, followed by its warnings. */
export function findingsOf(text: string, options: Options = {}): readonly string[] {
  const { errors, warnings } = load([text], options);
  return [...errors, ...warnings].map(findingText);
}
