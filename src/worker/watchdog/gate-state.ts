import { readFileSync, readlinkSync } from "node:fs";
import { hrtime } from "node:process";

export interface GatedProcess {
  readonly containerId: string;
  readonly pid: number;
}

/** The daemon's record of a gate, which the watchdog reads. */
export interface GateState extends GatedProcess {
  /** See `ContainerNetwork`. */
  readonly identity: string;
  /** The latest `awakeTimeMs` at which the gate closes. */
  readonly closesAtMs: number;
}

export interface ContainerNetwork {
  /** Without loopback. */
  readonly devices: readonly string[];
  /** Changes with the process, and whenever an interface is added or replaced. */
  readonly identity: string;
}

/** Like the kernel's timers, it excludes time spent in suspend. All processes share it. */
export function awakeTimeMs(): number {
  return Number(hrtime.bigint() / 1_000_000n);
}

/** Returns undefined if the process has ended, or has no network of its own. */
export function networkOf({ containerId, pid }: GatedProcess): ContainerNetwork | undefined {
  const read = (name: string): string => readFileSync(`/proc/${pid}/${name}`, "utf8");
  try {
    const namespace = readlinkSync(`/proc/${pid}/ns/net`);
    if (!read("cgroup").includes(containerId) || namespace === readlinkSync("/proc/self/ns/net"))
      return undefined;
    const devices = (read("net/dev").match(/[^\s:]+(?=:)/g) ?? []).filter((name) => name !== "lo");
    // Only this list has the interfaces' indexes.
    const indexes = new Set(read("net/dev_mcast").match(/^\d+/gm));
    return { devices, identity: [pid, namespace, ...devices, ...indexes].join(" ") };
  } catch {
    return undefined;
  }
}

/** False after a suspend of the host, a restart of the container, or a change of its interfaces. */
export function isClosed(gate: GateState | undefined): boolean {
  return !!gate && gate.closesAtMs <= awakeTimeMs() && networkOf(gate)?.identity === gate.identity;
}
