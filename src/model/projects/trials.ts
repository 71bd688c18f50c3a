import type { Trial, ProjectRecord, Service } from "../generated/types.ts";
import { specVersionOf } from "../labels/early-pull.ts";
import { hasSucceeded } from "./releases.ts";

/** How long the leader watches a release's pages after its last step, and how long one may be broken. */
export const TRIAL_MS = 30_000;

export function isOpenTrial(
  trial: Trial | undefined,
): trial is Trial & { readonly phase: "asking" | "open" } {
  return trial?.phase === "asking" || trial?.phase === "open";
}

/** Returns the trial of the release that the lock's holder has begun. */
export function ownTrialOf({ trial, lock }: ProjectRecord): Trial | undefined {
  return trial?.release === lock?.release ? trial : undefined;
}

export function endedTrial({ trial }: ProjectRecord): Trial | undefined {
  return isOpenTrial(trial) || trial?.phase === "passed" ? { ...trial, phase: "ended" } : trial;
}

/** Returns the changed services whose release has not proved itself, so that the next one is judged with them. */
export function unprovenServices({
  trial,
  releases,
}: Pick<ProjectRecord, "trial" | "releases">): readonly string[] {
  const last = releases.at(-1);
  if (!trial || trial.release !== last?.number) return [];
  const isUnfinished = isOpenTrial(trial) && !hasSucceeded(last);
  if (!isUnfinished && trial.phase !== "failed" && trial.problem === "") return [];
  return trial.changed.filter((name) => !trial.returned.includes(name));
}

export function specVersionsOf(services: readonly Service[]): Trial["versions"] {
  return Object.fromEntries(
    services.map((each) => [each.spec.annotations.name, specVersionOf(each)]),
  );
}
