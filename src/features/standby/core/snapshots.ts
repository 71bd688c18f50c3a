// A snapshot is named `ROUND-TIME`. Its round is one more than that of the latest snapshot that the leader
// has recorded, its base. So a higher round always has later data, whatever the leaders' clocks say.

/** The complete snapshots of a pool, and whether volumes use it. */
export interface PoolContents {
  readonly snapshots: readonly string[];
  readonly hasVolumes: boolean;
}

export function isSnapshotName(text: string): boolean {
  return /^\d{1,15}-\d{1,15}$/.test(text);
}

export function nextSnapshot(base: string, nowMs: number): string {
  return `${roundOf(base) + 1}-${Math.floor(nowMs)}`;
}

/** Returns the leader's time just before the snapshot. */
export function takenMsOf(snapshot: string): number {
  return Number(snapshot.split("-")[1] ?? 0);
}

/** A pool that was promoted may have writes of its own. After a restore, the record may be older than the pool. */
export function canReceive({ snapshots, hasVolumes }: PoolContents, base: string): boolean {
  if (hasVolumes || (base !== "" && !snapshots.includes(base))) return false;
  return snapshots.every((each) => roundOf(each) <= roundOf(base) + 1);
}

/** A newer leader may have recorded a snapshot of a later round. */
export function keptOnStandby(snapshots: readonly string[], base: string): readonly string[] {
  return snapshots.filter((each) => each === base || roundOf(each) > roundOf(base));
}

/** Returns the newest snapshot that has at least the data of `base`. */
export function snapshotToPromote(snapshots: readonly string[], base: string): string | undefined {
  return base === "" ? undefined : newestOf(keptOnStandby(snapshots, base));
}

export function newestOf(snapshots: readonly string[]): string | undefined {
  return snapshots
    .toSorted((left, right) => roundOf(left) - roundOf(right) || takenMsOf(left) - takenMsOf(right))
    .at(-1);
}

export function roundOf(snapshot: string): number {
  return Number(snapshot.split("-")[0]);
}
