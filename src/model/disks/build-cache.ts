// BuildKit's cache records have no owner. Skein's are those that were created, and last used, while
// it was building.

/** Wall-clock times of the node whose engine ran the build. */
export interface Build {
  readonly startMs: number;
  readonly endMs: number;
}

export interface CacheRecord {
  readonly id: string;
  readonly createdMs: number;
  readonly usedMs: number;
  /** True if it is in use, or an image has the same layer. Its removal would free nothing. */
  readonly isHeld: boolean;
}

/** Returns the IDs of Skein's own records, grouped by the build that used them last, oldest first. */
export function ownCacheByBuild(
  records: readonly CacheRecord[],
  builds: readonly Build[],
): readonly (readonly string[])[] {
  const buildAt = (ms: number): Build | undefined =>
    builds.findLast(({ startMs, endMs }) => startMs <= ms && ms <= endMs);
  const groups = new Map(builds.map((build) => [build, [] as string[]]));
  for (const { id, createdMs, usedMs, isHeld } of records) {
    const user = isHeld || !buildAt(createdMs) ? undefined : buildAt(usedMs);
    if (user) groups.get(user)?.push(id);
  }
  return [...groups.values()].filter((ids) => ids.length > 0);
}
