import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { promisify } from "node:util";
import { OperationalError, messageOf } from "../../base/errors.ts";
import { readFileIfExists } from "../../system/real/files.ts";
import { configFileIn, type EngineConfig } from "./core/engine-config.ts";
import { DROP_INS, type TextFile } from "./core/units.ts";

/** Source: sd_booted(3). */
export function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

/** Has no timeout, because a manager may have a large log to read before it has started. */
export async function systemctl(args: readonly string[], signal: AbortSignal): Promise<string> {
  try {
    return (await promisify(execFile)("systemctl", args, { signal })).stdout;
  } catch (cause) {
    signal.throwIfAborted();
    throw new OperationalError("unavailable", messageOf(cause).trim(), { cause });
  }
}

/** Returns one value for each line that systemd prints for the property. */
export async function unitProperty(
  unit: string,
  name: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const text = await systemctl(["show", `--property=${name}`, "--value", unit], signal);
  return text.split("\n").filter((line) => line !== "");
}

/** Returns undefined unless docker.service is running. */
export async function readEngineConfig(signal: AbortSignal): Promise<EngineConfig | undefined> {
  const service = (name: string): Promise<readonly string[]> =>
    unitProperty("docker.service", name, signal);
  const [[pid = "0"], fragment, dropIns, environment, listens] = await Promise.all([
    service("MainPID"),
    service("FragmentPath"),
    service("DropInPaths"),
    service("EnvironmentFiles"),
    unitProperty("docker.socket", "Listen", signal),
  ]);
  if (pid === "0") return undefined;
  const argv = (await readFile(`/proc/${pid}/cmdline`, "utf8")).split("\0");
  const own: readonly string[] = Object.values(DROP_INS);
  const units = [...fragment, ...dropIns.flatMap((line) => line.split(" "))];
  const [daemonJson] = await readFiles([configFileIn(argv)]);
  return {
    argv,
    daemonJson,
    unitFiles: await readFiles(units.filter((path) => !own.includes(path))),
    environmentFiles: await readFiles(environment.map((line) => line.replace(/ \(.*\)$/, ""))),
    listens: listens.flatMap((line) => /^(.*) \(Stream\)$/.exec(line)?.[1] ?? []),
  };
}

/** Skips missing files. */
export async function readFiles(paths: readonly string[]): Promise<readonly TextFile[]> {
  const files = await Promise.all(
    paths.map(async (path) => {
      const text = await readFileIfExists(path);
      return text === undefined ? [] : [{ path, text }];
    }),
  );
  return files.flat();
}
