import type { Disk } from "../../model/generated/types.ts";
import { gauge, type MetricFamily } from "../../system/metrics.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import { distinctDisks, measureDisks } from "../../worker/engine/disks/measure.ts";

/** Sends no request to the engine, which a full disk may have stopped. */
export async function nodeDisks(engine: Engine, stateDirectory: string): Promise<readonly Disk[]> {
  const disks = (await engine.disks?.()) ?? [];
  const state = await measureDisks([{ use: "state", path: stateDirectory }]);
  return distinctDisks([...disks.filter(({ use }) => use === "engine"), ...state, ...disks]);
}

const GAUGES = [
  ["skein_disk_free_bytes", "Free space of a file system.", "free"],
  ["skein_disk_size_bytes", "Size of a file system, without reserved blocks.", "total"],
  ["skein_disk_free_inodes", "Free inodes of a file system.", "freeInodes"],
  ["skein_disk_inodes", "Inodes of a file system, or 0 without a fixed number.", "totalInodes"],
] as const;

export function diskMetrics(disks: readonly Disk[]): readonly MetricFamily[] {
  return GAUGES.map(([name, help, field]) =>
    gauge(
      name,
      help,
      disks.map((disk) => [{ use: disk.use, path: disk.path }, disk[field]]),
    ),
  );
}
