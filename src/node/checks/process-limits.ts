import type { Clock } from "../../system/clock.ts";
import { readKernelFile } from "./kernel-files.ts";

/** The start of a container takes about this many threads. */
const MIN_FREE = 24;
const REREAD_MS = 60_000;

interface Limit {
  readonly max: number;
  readonly used: () => number;
}

/** Returns a check that the host and this daemon's control groups have process IDs left. */
export function processCheck(clock: Clock, root = ""): () => boolean {
  let [limits, readMs]: [readonly Limit[], number] = [[], -Infinity];
  const isReached = ({ max, used }: Limit): boolean => max - used() < MIN_FREE;
  return () => {
    if (clock.monotonicMs() < readMs + REREAD_MS && !limits.some(isReached)) return true;
    [limits, readMs] = [readLimits((path) => readKernelFile(root + path)), clock.monotonicMs()];
    return !limits.some(isReached);
  };
}

function readLimits(read: (path: string) => string): readonly Limit[] {
  const groups = read("/proc/self/cgroup");
  const v1 = /^\d+:pids:(.*)$/m.exec(groups)?.[1];
  const names = (v1 ?? /^0::(.*)$/m.exec(groups)?.[1] ?? "").split("/");
  const ofGroups = names.map((_, depth) => {
    const group = `/sys/fs/cgroup${v1 === undefined ? "" : "/pids"}${names.slice(0, depth + 1).join("/")}`;
    return {
      max: Number(read(`${group}/pids.max`)),
      used: () => Number(read(`${group}/pids.current`)),
    };
  });
  const ofHost = {
    max: Number(read("/proc/sys/kernel/threads-max")),
    used: () => Number(/\/(\d+)/.exec(read("/proc/loadavg"))?.[1]),
  };
  return [ofHost, ...ofGroups].filter(({ max }) => max > 0);
}
