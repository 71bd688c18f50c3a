import {
  Release_Result,
  type ProjectRecord,
  type Release,
  type ReleaseDependency,
} from "../generated/types.ts";
import { listNames } from "../../base/text.ts";

const { INTERRUPTED, SUCCEEDED, FAILED, CANARY, RUNNING } = Release_Result;

const MAX_RELEASES = 10;
/** A lock expires this long after its last renewal. */
export const LOCK_TTL_MS = 30_000;
/** A rollback gives up at most this much more of the writes, to undo code that ran before its release. */
export const EARLY_MS = 3_600_000;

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

/** True if the release needs no further `up` once its canaries are promoted. */
export function awaitsPromotion({ result, deferred }: Release): boolean {
  return result === CANARY && deferred.length === 0;
}

/** True if a rollback could return to the release, and the end of its data is not recorded yet. */
export function awaitsPoint(release: Release): boolean {
  return hasSucceeded(release) && release.point === undefined;
}

export function lostLockText(name: string): string {
  return `this command has lost the lock of project ${name}: run it again`;
}

/**
 * Returns the release that `next` displaces. A series of failures keeps the last success, and a deployer's
 * series keeps what an admin's rollback needs.
 */
export function nextToExpire(
  releases: readonly Release[],
  next?: Pick<Release, "isByDeployer">,
): Release | undefined {
  if (releases.length < MAX_RELEASES) return undefined;
  const own = next?.isByDeployer === true ? releases.filter((each) => !each.isByDeployer) : [];
  const kept = [releases, own].map((each) => each.findLast(hasSucceeded));
  return releases.find((each) => ![...kept, rollbackTargets(own)[0]].includes(each));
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
  if (author === "") return "unknown";
  return caller.startsWith("local:") ? author : `${author} (${caller})`;
}

/** Returns the default targets, newest first. An unfinished rollback is repeated, and undone releases are omitted. */
export function rollbackTargets(releases: readonly Release[]): readonly Release[] {
  const newest = releases.at(-1);
  if (newest && newest.restored > 0 && !hasSucceeded(newest))
    return releases.filter(({ number }) => number === newest.restored);
  const targets: Release[] = [];
  let restored = Infinity;
  for (const each of releases.filter(hasSucceeded).toReversed()) {
    if (each.number > restored) continue;
    if (each !== newest && each.number < restored) targets.push(each);
    restored = each.restored || restored;
  }
  return targets;
}

export function changesOf({ restored, changed, author, withData }: Release): string {
  if (author === "") return "deployed before the first record";
  return restored > 0
    ? `rollback to ${restored}${withData ? " with data" : ""}`
    : listNames(changed);
}

/** Kahn's algorithm. */
export function hasCycle(dependencies: readonly ReleaseDependency[]): boolean {
  const targets = new Map<string, string[]>();
  const dependentCounts = new Map<string, number>();
  for (const { service, on } of dependencies) {
    if (!targets.get(service)?.push(on)) targets.set(service, [on]);
    dependentCounts.set(on, (dependentCounts.get(on) ?? 0) + 1);
  }
  const free = [...targets.keys()].filter((key) => !dependentCounts.has(key));
  for (const key of free) {
    for (const on of targets.get(key) ?? []) {
      dependentCounts.set(on, (dependentCounts.get(on) ?? 0) - 1);
      if (dependentCounts.get(on) === 0) free.push(on);
    }
  }
  return [...dependentCounts.values()].some((count) => count > 0);
}
