import { objectIn } from "../../../base/json.ts";
import { err, ok, type Result } from "../../../base/result.ts";
import { MOVED_SOCKET, isDockerSocket } from "./paths.ts";
import { RELINK_DROP_IN, commandDropIn, listenDropIn, type TextFile } from "./units.ts";

/** The places where dockerd's addresses can be configured. */
export interface EngineConfig {
  /** Command line of the running dockerd. */
  readonly argv: readonly string[];
  /** docker.service and its drop-ins in the order of loading, without Skein's. */
  readonly unitFiles: readonly TextFile[];
  readonly environmentFiles: readonly TextFile[];
  readonly daemonJson: TextFile | undefined;
  /** Stream addresses of docker.socket. */
  readonly listens: readonly string[];
}

/** Changes after which dockerd's next start uses `MOVED_SOCKET`. */
export interface EngineChanges {
  readonly dropIns: readonly TextFile[];
  /** New contents of the operator's own files. `restoreAddress` reverses the edit. */
  readonly edits: readonly TextFile[];
}

const NO_CHANGES: EngineChanges = { dropIns: [], edits: [] };
/** Matches either name in a JSON string or a host flag, so that editing twice changes nothing. */
const ADDRESS =
  /((?:(?:-H|--host)[=\s"'\\]*|(?<![=\w])")unix:\/\/(?:\/var)?\/run\/)docker(?:-engine)?\.sock(?![\w.-])/g;
/** `unix://` without a path means the default one. */
const BARE_ADDRESS = /((?:-H|--host)[=\s"']*unix:\/\/)(?=["'\s]|$)/g;
const COMMENT = /^\s*[#;]/;

export function configFileIn(argv: readonly string[]): string {
  return flagValues(argv, /^--config-file(?:=|$)/).at(-1) ?? "/etc/docker/daemon.json";
}

/** Fails with the reason if the engine would take the old path back at its next start. */
export function planEngineChanges(config: EngineConfig): Result<EngineChanges, string> {
  const others = config.listens.filter((address) => !isEnginePath(address));
  const isActivated = others.length < config.listens.length;
  const own = planOwnListener(config, isActivated);
  if (!own.ok) return own;
  // Also without fd://, because docker.socket binds its path whether or not dockerd accepts on it.
  const listen = isActivated ? [listenDropIn(others)] : [];
  return ok({ ...own.value, dropIns: [RELINK_DROP_IN, ...listen, ...own.value.dropIns] });
}

export function restoreAddress(text: string): string {
  return renameSocket(text, "docker.sock");
}

function planOwnListener(
  config: EngineConfig,
  isActivated: boolean,
): Result<EngineChanges, string> {
  const { argv, daemonJson } = config;
  const jsonHosts = hostsIn(daemonJson?.text);
  const hosts = jsonHosts.length > 0 ? jsonHosts : flagValues(argv, /^(?:-H=?|--host(?:=|$))/);
  if (hosts.length > 0 && !hosts.some(isEngineHost)) {
    const usesUnit = isActivated && hosts.some((host) => host.startsWith("fd://"));
    return usesUnit ? ok(NO_CHANGES) : err("docker.service does not listen on it");
  }
  if (daemonJson === undefined || jsonHosts.length === 0) return planCommand(config, hosts);
  const text = moveAddress(daemonJson.text);
  return hostsIn(text).some((host) => isEngineHost(host) && !host.endsWith("-engine.sock"))
    ? err(`write it as "unix:///var/run/docker.sock" under "hosts" in ${daemonJson.path}`)
    : ok({ dropIns: [], edits: [{ path: daemonJson.path, text }] });
}

/** Edits the address where the operator wrote it: a copy of the command would hide later changes. */
function planCommand(
  { unitFiles, environmentFiles }: EngineConfig,
  hosts: readonly string[],
): Result<EngineChanges, string> {
  const edits = [...unitFiles, ...environmentFiles]
    .filter(({ path, text }) => isOperators(path) && namesAddress(text))
    .map(({ path, text }) => ({ path, text: moveAddress(text) }));
  const source = unitFiles.findLast(({ text }) => commandIn(text) !== undefined);
  const command = commandIn(source?.text ?? "") ?? "";
  const moved = moveAddress(command.replace(BARE_ADDRESS, `$1${MOVED_SOCKET}`));
  const isCopied = !isOperators(source?.path ?? "") || moved !== moveAddress(command);
  if (isCopied && namesAddress(moved)) return ok({ dropIns: [commandDropIn(moved)], edits });
  if (edits.length > 0) return ok({ dropIns: [], edits });
  // A dockerd without hosts uses the default path. After a restart it has the flag added here.
  const isDefault = hosts.every((host) => host === `unix://${MOVED_SOCKET}`);
  if (isDefault && /^\S*\bdockerd(\s|$)/.test(command))
    return ok({ dropIns: [commandDropIn(`${command} -H unix://${MOVED_SOCKET}`)], edits });
  return err("write '-H unix:///var/run/docker.sock' in the ExecStart line of docker.service");
}

/** A package upgrade replaces the files outside /etc. */
function isOperators(path: string): boolean {
  return path.startsWith("/etc/");
}

function isEnginePath(path: string): boolean {
  return isDockerSocket(path) || path.replace(/^\/var/, "") === MOVED_SOCKET;
}

function isEngineHost(host: string): boolean {
  return host === "unix://" || (host.startsWith("unix://") && isEnginePath(host.slice(7)));
}

function moveAddress(text: string): string {
  return renameSocket(text, "docker-engine.sock");
}

function namesAddress(text: string): boolean {
  return moveAddress(text) !== restoreAddress(text);
}

function renameSocket(text: string, name: string): string {
  return text
    .split("\n")
    .map((line) => (COMMENT.test(line) ? line : line.replace(ADDRESS, `$1${name}`)))
    .join("\n");
}

/** Returns a unit file's last ExecStart line. Source: systemd.syntax(7). */
function commandIn(unit: string): string | undefined {
  const lines = unit.split("\n").filter((line) => !COMMENT.test(line));
  const joined = lines.join("\n").replaceAll("\\\n", " ");
  return [...joined.matchAll(/^[ \t]*ExecStart[ \t]*=(.*)$/gm)].at(-1)?.[1]?.trim();
}

/** `name` matches the start of an argument. The value is its rest, or else the next argument. */
function flagValues(argv: readonly string[], name: RegExp): readonly string[] {
  return argv.flatMap((word, at) =>
    name.test(word) ? [word.replace(name, "") || (argv[at + 1] ?? "")] : [],
  );
}

function hostsIn(daemonJson = "{}"): readonly string[] {
  const hosts = objectIn(daemonJson)?.["hosts"]; // dockerd accepts an empty file.
  return Array.isArray(hosts) ? hosts.filter((host) => typeof host === "string") : [];
}
