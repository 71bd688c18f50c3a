import { readFileSync } from "node:fs";
import type { Host } from "../../test/e2e/rig/host.ts";
import { groupOf, joinableDirectory } from "../../test/e2e/rig/processes.ts";

/** Unit of the CPU times in /proc (USER_HZ). */
const TICK_MS = 10;

/** CPU time of a process and its exited children, such as `nft`, also those of its idle shells. */
export function cpuMsOf(pid: number): number {
  const shells = childrenOf(pid, "sh").map(statIfRunning);
  const own = readFileSync(`/proc/${pid}/stat`, "utf8");
  return [own, ...shells].reduce((ms, stat) => ms + cpuMsIn(stat), 0);
}

/** Like `cpuMsOf`, without the process itself. */
export function childrenCpuMsOf(pid: number): number {
  return cpuMsOf(pid) - cpuMsIn(readFileSync(`/proc/${pid}/stat`, "utf8"), 2);
}

/** The running children with that name. */
export function childrenOf(pid: number, name: string): readonly number[] {
  const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [];
  return children.map(Number).filter((child) => statIfRunning(child).includes(` (${name}) `));
}

function statIfRunning(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    return "";
  }
}

/** Adds the first `count` of utime, stime, cutime and cstime. */
function cpuMsIn(stat: string, count = 4): number {
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields.slice(11, 11 + count).reduce((ms, ticks) => ms + Number(ticks) * TICK_MS, 0);
}

/** CPU time of everything on a host except its containers. Needs a mounted cgroup2 hierarchy. */
export async function hostCpuMs({ record }: Host): Promise<number> {
  const directory = await joinableDirectory(groupOf(record.slot, record.name, "daemon"));
  const stat = readFileSync(`${directory}/cpu.stat`, "utf8");
  return Number(/usage_usec (\d+)/.exec(stat)?.[1]) / 1000;
}

/** CPU time of the whole machine. `niced` reveals background jobs that disturbed a run. */
export function machineCpuMs(): { readonly machine: number; readonly niced: number } {
  const [user = 0, niced = 0, system = 0, , , irq = 0, softIrq = 0] = readFileSync(
    "/proc/stat",
    "utf8",
  )
    .split(/\s+/)
    .slice(1, 8)
    .map((ticks) => Number(ticks) * TICK_MS);
  return { machine: user + niced + system + irq + softIrq, niced };
}

let previousCpuUsage = process.cpuUsage();

/** Returns this process's CPU time since the previous call. */
export function takeOwnCpuMs(): number {
  const { user, system } = process.cpuUsage(previousCpuUsage);
  previousCpuUsage = process.cpuUsage();
  return (user + system) / 1000;
}
