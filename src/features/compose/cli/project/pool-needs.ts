import type { Service } from "../../../../cli/engine-api/service.ts";
import type { PoolNeeds } from "../../../../model/generated/types.ts";
import { poolModeOf } from "../../../../model/task/pool-mode.ts";

/** Describes a service to the leader before it exists, so that its project's pool gets a node that suits it. */
export function poolNeedsOf({
  Labels: labels,
  Mode: kind,
  TaskTemplate: task,
}: Service["Spec"]): PoolNeeds | undefined {
  const mode = poolModeOf(labels);
  if (mode === undefined || !kind?.Replicated) return undefined;
  const total = (each: number | bigint = 0): number =>
    Math.min(Number.MAX_SAFE_INTEGER, Number(each) * Number(kind.Replicated?.Replicas ?? 1));
  return {
    mode,
    volumes: (task.ContainerSpec?.Mounts ?? []).flatMap(({ Type: type, Source: source }) =>
      type === "volume" && source ? source : [],
    ),
    constraints: task.Placement?.Constraints ?? [],
    nanoCpus: total(task.Resources?.Reservations?.NanoCPUs),
    memoryBytes: total(task.Resources?.Reservations?.MemoryBytes),
  };
}
