import { readdir, readFile, readlink } from "node:fs/promises";
import { isAbsolute } from "node:path";
import { parseIpAddress } from "../../../model/ip-address.ts";
import type { EngineFirewall } from "../engine-networks.ts";
import { unlessExhausted } from "../exhaustion.ts";
import { JsonView } from "../json-view.ts";

const DEFAULT_CONFIG = "/etc/docker/daemon.json";
const SYSTEM_RUNTIME = "/run/containerd/containerd.sock";
const DEFAULT_DATA_ROOT = "/var/lib/docker";

/** Returns the engine's default nameservers, or an empty list if its process is not found. */
export async function readEngineNameservers(
  dataRoot: () => Promise<string>,
  proc = "/proc",
): Promise<readonly string[]> {
  return (await readEngineSettings(dataRoot, proc))?.nameservers ?? [];
}

/**
 * Reads the engine's flags and configuration file. The API does not report these settings, so this
 * finds the `dockerd` process in this network namespace. If there are several, `dataRoot` selects one.
 */
export async function readEngineSettings(
  dataRoot: () => Promise<string>,
  proc = "/proc",
): Promise<EngineSettings | undefined> {
  const namespaceOf = (pid: string): Promise<string> =>
    readlink(`${proc}/${pid}/ns/net`).catch(unlessExhausted(""));
  const own = await namespaceOf("self");
  const engines: EngineSettings[] = [];
  for (const pid of await readdir(proc)) {
    if (!/^\d+$/.test(pid) || (await namespaceOf(pid)) !== own) continue;
    if (!(await readText(`${proc}/${pid}/comm`)).startsWith("dockerd")) continue;
    // Any user can name a process `dockerd`.
    if (!/^Uid:\t0\t/m.test(await readText(`${proc}/${pid}/status`))) continue;
    engines.push(await settingsOf(`${proc}/${pid}`));
  }
  if (engines.length <= 1) return engines[0];
  // With `userns-remap`, the engine reports a subdirectory.
  const root = `${await dataRoot()}/`;
  return engines.find((each) => root.startsWith(`${each.dataRoot}/`));
}

export interface EngineSettings extends EngineFirewall {
  readonly nameservers: readonly string[];
  readonly dataRoot: string;
  readonly enablesForwarding: boolean;
  /** Possible paths of containerd's socket, the most likely first. */
  readonly runtimeSockets: readonly string[];
}

/** The engine refuses to start if a setting is both a flag and in the file. */
async function settingsOf(process: string): Promise<EngineSettings> {
  const args = (await readText(`${process}/cmdline`)).split("\0");
  const flag = (name: string): readonly string[] =>
    args.flatMap((arg, at) => {
      if (arg.startsWith(`--${name}=`)) return arg.slice(name.length + 3);
      return args[at - 1] === `--${name}` ? arg : [];
    });
  const path = flag("config-file").at(-1) ?? DEFAULT_CONFIG;
  const config = await readConfig(`${process}/${isAbsolute(path) ? "root" : "cwd/"}${path}`);
  const configured = config.at("dns").items();
  const nameservers = [...flag("dns"), ...configured.map((each) => each.text())]
    .flatMap((each) => each.split(","))
    .filter((each) => parseIpAddress(each) !== undefined);
  const text = (name: string): string => flag(name).at(-1) ?? config.at(name).text();
  const dataRoot = text("data-root") || DEFAULT_DATA_ROOT;
  const ownRuntime = `${text("exec-root") || "/run/docker"}/containerd/containerd.sock`;
  const runtimes = text("containerd") === "" ? [ownRuntime, SYSTEM_RUNTIME] : [text("containerd")];
  const isOn = (name: string): boolean =>
    config.fields()[name] !== false && !/^(false|f|0)$/i.test(flag(name).at(-1) ?? "");
  return {
    nameservers,
    dataRoot: dataRoot.replace(/\/+$/, ""),
    enablesForwarding: isOn("ip-forward"),
    runtimeSockets: runtimes.map((each) => `${process}/root${each}`),
    usesIptables: isOn("iptables"),
    masqueradesDefaultBridge: isOn("ip-masq"),
  };
}

/** The file is optional, and may have been edited since the engine read it. */
async function readConfig(path: string): Promise<JsonView> {
  const text = await readText(path);
  return JsonView.parse(text.trim());
}

function readText(path: string): Promise<string> {
  return readFile(path, "utf8").catch(unlessExhausted(""));
}
