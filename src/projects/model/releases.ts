import { Release_Result, type ProjectRecord, type Release } from "../../model/generated/types.ts";

const { INTERRUPTED, SUCCEEDED, FAILED, CANARY, RUNNING } = Release_Result;

export const MAX_RELEASES = 10;
/** A lock expires this long after its last renewal. */
export const LOCK_TTL_MS = 30_000;

export const RESULTS = {
  interrupted: INTERRUPTED,
  succeeded: SUCCEEDED,
  failed: FAILED,
  canary: CANARY,
  running: RUNNING,
} as const;

export function resultOf({ result }: Release): string {
  return Object.entries(RESULTS).find(([, each]) => each === result)?.[0] ?? "unknown";
}

export function hasSucceeded({ result }: Release): boolean {
  return result === SUCCEEDED;
}

/** Returns the release that the next one displaces. A series of failures keeps the last success. */
export function nextToExpire(releases: readonly Release[]): Release | undefined {
  if (releases.length < MAX_RELEASES) return undefined;
  return releases.find((each) => each !== releases.findLast(hasSucceeded));
}

/** Returns the record as clients see it. */
export function reportedRecord(record: ProjectRecord, isLocked: boolean): ProjectRecord {
  const lock = isLocked ? record.lock : undefined;
  const releases = record.releases.map((each) =>
    each.result === RUNNING && each.number !== lock?.release
      ? { ...each, result: INTERRUPTED }
      : each,
  );
  return { ...record, releases, lock };
}

/** The client states the author, so an authenticated name is shown beside it. */
export function authorOf({ author, caller }: Pick<Release, "author" | "caller">): string {
  return caller.startsWith("local:") ? author : `${author} (${caller})`;
}
