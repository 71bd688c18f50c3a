import { OperationalError } from "../../../src/base/errors.ts";
import { parseDotEnv as parse } from "../../../src/cli/compose/dotenv.ts";

/** Returns the variables instead of a `Result`. Throws if the text is malformed. */
export function parseDotEnv(text: string): ReadonlyMap<string, string> {
  const parsed = parse(text);
  if (!parsed.ok) throw new OperationalError("invalidArgument", parsed.error);
  return parsed.value;
}
