import { mkdir, readFile, writeFile } from "node:fs/promises";
import { existsSync } from "node:fs";
import type { SickSite } from "./site.ts";

const LIMIT_FILES = { memory: "memory.limit_in_bytes", pids: "pids.max" };
const ROOT = "/sys/fs/cgroup";

/** Puts a host's daemons and containers under one limit. The daemons get the OOM score of their units. */
export async function limitHost(
  site: SickSite,
  hostname: string,
  controller: keyof typeof LIMIT_FILES,
  limit: number | "max",
): Promise<void> {
  const group = `skein-rig/${site.cluster.rig.slot}/${hostname}`;
  const isV1 = existsSync(`${ROOT}/unified`);
  const directory = isV1 ? `${ROOT}/${controller}/${group}` : `${ROOT}/${group}`;
  await mkdir(`${directory}/daemon`, { recursive: true });
  const pids = await readFile(
    `${ROOT}/${isV1 ? "unified" : "."}/${group}/daemon/cgroup.procs`,
    "utf8",
  );
  // A process may have ended since.
  for (const pid of pids.match(/\d+/g) ?? [])
    await Promise.allSettled([
      writeFile(`${directory}/daemon/cgroup.procs`, pid),
      writeFile(`/proc/${pid}/oom_score_adj`, "-500"),
    ]);
  await writeFile(
    `${directory}/${isV1 ? LIMIT_FILES[controller] : `${controller}.max`}`,
    String(limit),
  );
}
