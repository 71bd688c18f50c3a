import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { unlessExhausted } from "../exhaustion.ts";

const CGROUPS = "/sys/fs/cgroup";

/**
 * Cancels a freeze that the engine has not recorded. With cgroup v2, runc gives up on a process that
 * waits for the disk, but leaves the request in place, and the kernel completes it later.
 * Source: opencontainers/cgroups, fs2/freezer.go.
 */
export async function thaw(containerId: string, pid: number): Promise<void> {
  const groups = await readFile(`/proc/${pid}/cgroup`, "utf8").catch(unlessExhausted(""));
  // The container's first process may have moved into a group below.
  const group = new RegExp(`^0::(/.*${containerId}[^/\\n]*)`, "m").exec(groups)?.[1];
  if (group === undefined) return;
  const file = join(CGROUPS, group, "cgroup.freeze");
  if ((await readFile(file, "utf8").catch(unlessExhausted(""))).trim() === "1")
    await writeFile(file, "0");
}
