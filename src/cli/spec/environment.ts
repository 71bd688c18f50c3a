import { ownValue } from "../../base/own-value.ts";
import { InvalidTextError } from "../decode-text.ts";
import { cut } from "../notation/key-value.ts";

type Environment = Readonly<Record<string, string | undefined>>;

/**
 * Variables for a container: those of files, then those of flags; `NAME` without a value takes this
 * command's own. A later one of a name replaces the earlier ones.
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

/** The variables of a service after an update: replaced ones keep their place, new ones come last. */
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
 * The variables in a file: one a line; blank lines and those that begin with # are skipped. Throws `NotText` for a
 * line without a name. Source: docker, opts/file.go.
 */
export function parseEnvironmentFile(
  text: string,
  file: string,
  callerEnv: Environment,
): readonly string[] {
  const lines = text.replace(/^\uFEFF/, "").split(/\r?\n/);
  return lines.flatMap((untrimmed, index) => {
    const line = untrimmed.trimStart();
    if (line === "" || line.startsWith("#")) return [];
    // The line itself may hold a password.
    if (!/^[^=\s]+(?:=|$)/.test(line)) {
      const message = `${file}: line ${index + 1} must be NAME=value, without blanks in or behind the name`;
      throw new InvalidTextError("invalidArgument", message);
    }
    const variable = withInheritedValue(line, callerEnv);
    return line.includes("=") || variable !== line ? [variable] : [];
  });
}

function nameOf(variable: string): string {
  return cut(variable, "=")[0];
}

function withInheritedValue(variable: string, callerEnv: Environment): string {
  if (variable.includes("=")) return variable;
  const value = ownValue(callerEnv, variable);
  return value === undefined ? variable : `${variable}=${value}`;
}
