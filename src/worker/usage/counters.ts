import { readFile } from "node:fs/promises";
import { freemem, loadavg, totalmem } from "node:os";
import {
  makeHostUsage,
  type ContainerStatus,
  type HostUsage,
} from "../../model/generated/types.ts";
import type { DockerHttp } from "../engine/docker/docker-http.ts";

export interface Counters {
  /** 0 if the kernel has no memory controller, as on a Raspberry Pi by default. */
  readonly memory: number;
  /** CPU time since the task started. */
  readonly cpuMs: number;
}

/** USER_HZ is 100 on every architecture that Node.js supports. */
const MS_PER_TICK = 10;

/** Controller, file and pattern of the used memory, its inactive cache, and the CPU time. */
const CGROUP_V1 = [
  ["memory", "memory.usage_in_bytes", /^(\d+)/],
  ["memory", "memory.stat", /^total_inactive_file (\d+)/m],
  ["cpuacct", "cpuacct.usage", /^(\d+)/],
] as const;
const CGROUP_V2 = [
  ["", "memory.current", /^(\d+)/],
  ["", "memory.stat", /^inactive_file (\d+)/m],
  ["", "cpu.stat", /^usage_usec (\d+)/m],
] as const;

/** Counts memory as `docker stats` does. Returns undefined if the engine has no figures. */
export async function containerCounters(
  http: DockerHttp,
  containerId: string,
  signal: AbortSignal,
): Promise<Counters | undefined> {
  const stats = await http.call(
    { path: `/containers/${containerId}/stats?stream=false&one-shot=true` },
    signal,
  );
  const memory = stats.at("memory_stats");
  const cpuMs = stats.at("cpu_stats", "cpu_usage", "total_usage").number() / 1e6;
  if (cpuMs === 0 && !memory.at("usage").exists) return undefined;
  // The first field exists with cgroup v1 only.
  const cache =
    memory.at("stats", "total_inactive_file").number() ||
    memory.at("stats", "inactive_file").number();
  return { memory: Math.max(0, memory.at("usage").number() - cache), cpuMs };
}

/**
 * Like `containerCounters`, for a fraction of the CPU time. Returns undefined if the container's
 * control groups are not visible, as when this daemon runs in a container itself.
 */
export async function cgroupCounters(
  { containerId, pid }: Pick<ContainerStatus, "containerId" | "pid">,
  root = "",
): Promise<Counters | undefined> {
  const read = (path: string): Promise<string> =>
    readFile(`${root}${path}`, "utf8").catch(() => "");
  const groups = (await read(`/proc/${pid}/cgroup`)).split("\n").map((line) => line.split(":"));
  const readGroup = async (controller: string, file: string): Promise<string> => {
    const [, , path = ""] =
      groups.find(([, names]) => names?.split(",").includes(controller)) ?? [];
    // The id guards against a reused pid. The process may have moved to a child of that group.
    const parts = path.split("/");
    const depth = parts.findIndex((part) => part.includes(containerId)) + 1;
    return depth === 0
      ? ""
      : read(`/sys/fs/cgroup/${controller}${parts.slice(0, depth).join("/")}/${file}`);
  };
  const isV1 = groups.some(([, names]) => /memory|cpuacct/.test(names ?? ""));
  const files = isV1 ? CGROUP_V1 : CGROUP_V2;
  const [usage = NaN, cache = NaN, cpu = NaN] = await Promise.all(
    files.map(async ([controller, file, pattern]) =>
      Number(pattern.exec(await readGroup(controller, file))?.[1]),
    ),
  );
  if (Number.isNaN(cpu)) return undefined;
  return { memory: Math.max(0, usage - cache) || 0, cpuMs: cpu / (isV1 ? 1e6 : 1e3) };
}

/** Sums a process and its descendants. Returns undefined if it has exited. Source: proc(5). */
export async function processCounters(pid: number): Promise<Counters | undefined> {
  const read = (name: string): Promise<string> =>
    readFile(`/proc/${pid}/${name}`, "utf8").catch(() => "");
  const stat = await read("stat");
  if (stat === "") return undefined;
  // Fields 14 to 17: user and system time of the process and of its reaped children.
  const ticks = stat
    .slice(stat.lastIndexOf(")") + 2)
    .split(" ")
    .slice(11, 15);
  let cpuMs = ticks.reduce((sum, text) => sum + Number(text) * MS_PER_TICK, 0);
  let memory = Number(/^VmRSS:\s*(\d+)/m.exec(await read("status"))?.[1] ?? 0) * 1024;
  for (const [childPid] of (await read(`task/${pid}/children`)).matchAll(/\d+/g)) {
    const child = await processCounters(Number(childPid));
    cpuMs += child?.cpuMs ?? 0;
    memory += child?.memory ?? 0;
  }
  return { memory, cpuMs };
}

/** On Linux, `freemem` returns MemAvailable, which includes reclaimable caches. */
export function hostUsage(): HostUsage {
  const totalMemory = totalmem();
  const [load = 0] = loadavg();
  return makeHostUsage({ usedMemory: totalMemory - freemem(), totalMemory, load });
}
