import { existsSync } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { Command, CommanderError } from "commander";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { decodeSavedText } from "../../system/decode-saved-text.ts";
import type { Setting } from "./config-file.ts";

export const DEFAULT_CONFIG = "/etc/skein/skeind.yaml";
const COMMAND_LINE_ONLY = [
  "config",
  "check-config",
  "release-volumes",
  "add-config-hosts",
  "version",
];
/** A larger file was named by mistake, and parsing it on a reload would stall the daemon. */
const MAX_BYTES = 256 << 10;

/** The command line merged with the configuration file. */
export interface Configuration<Options> {
  readonly options: Options;
  /** Undefined if no file was read. */
  readonly path: string | undefined;
  /** Effective values by long flag name. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Names that the file sets in vain, because a flag overrides them. */
  readonly overridden: readonly string[];
  /** Adds the file and line to an error that names an option from the file. */
  locate(error: unknown): unknown;
  /** Reads the file again. */
  reload(): Promise<Configuration<Options>>;
}

/** Leaves the parsed `command` unchanged, so that a key removed from the file reverts on reload. */
export async function loadConfiguration<Options>(
  command: Command,
  readOptions: (merged: Command) => Options,
): Promise<Configuration<Options>> {
  const flags = command.opts<{ config?: string; addConfigHosts?: boolean; host: string[] }>();
  const path = flags.config ?? (existsSync(DEFAULT_CONFIG) ? DEFAULT_CONFIG : undefined);
  const merged = new Command().exitOverride().configureOutput({ outputError: () => undefined });
  for (const [key, value] of Object.entries(flags)) merged.setOptionValue(key, value);
  const applied: Setting[] = [];
  const overridden: string[] = [];
  for (const setting of path === undefined ? [] : await readSettings(path, command)) {
    const { option, value } = setting;
    const key = option.attributeName();
    const isAdded = key === "host" && flags.addConfigHosts === true;
    if (isAdded || command.getOptionValueSource(key) !== "cli") {
      merged.setOptionValue(key, isAdded ? [flags.host, value].flat() : value);
      applied.push(setting);
    } else overridden.push(option.name());
  }
  const locate = (error: unknown): unknown => withLine(error, path, applied);
  const values = Object.fromEntries(
    command.options.map((option): [string, unknown] => [
      option.name().replace(/^no-/, ""),
      merged.getOptionValue(option.attributeName()),
    ]),
  );
  const reload = (): Promise<Configuration<Options>> => loadConfiguration(command, readOptions);
  try {
    return { options: readOptions(merged), path, values, overridden, locate, reload };
  } catch (error) {
    throw locate(error);
  }
}

async function readSettings(path: string, { options }: Command): Promise<readonly Setting[]> {
  // Most daemons have no file and need no YAML parser.
  const { parseConfig } = await import("./config-file.ts");
  const accepted = options.filter((option) => !COMMAND_LINE_ONLY.includes(option.name()));
  return parseConfig(path, await readText(path), accepted);
}

async function readText(path: string): Promise<string> {
  if (path === "/dev/null") return "";
  try {
    const file = await stat(path);
    if (!file.isFile()) throw new Error("it is not a regular file");
    if (file.size > MAX_BYTES) throw new Error(`it is larger than ${MAX_BYTES >> 10} KiB`);
    return decodeSavedText(await readFile(path));
  } catch (error) {
    const text = `Cannot read the configuration file ${path}: ${messageOf(error)}`;
    throw new OperationalError("invalidArgument", text);
  }
}

/** Prefers the list item that the message quotes, then the first flag that it names. */
function withLine(error: unknown, path: string | undefined, settings: readonly Setting[]): unknown {
  if (!(error instanceof CommanderError || error instanceof OperationalError)) return error;
  const message = error.message.replace(/^error: /, "");
  const [setting] = (message.match(/--[\w-]+/g) ?? []).flatMap((flag) =>
    settings.filter(({ option }) => option.long === flag),
  );
  if (!setting) return error;
  const { line } = setting.items.find(({ text }) => message.includes(`"${text}"`)) ?? setting;
  return new OperationalError("invalidArgument", `${path}:${line}: ${message}`);
}
