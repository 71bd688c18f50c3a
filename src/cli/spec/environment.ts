import { ownValue } from "../../base/object/own-value.ts";
import { InvalidTextError } from "../format/decode-text.ts";
import { cut } from "../notation/key-value.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Merges variables from files, then from flags. The last value of a name wins, and a bare `NAME`
 * inherits from `callerEnv`.
 */
export function newEnvironment(
  fromFiles: readonly string[],
  fromFlags: readonly string[],
  callerEnv: Environment,
): readonly string[] {
  const variables: string[] = [];
  for (const variable of [
    ...fromFiles,
    ...fromFlags.map((each) => withInheritedValue(each, callerEnv)),
  ]) {
    if (variables.includes(variable)) continue;
    const earlier = variables.findIndex((each) => nameOf(each) === nameOf(variable));
    if (earlier !== -1) variables.splice(earlier, 1);
    variables.push(variable);
  }
  return variables;
}

/** Replaced variables keep their position, and new ones are appended. */
export function changedEnvironment(
  current: readonly string[],
  added: readonly string[],
  removed: readonly string[],
  callerEnv: Environment,
): readonly string[] {
  const byName = new Map(
    current.filter((each) => !removed.includes(nameOf(each))).map((each) => [nameOf(each), each]),
  );
  for (const each of added) byName.set(nameOf(each), withInheritedValue(each, callerEnv));
  return [...byName.values()];
}

/**
 * Parses one variable per line, skipping blank lines and # comments. Throws `InvalidTextError` for
 * a line without a valid name. Source: docker, opts/file.go.
 */
export function parseEnvironmentFile(
  text: string,
  callerEnv: Environment,
  file: string,
): readonly string[] {
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  return lines.flatMap((untrimmed, index) => {
    const line = untrimmed.trimStart();
    if (line === "" || line.startsWith("#")) return [];
    // Do not quote the line in the error: it may contain a password.
    if (!hasValidName(line)) {
      const message = `${file}: line ${index + 1} must be NAME=value, with no whitespace in or after the name`;
      throw new InvalidTextError("invalidArgument", message);
    }
    const variable = withInheritedValue(line, callerEnv);
    return line.includes("=") || variable !== line ? [variable] : [];
  });
}

/** Rejects `NAME:value` and the rest of a multi-line value, but not .NET's `Section:Key=value`. */
function hasValidName(line: string): boolean {
  if (!line.includes("=")) return /^[\w.-]+$/.test(line);
  const name = nameOf(line);
  return name !== "" && !/[\s\p{Cf}"']|:\//u.test(name);
}

function nameOf(variable: string): string {
  return cut(variable, "=")[0];
}

function withInheritedValue(variable: string, callerEnv: Environment): string {
  if (variable.includes("=")) return variable;
  const value = ownValue(callerEnv, variable);
  return value === undefined ? variable : `${variable}=${value}`;
}
