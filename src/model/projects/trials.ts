import type { Trial, ProjectRecord, Service } from "../generated/types.ts";
import { specVersionOf } from "../labels/early-pull.ts";

/** How long a trial lasts after the last step, and how long a page may be worse. */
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

export function specVersionsOf(services: readonly Service[]): Trial["versions"] {
  return Object.fromEntries(
    services.map((each) => [each.spec.annotations.name, specVersionOf(each)]),
  );
}
