import { join } from "node:path";
import { errnoOf, errorCodeOf } from "../../../../base/errors.ts";
import type { CliEnvironment } from "../../../../cli/cli-environment.ts";
import { refuse } from "../../../../cli/command.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { decodeText, InvalidTextError } from "../../../../cli/format/decode-text.ts";
import { parseDotEnvAs } from "../../core/dotenv.ts";
import type { Dialect, Lookup } from "../../core/interpolate.ts";
import { findingText, type Finding } from "../../core/report.ts";

/** Returns undefined for a missing or unreadable file. Rejects if its encoding is invalid. */
export async function readOptional(cli: CliEnvironment, path: string): Promise<string | undefined> {
  try {
    return await cli.readTextFile(path);
  } catch (error) {
    if (errorCodeOf(error) === "cancelled" || error instanceof InvalidTextError) throw error;
    return undefined;
  }
}

/** Reads a Compose file, or stdin for "-". Messages call it `name`. */
export async function readComposeFile(
  cli: CliEnvironment,
  path: string,
  name: string,
  fail: (message: string) => never = refuse,
): Promise<string> {
  if (path === "-") return decodeText(await cli.readInput(), name);
  const text = await readOptional(cli, path);
  return text ?? fail(`cannot read the Compose file ${name}: check that it exists and is readable`);
}

/** Prints the warnings, and fails the command with all errors, one per line. */
export function printFindings(
  { stderr }: CliEnvironment,
  { errors, warnings }: Readonly<Record<"errors" | "warnings", readonly Finding[]>>,
  format = findingText,
): void {
  for (const warning of warnings) stderr.write(`${format(warning)}\n`);
  // A file that several services extend is read for each of them.
  if (errors.length > 0) refuse([...new Set(errors.map(format))].join("\n"));
}

/** `environment` overrides `files`, which defaults to `.env` in `folder`. */
export async function readVariables(
  cli: CliEnvironment,
  dialect: Dialect,
  environment: Lookup,
  folder: string,
  files: readonly string[] | undefined,
): Promise<Lookup> {
  const fromFiles = new Map<string, string>();
  const incomplete = new Set<string>();
  for (const path of files ?? [join(folder, ".env")]) {
    try {
      const text = await cli.readTextFile(path);
      const parsed = parseDotEnvAs(dialect, text, {
        environment,
        earlier: fromFiles,
        warn: (message) => cli.stderr.write(`${path}: ${message}\n`),
        onUnset: (name) => void incomplete.add(name),
      });
      if (!parsed.ok) throw new InvalidTextError("invalidArgument", `${path}: ${parsed.error}`);
      for (const [name, value] of parsed.value) fromFiles.set(name, value);
    } catch (cause) {
      if (cause instanceof InvalidTextError) throw cause;
      if (errnoOf(cause) === "EACCES") {
        throw new ExitError(`cannot read ${path}: check its permissions`, undefined, { cause });
      }
      if (files === undefined) continue; // The default .env is optional.
      throw new ExitError(`cannot read --env-file ${path}: check that it exists`, undefined, {
        cause,
      });
    }
  }
  const isIncomplete = (name: string): boolean =>
    environment(name) === undefined ? incomplete.has(name) : !!environment.isIncomplete?.(name);
  return Object.assign((name: string) => environment(name) ?? fromFiles.get(name), {
    isIncomplete,
  });
}
