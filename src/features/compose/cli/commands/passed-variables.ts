import { newEnvironment } from "../../../../cli/spec/environment.ts";
import type { Lookup } from "../../core/interpolate.ts";

/** Returns `NAME=VALUE` for each flag. A bare `NAME` has the value that `${NAME}` has in the files, or is omitted. */
export function passedVariables(flags: readonly string[] = [], lookup: Lookup): readonly string[] {
  const bare = flags.filter((each) => !each.includes("="));
  const values = Object.fromEntries(bare.map((name) => [name, lookup(name)]));
  return newEnvironment([], flags, values).filter((each) => each.includes("="));
}
