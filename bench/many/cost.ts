import { mkdirSync, renameSync, existsSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../test/e2e/rig/shell.ts";
import type { Daemon } from "../../test/e2e/skein/daemon.ts";
import { childrenCpuMsOf, cpuMsOf, hostCpuMs } from "../swarm/cpu-time.ts";

/** Milliseconds, summed over all hosts. */
export interface Cost {
  readonly wall: number;
  /** CPU time of the command line. */
  readonly cli: number;
  readonly skeind: number;
  /** Programs that skeind starts, such as `nft` and restic. */
  readonly programs: number;
  /** `dockerd`, containerd and its shims. */
  readonly engine: number;
}

/** `work` must run this process's only children that exit meanwhile. */
export async function costOf(
  daemons: readonly Daemon[],
  work: () => Promise<unknown>,
): Promise<Cost> {
  const before = await readCounters(daemons);
  await work();
  const after = await readCounters(daemons);
  return mapCost((key) => after[key] - before[key]);
}

export function mapCost(valueOf: (key: keyof Cost) => number): Cost {
  return {
    wall: valueOf("wall"),
    cli: valueOf("cli"),
    skeind: valueOf("skeind"),
    programs: valueOf("programs"),
    engine: valueOf("engine"),
  };
}

async function readCounters(daemons: readonly Daemon[]): Promise<Cost> {
  const sum = (values: readonly number[]): number => values.reduce((all, each) => all + each, 0);
  const withPrograms = sum(daemons.map(({ pid }) => cpuMsOf(pid)));
  const programs = sum(daemons.map(({ pid }) => childrenCpuMsOf(pid)));
  const hosts = sum(await Promise.all(daemons.map(({ host }) => hostCpuMs(host))));
  const cli = childrenCpuMsOf(process.pid);
  const engine = hosts - withPrograms - cli;
  return { wall: performance.now(), cli, skeind: withPrograms - programs, programs, engine };
}

/** Runs `work` under the profiler of `profiler.ts`, and keeps a profile of each daemon. */
export async function profile(
  daemons: readonly Daemon[],
  directory: string,
  work: () => Promise<unknown>,
): Promise<void> {
  for (const { pid } of daemons) process.kill(pid, "SIGUSR2");
  await work();
  for (const { pid } of daemons) process.kill(pid, "SIGUSR2");
  mkdirSync(directory, { recursive: true });
  for (const { name, pid } of daemons) {
    const written = join(directory, "..", `${pid}.cpuprofile`);
    await until(`${name} has written its profile`, () => existsSync(written));
    renameSync(written, join(directory, `${name}.cpuprofile`));
  }
}
