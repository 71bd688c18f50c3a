import { existsSync } from "node:fs";
import { chmod, chown, link, realpath, rename, rm, rmdir, stat } from "node:fs/promises";
import { dirname } from "node:path";
import { getuid } from "node:process";
import { OperationalError } from "../../base/errors.ts";
import { send, transportTo } from "../../rpc/engine-api/http-client.ts";
import { makeDirectories, writeFileAtomically } from "../../system/real/files.ts";
import { planEngineChanges, restoreAddress, type EngineChanges } from "./core/engine-config.ts";
import {
  DOCKER_SOCKET,
  MOVED_SOCKET,
  PUBLIC_SOCKET,
  SOCKET_UNIT,
  SOCKET_UNIT_FILE,
  SPARE_LINK,
  isDockerSocket,
} from "./core/paths.ts";
import { DROP_INS, editedFilesIn, socketUnit, type TextFile } from "./core/units.ts";
import { isSameFile, isSocketMoved } from "./engine-socket.ts";
import { hasSystemd, readEngineConfig, readFiles, systemctl, unitProperty } from "./systemd.ts";

export interface SocketDeps {
  /** The engine's socket as configured, or as `engineSocket` returned it. */
  readonly dockerSocket: string;
  readonly report: (line: string) => void;
  readonly signal: AbortSignal;
}

export type SocketCheck =
  | { readonly kind: "movable" | "moved"; readonly changes: EngineChanges }
  /** This host cannot move its socket, and can be switched without that. */
  | { readonly kind: "stays"; readonly advice: string }
  /** The operator must change the engine's configuration, or opt out. */
  | { readonly kind: "blocked"; readonly reason: string };

const PING_TIMEOUT_MS = 10_000;

/** Says what to use instead of the engine's socket. `cause` completes "because …". */
export function socketAdvice(cause: string): string {
  return (
    `${DOCKER_SOCKET} stays the engine's socket, because ${cause}. It cannot manage a Skein cluster. ` +
    "In containers that need the cluster, mount the directory /run/skein and use " +
    "unix:///run/skein/skein.sock; on the host, set DOCKER_HOST to that address. See docs/operate/tools.md"
  );
}

/** Changes nothing. */
export async function checkSocket({ dockerSocket, signal }: SocketDeps): Promise<SocketCheck> {
  const stays = (cause: string): SocketCheck => ({ kind: "stays", advice: socketAdvice(cause) });
  const isMoved = isSocketMoved();
  if (!hasSystemd()) return stays("this host does not run systemd");
  if (!isDockerSocket(dockerSocket) && !(isMoved && dockerSocket === MOVED_SOCKET))
    return stays(`skeind uses the engine at ${dockerSocket}`);
  const [daemonUnit] = await unitProperty("skeind.service", "LoadState", signal);
  if (daemonUnit !== "loaded") return stays("skeind.service is not installed");
  const config = await readEngineConfig(signal);
  if (config === undefined) return stays("docker.service is not running");
  const plan = planEngineChanges(config);
  if (plan.ok) return { kind: isMoved ? "moved" : "movable", changes: plan.value };
  const reason = `Cannot move ${DOCKER_SOCKET}: ${plan.error}. To switch the host without its socket, use --keep-socket`;
  return { kind: "blocked", reason };
}

/**
 * Gives the engine's socket a new path and has skeind serve the old one. Restarts skeind, but not
 * dockerd: a listener stays bound to its file under any name. Also repairs an earlier move.
 */
export async function takeSocket(deps: SocketDeps): Promise<void> {
  const { report, signal } = deps;
  const check = await checkSocket(deps);
  if (check.kind === "stays") {
    report(check.advice);
    return;
  }
  if (check.kind === "blocked") throw new OperationalError("failedPrecondition", check.reason);
  requireRoot();
  if ((await serverAt(PUBLIC_SOCKET, signal)) === "engine")
    await relink(PUBLIC_SOCKET, MOVED_SOCKET);
  if ((await serverAt(MOVED_SOCKET, signal)) !== "engine") {
    const text = `Docker Engine answers at neither ${DOCKER_SOCKET} nor ${MOVED_SOCKET}: run 'systemctl restart docker'`;
    throw new OperationalError("unavailable", text);
  }
  await writeChanges(check.changes, report);
  await systemctl(["enable", "--no-reload", SOCKET_UNIT], signal);
  // docker.socket keeps its listener in this reload only if its old and new path are one file.
  await systemctl(["daemon-reload"], signal);
  const [state] = await unitProperty(SOCKET_UNIT, "ActiveState", signal);
  // systemd starts the socket only while skeind is stopped, and passes it only at a start.
  await systemctl([state === "active" ? "start" : "restart", "skeind.service"], signal);
  if (existsSync(SPARE_LINK)) await relink(SPARE_LINK, PUBLIC_SOCKET);
  if ((await serverAt(PUBLIC_SOCKET, signal)) !== "skein") {
    const text = `skeind does not answer at ${DOCKER_SOCKET}: see 'journalctl -u ${SOCKET_UNIT} -u skeind', or undo the move with 'skein socket return'`;
    throw new OperationalError("unavailable", text);
  }
  report(`Skein serves ${DOCKER_SOCKET}, and the engine ${MOVED_SOCKET}`);
}

