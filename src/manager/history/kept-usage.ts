import type { UsageSample } from "../../model/board/details.ts";
import type { UsageTotal } from "../../model/generated/types.ts";
import type { KeptSamples } from "./kept-samples.ts";

const SERIES = "usage";

export function keepUsage(samples: KeptSamples, atMs: number, totals: readonly UsageTotal[]): void {
  const rows = totals
    .filter(({ tasks, disk }) => tasks > 0 || disk !== undefined)
    .map(
      ({ id, tasks, memory, cpus, maxMemory, maxCpus }) =>
        [id, [tasks, memory, cpus, maxMemory, maxCpus]] as const,
    );
  samples.add(SERIES, atMs, rows);
}

/** Puts the kept samples of a service or node before its recent ones. */
export async function withKeptUsage(
  samples: KeptSamples | undefined,
  id: string,
  recent: readonly UsageSample[],
): Promise<readonly UsageSample[]> {
  const kept = (await samples?.read(SERIES, id)) ?? [];
  return kept
    .filter(({ atMs }) => atMs < (recent[0]?.atMs ?? Infinity))
    .map(
      ({
        atMs,
        values: [tasks = 0, memory = 0, cpus = 0, maxMemory = 0, maxCpus = 0],
      }): UsageSample => ({ atMs, tasks, memory, cpus, maxMemory, maxCpus }),
    )
    .concat(recent);
}
