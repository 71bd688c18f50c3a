import { readFile } from "node:fs/promises";
import { endianness } from "node:os";
import { pid as ownPid } from "node:process";
import {
  makeListener,
  makeNetworkFinding,
  type Listener,
  type ListenerQuery,
  type NetworkFinding,
} from "../../../model/generated/types.ts";
import { canonicalIp } from "../../../model/ip-address.ts";
import { LISTENERS } from "../../../model/node/listeners.ts";
import type { EngineNetworks } from "../../engine/engine-networks.ts";
import { outputOf, type Run } from "../kernel/programs.ts";

/** Rows of /proc/net/tcp and udp without a peer, in the state LISTEN or CLOSE. */
const ROWS = { tcp: /: (\w+):(\w+) 0+:0000 0A /g, udp: /: (\w+):(\w+) 0+:0000 07 /g };
/** The engine's resolver listens here in every container. */
const ENGINE_RESOLVER = "127.0.0.11";

/** Reads the kernel's socket tables, and opens no connection. Omits containers that have ended. */
export async function findListeners(
  run: Run,
  engine: Pick<EngineNetworks, "container">,
  { hostPorts, containerIds }: ListenerQuery,
  signal: AbortSignal,
): Promise<readonly NetworkFinding[]> {
  const found = new Map([["", await hostListeners(run, new Set(hostPorts), signal)]]);
  for (const id of containerIds) {
    const container = await engine.container(id, signal);
    const all = container && (await readListeners(container.pid, "tcp").catch(() => undefined));
    if (all)
      found.set(
        id,
        all.filter(({ address }) => address !== ENGINE_RESOLVER),
      );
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
  const all = [...(await readListeners("self", "tcp")), ...(await readListeners("self", "udp"))];
  // ss reads the descriptors of every process.
  if (!all.some(({ port }) => ports.has(port))) return [];
  const rows = (await outputOf(run, ["ss", "-Hlnptu"], "", signal)).split("\n");
  return rows.flatMap((row) => {
    const [protocol = "", , , , local = ""] = row.split(/\s+/);
    const port = Number(local.split(":").at(-1));
    const [, program = "", pid] = /\("([ -~]+?)",pid=(\d+)/.exec(row) ?? [];
    if (!ports.has(port) || Number(pid) === ownPid) return [];
    const address = canonicalIp(local.replaceAll(/[[\]]|%.*|:\d+$/g, "")) ?? "::";
    return { protocol, address, port, program };
  });
}

async function readListeners(
  pid: number | "self",
  protocol: keyof typeof ROWS,
): Promise<readonly Listener[]> {
  const path = `/proc/${pid}/net/${protocol}`;
  const ipv6 = await readFile(`${path}6`, "utf8").catch(() => ""); // IPv6 may be disabled.
  const rows = ((await readFile(path, "utf8")) + ipv6).matchAll(ROWS[protocol]);
  return [...rows].map(([, address = "", port = ""]) =>
    makeListener({ protocol, address: addressOf(address), port: parseInt(port, 16) }),
  );
}

function addressOf(hex: string): string {
  const bytes = Buffer.from(hex, "hex");
  if (endianness() === "LE") bytes.swap32();
  if (bytes.length === 4) return bytes.join(".");
  return canonicalIp(bytes.toString("hex").replaceAll(/.{4}(?!$)/g, "$&:")) ?? "::";
}