/** Undoes a complete or interrupted `takeSocket`. Needs neither skeind nor the engine. */
export async function returnSocket({ report, signal }: SocketDeps): Promise<void> {
  if (!isSocketMoved() && !existsSync(SPARE_LINK)) return;
  requireRoot();
  if ((await serverAt(PUBLIC_SOCKET, signal)) !== "engine") {
    if (existsSync(MOVED_SOCKET)) await relink(MOVED_SOCKET, PUBLIC_SOCKET);
    else await rm(PUBLIC_SOCKET, { force: true });
  }
  if (isSocketMoved()) {
    await removeChanges(report);
    await systemctl(["disable", "--no-reload", SOCKET_UNIT], signal);
    if (hasSystemd()) await systemctl(["stop", SOCKET_UNIT], signal);
    await rm(SOCKET_UNIT_FILE);
  }
  if (hasSystemd()) {
    await systemctl(["daemon-reload"], signal);
    await systemctl(["try-restart", "skeind.service"], signal);
  }
  // Last, because the reload needs both names, and a new run needs the link to notice its work.
  for (const path of [MOVED_SOCKET, SPARE_LINK]) await rm(path, { force: true });
  report(`The engine serves ${DOCKER_SOCKET} again`);
}

async function writeChanges(
  { dropIns, edits }: EngineChanges,
  report: SocketDeps["report"],
): Promise<void> {
  const edited = new Set([...(await editedFiles()), ...edits.map(({ path }) => path)]);
  // First, so that `returnSocket` finds every later change.
  const unit = { path: SOCKET_UNIT_FILE, text: socketUnit(await stat(MOVED_SOCKET), [...edited]) };
  for (const { path, text } of [unit, ...dropIns]) {
    await makeDirectories(dirname(path), 0o755);
    await writeFileAtomically(path, text, "open");
  }
  for (const edit of edits) await editFile(edit, report);
}

async function removeChanges(report: SocketDeps["report"]): Promise<void> {
  for (const { path, text } of await readFiles(await editedFiles()))
    await editFile({ path, text: restoreAddress(text) }, report);
  for (const path of Object.values(DROP_INS)) {
    await rm(path, { force: true });
    await rmdir(dirname(path)).catch(() => undefined); // It may hold the operator's drop-ins.
  }
}

async function editedFiles(): Promise<readonly string[]> {
  const [unit] = await readFiles([SOCKET_UNIT_FILE]);
  return editedFilesIn(unit?.text ?? "");
}

/** Keeps the file's owner and mode, and a symbolic link to it. */
async function editFile({ path, text }: TextFile, report: SocketDeps["report"]): Promise<void> {
  const [before] = await readFiles([path]);
  if (before?.text === text) return;
  const target = await realpath(path);
  const { uid, gid, mode } = await stat(target);
  await writeFileAtomically(target, text, "secret"); // It may contain a proxy's password.
  await chown(target, uid, gid);
  await chmod(target, mode);
  report(`Changed the engine's address in ${path}`);
}

/** Makes `name` a hard link to `file` atomically, so that no client finds the path missing. */
async function relink(file: string, name: string): Promise<void> {
  if (await isSameFile(file, name)) return;
  const temporary = `${name}.new`;
  await rm(temporary, { force: true });
  await link(file, temporary);
  await rename(temporary, name);
}

async function serverAt(
  socketPath: string,
  signal: AbortSignal,
): Promise<"engine" | "skein" | undefined> {
  const idleTimeout = { ms: PING_TIMEOUT_MS, message: `${socketPath} does not answer` };
  try {
    const transport = transportTo({ socketPath, agent: false });
    const { headers } = (await send(transport, { path: "/_ping", signal, idleTimeout })).resume();
    return /^skein/i.test(String(headers["server"])) ? "skein" : "engine";
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

function requireRoot(): void {
  if (getuid?.() === 0) return;
  const text = `Cannot change ${DOCKER_SOCKET}: run this command as root`;
  throw new OperationalError("permissionDenied", text);
}
