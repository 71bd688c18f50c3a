import type { Service, Trial } from "../../../model/generated/types.ts";
import { TRIAL_MS, specVersionsOf } from "../../../model/projects/trials.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { durationMs } from "../../../model/time.ts";
import { returnsByDefault } from "./bad-release.ts";
import { hasCanary } from "./canary-specs.ts";

/**
 * True if a rollback must skip the service's present spec, because a page has become worse under
 * it. A spec that writes data is never skipped: the data may no longer suit the one before it.
 */
export function isSuspect({ problem, returnable }: Trial, { spec }: Service): boolean {
  return problem !== "" && returnable.includes(spec.annotations.name) && !writesStorage(spec.task);
}

interface Write extends Readonly<Record<"old" | "service", Service | undefined>> {
  /** False if the release only restarts the service. */
  readonly isPlanned: boolean;
}

/** Records that the release's command has created, updated or removed the service `name`. */
export function withWrite(trial: Trial, name: string, { old, service, isPlanned }: Write): Trial {
  const { [name]: _old, ...versions } = trial.versions;
  const withName = (names: readonly string[], isIn: boolean): readonly string[] =>
    names.filter((each) => each !== name).concat(isIn ? name : []);
  const mayReturn =
    !!old &&
    !!service &&
    returnsByDefault(service.spec) &&
    !hasCanary(service) &&
    !trial.away.includes(name);
  const isChanged = !!service && (isPlanned || trial.changed.includes(name));
  const monitorMs = isChanged ? durationMs(service.spec.update?.monitor, 0) || TRIAL_MS : 0;
  return {
    ...trial,
    // A trial that has passed opens again: the command's steps may be far apart.
    phase: trial.phase === "failed" ? "failed" : "open",
    versions: { ...versions, ...specVersionsOf(service ? [service] : []) },
    changed: withName(trial.changed, isChanged),
    // After a removal, no earlier change is rolled back: the old specs may need the removed service.
    returnable: service ? withName(trial.returnable, isChanged && mayReturn) : [],
    monitorMs: Math.max(trial.monitorMs, Math.ceil(monitorMs)),
  };
}
