import { readFile, readdir } from "node:fs/promises";
import { join } from "node:path";
import { POOL_FILE_PREFIX } from "../../model/task/pools.ts";
import { exists } from "../../system/real/files.ts";
import type { BtrfsFacts } from "../diagnosis/host-facts.ts";
import { runToEnd } from "../engine/volumes/programs.ts";

/** Loads no module. `dataDirectory` is the engine's, if that answers. */
export async function probeBtrfs(
  dataDirectory: string | undefined,
  signal: AbortSignal,
): Promise<BtrfsFacts> {
  const [program, module] = await Promise.all([
    runToEnd("btrfs", ["--version"], signal),
    runToEnd("modprobe", ["--dry-run", "btrfs"], signal),
  ]);
  const fileSystems = await readFile("/proc/filesystems", "utf8").catch(() => "");
  const names =
    dataDirectory === undefined
      ? []
      : await readdir(join(dataDirectory, "volumes")).catch(() => []);
  return {
    version: /btrfs-progs v(\S+)/.exec(program.printed)?.[1],
    isInKernel: /\bbtrfs$/m.test(fileSystems) || module.status === 0,
    hasLoopDevices: await exists("/dev/loop-control"),
    hasPools: names.some((name) => name.startsWith(POOL_FILE_PREFIX)),
  };
}
