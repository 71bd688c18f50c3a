import {
  type Cutover,
  type ProjectRecord,
  type Release,
  type ReleaseDependency,
  type DataLoss,
} from "../../../../model/generated/types.ts";
import { LOCK_TTL_MS, awaitsPromotion, hasSucceeded } from "../../../../model/projects/releases.ts";

/** Dependents with `service_started` wait only this long for a service to be healthy, because its check may need them. */
export const HEALTH_GRACE_MS = 10_000;
/** Failures per replica after which a start is given up. An application may crash until its database is ready. */
export const MAX_FAILURES = 3;
/** A stop or start without progress for this long may need a command to repair it. */
const STUCK_MS = 60_000;

/** Returns the spec with which a stopped service starts: its new one, the one before, or none. */
export function outcomeFor(
  { steps }: Cutover,
  name: string,
  isTorn: boolean,
): "new" | "before" | "stopped" {
  const own = steps.filter(({ services }) => services.includes(name));
  if (own.every(({ isDone }) => isDone)) return "new";
  // Neither spec matches data of which only a part has changed.
  return isTorn || own.some(({ isDone }) => isDone) ? "stopped" : "before";
}

/** Returns the services that must run before this one, also through jobs, each with whether it must be healthy. */
export function awaitedBy(
  dependencies: readonly ReleaseDependency[],
  key: string,
): ReadonlyMap<string, boolean> {
  const awaited = new Map([[key, false]]);
  // The iteration also visits the keys that it adds.
  for (const from of awaited.keys()) {
    for (const { on, condition } of dependencies.filter(({ service }) => service === from))
      awaited.set(on, awaited.get(on) === true || condition === "service_healthy");
  }
  awaited.delete(key);
  return awaited;
}

/** True if the last commands were all rollbacks to this release, and one of them has brought its data back. */
export function isAlreadyRewound(releases: readonly Release[], number: number): boolean {
  return releases
    .slice(releases.findLastIndex(({ restored }) => restored !== number) + 1)
    .some((each) => each.isRewound || (each.withData && hasSucceeded(each)));
}

/** Once a restore has replaced the rewound data, the last rollbacks count as ones without data. */
export function withoutReplacedRewinds(
  releases: readonly Release[],
  lossesOf: (volume: string) => readonly DataLoss[] | undefined,
): readonly Release[] {
  const { restored = 0 } = releases.at(-1) ?? {};
  const { point } = releases.find(({ number }) => number === restored) ?? {};
  const isReplaced = (name: string): boolean => {
    const last = lossesOf(name)?.findLast(({ cause }) => cause !== "failover");
    return last !== undefined && last.fromMs !== point?.takenMs;
  };
  if (!isAlreadyRewound(releases, restored) || point?.names.some(isReplaced) !== true)
    return releases;
  return releases.map((each) =>
    each.restored === restored ? { ...each, withData: false, isRewound: false } : each,
  );
}

/** True if not even an admin may take the lock: the services would stay stopped, or their data is changing. */
export function keepsLock(
  { phase, obstacle, updatedMs, adoption }: Cutover,
  nowMs: number,
): boolean {
  // Only the cutover can start Compose again.
  if (adoption && phase !== "done")
    return adoption.isReturning ? obstacle === "" : phase !== "preparing";
  if (phase === "preparing" || phase === "done" || obstacle !== "") return false;
  return phase === "moving" || nowMs - updatedMs < STUCK_MS;
}

/** `silentMs` is the time since the command has last renewed its lock. */
export function adoptionVerdict(
  { lock, releases }: ProjectRecord,
  silentMs: number,
): "wait" | "finish" | "return" {
  const own = releases.find(({ number }) => number === lock?.release);
  if (own && (hasSucceeded(own) || awaitsPromotion(own))) return "finish";
  return lock?.isReleased === false && silentMs < LOCK_TTL_MS ? "wait" : "return";
}
