/** The released functions know only the rules of a stack. */
import { parseDotEnvAs, type DotEnvOptions } from "../../../src/features/compose/core/dotenv.ts";
import {
  interpolateAs,
  interpolateNode,
  type Lookup,
} from "../../../src/features/compose/core/interpolate.ts";
import type { Located, LocatedMap } from "../../../src/features/compose/core/located.ts";
import { mergeAs } from "../../../src/features/compose/core/merge.ts";
import type { Report } from "../../../src/features/compose/core/report.ts";

export function interpolate(text: string, lookup: Lookup): ReturnType<typeof interpolateAs> {
  return interpolateAs("stack", text, lookup);
}

export function interpolateAll(
  node: Located,
  path: string,
  lookup: Lookup,
  report: Report,
): Located {
  return interpolateNode(node, path, { lookup, report, dialect: "stack" });
}

export function mergeFiles(earlier: LocatedMap, later: LocatedMap): LocatedMap {
  return mergeAs("stack", earlier, later, []);
}

export function parseDotEnv(
  text: string,
  options?: DotEnvOptions,
): ReturnType<typeof parseDotEnvAs> {
  return parseDotEnvAs("stack", text, options);
}
