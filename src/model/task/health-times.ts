import type { Task } from "../generated/types.ts";
import { LABELS } from "../labels/table.ts";
import { durationMs } from "../time.ts";
import { awaitsFirstHealth, hasTraefikRoute, isProjectServer } from "./project-habits.ts";

/** Docker's default for both the interval and the timeout of a check. */
export const DEFAULT_CHECK_MS = 30_000;
/** The leader renews a verdict at this interval. */
export const VERDICT_RENEWAL_MS = 45_000;
/** Without a renewal for this long, a node stops an unhealthy task. */
export const VERDICT_VALID_MS = 120_000;
/** A leader that sends no first verdict within this time is of an earlier release. */
export const FIRST_VERDICT_MS = 15_000;

const EARLY_PAUSE = { minMs: 1000, maxMs: 5000 };

/** Managers do not know the interval that an image declares. */
export function checkIntervalMs({ spec }: Task): number {
  return durationMs(spec.container?.healthcheck?.interval, 0) || DEFAULT_CHECK_MS;
}

/** True if the node runs the task's check ahead of the engine. */
export function isCheckedEarly(task: Task): boolean {
  // On empty data, a database first runs a temporary server, which passes the usual checks.
  const hasRunBefore = [LABELS.createdBecause, LABELS.requiredVolumes].some((label) =>
    label.isSet(task.annotations.labels),
  );
  return allowsEarlyChecks(task) && (hasRunBefore || !awaitsFirstHealth(task));
}

/** Returns the pause before the next early check of a container that has run for `ageMs`. */
export function earlyPauseMs({ spec }: Task, ageMs: number): number {
  const { minMs, maxMs } = EARLY_PAUSE;
  const chosenMs = durationMs(spec.container?.healthcheck?.startInterval, 0);
  return Math.max(minMs, chosenMs || Math.min(ageMs / 4, maxMs));
}

/** Returns the time from the start of the task's replacement to its first check. */
export function firstCheckMs(task: Task): number {
  const earlyMs = allowsEarlyChecks(task) ? earlyPauseMs(task, 0) : Infinity;
  return Math.min(earlyMs, checkIntervalMs(task));
}

/** Traefik ignores a container until the engine's own check passes, so its predecessor must serve until then. */
function allowsEarlyChecks(task: Task): boolean {
  return isProjectServer(task) && !hasTraefikRoute(task.spec.container?.labels);
}
