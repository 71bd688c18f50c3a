import type { LostRun, ReleaseDependency } from "../generated/types.ts";

/** Returns one entry for each job whose run is missing from a volume that it or its dependencies write. */
export function dueRuns(
  lost: readonly LostRun[],
  dependencies: readonly ReleaseDependency[],
): readonly LostRun[] {
  return [...Map.groupBy(lost, ({ job }) => job)].flatMap(([job, runs]) => {
    const reached = new Set([job]);
    // The iteration also visits the keys that it adds.
    for (const key of reached)
      for (const { service, on } of dependencies) if (service === key) reached.add(on);
    return runs.find(({ writer }) => reached.has(writer)) ?? [];
  });
}
