import { readdir, readlink } from "node:fs/promises";
import { pid as ownPid } from "node:process";
import {
  makeNetworkFinding,
  type Listener,
  type ListenerQuery,
  type NetworkFinding,
} from "../../../model/generated/types.ts";
import { canonicalIp } from "../../../model/ip-address.ts";
import { LISTENERS } from "../../../model/node/listeners.ts";
import { nsenterPrefix } from "../kernel/namespaces.ts";
import type { NetworkNamespace } from "../kernel/netfilter.ts";
import { outputOf, type Run } from "../kernel/programs.ts";

/** The engine's resolver listens here in every container. */
const ENGINE_RESOLVER = "127.0.0.11";

/** From the latest search. The kernel numbers sockets consecutively, so the answer stays true. */
let ownSockets: readonly string[] = [];

interface Socket {
  readonly listener: Listener;
  readonly pid: number;
  readonly inode: string;
}

/** Reads the kernel's socket tables, and opens no connection. Omits containers that have ended. */
export async function findListeners(
  run: Run,
  pidOf: (containerId: string) => number | undefined,
  { hostPorts, containerIds }: ListenerQuery,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const found = new Map([["", await hostListeners(run, new Set(hostPorts), signal)]]);
  const isOwn = ({ protocol, address }: Listener): boolean =>
    protocol === "tcp" && address !== ENGINE_RESOLVER;
  for (const id of containerIds) {
    const pid = pidOf(id);
    if (pid === undefined) continue;
    const sockets = await listSockets(run, { pid }, [], signal).catch(() => undefined);
    signal.throwIfAborted();
    if (sockets) found.set(id, sockets.map(({ listener }) => listener).filter(isOwn));
  }
  return [...found].map(([subject, listeners]) =>
    makeNetworkFinding({ kind: LISTENERS, subject, listeners }),
  );
}

/** Omits the daemon's own relays of published ports. */
async function hostListeners(
  run: Run,
  ports: ReadonlySet<number>,
  signal: AbortSignal,
): Promise<readonly Listener[]> {
  if (ports.size === 0) return [];
  const list = async (flag: string): Promise<readonly Socket[]> =>
    (await listSockets(run, "host", [flag], signal)).filter(({ listener }) =>
      ports.has(listener.port),
    );
  const sockets = await list("--extended");
  // To name programs, ss reads the descriptors of every process.
  if (await areOwn(sockets.map(({ inode }) => `socket:[${inode}]`))) return [];
  return (await list("--processes")).flatMap(({ listener, pid }) =>
    pid === ownPid ? [] : listener,
  );
}

/** Unlike ss, /proc/net/tcp would scan the connections of all namespaces. */
async function listSockets(
  run: Run,
  namespace: NetworkNamespace,
  flags: readonly string[],
  signal: AbortSignal,
): Promise<readonly Socket[]> {
  const argv = [...(await nsenterPrefix(namespace)), "ss", "-Hlntu", ...flags];
  const rows = (await outputOf(run, argv, "", signal)).split("\n");
  return rows.flatMap((row) => {
    const [protocol = "", , , , local] = row.split(/\s+/);
    if (local === undefined) return [];
    const port = Number(local.split(":").at(-1));
    const [, program = "", pid] = /\("([ -~]+?)",pid=(\d+)/.exec(row) ?? [];
    const address = canonicalIp(local.replaceAll(/[[\]]|%.*|:\d+$/g, "")) ?? "::";
    const inode = / ino:(\d+)/.exec(row)?.[1] ?? "";
    return { listener: { protocol, address, port, program }, pid: Number(pid), inode };
  });
}

async function areOwn(sockets: readonly string[]): Promise<boolean> {
  if (sockets.every((socket) => ownSockets.includes(socket))) return true;
  const names = await readdir("/proc/self/fd");
  const own = await Promise.all(
    names.map((name) => readlink(`/proc/self/fd/${name}`).catch(() => "")),
  );
  ownSockets = sockets.filter((socket) => own.includes(socket));
  return ownSockets.length === sockets.length;
}
