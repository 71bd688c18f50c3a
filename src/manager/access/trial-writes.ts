// A trial returns only changes that the leader has seen its own command make.

import type { WriteTx } from "../store/store.ts";
import type { ProjectRecord, Service, Trial } from "../../model/generated/types.ts";
import { serviceNameOf } from "../../model/labels/stack-labels.ts";
import { PROJECTS } from "../replicated-store/records/project-records.ts";
import { specVersionOf } from "../../model/labels/early-pull.ts";
import { precondition } from "../validation/refuse.ts";
import { returnsByDefault } from "../orchestrator/update/bad-release.ts";
import { hasCanary } from "../orchestrator/update/canary-specs.ts";
import { writesStorage } from "../../model/task/shared-storage.ts";
import { durationMs } from "../../model/time.ts";
import { TRIAL_MS, specVersionsOf } from "../../model/projects/trials.ts";

/** Runs a transaction of the command whose release is on trial, and notes the services that it writes. */
export function withTrialWrites<T>(
  tx: WriteTx,
  { name: stack, trial, releases }: ProjectRecord,
  change: (tx: WriteTx) => T,
): T {
  const planned = (releases.at(-1)?.changed ?? []).map((key) => serviceNameOf(stack, key));
  const names = new Set([...Object.keys(trial?.versions ?? {}), ...planned]);
  const before = new Map([...names].map((name) => [name, tx.services.byName(name)]));
  const result = change(tx);
  const project = PROJECTS.get(tx, stack);
  let next = project?.trial;
  if (!project || !next || next.phase === "ended") return result;
  for (const [name, old] of before) {
    const service = tx.services.byName(name);
    if ((service && specVersionOf(service)) === (old && specVersionOf(old))) continue;
    // A cutover must start the services that it has stopped.
    if (next.phase === "failed" && !project.lock?.cutover) precondition(next.verdict[0] ?? "");
    if (old && service && isSuspect(next, old)) {
      const { previousSpec, previousSpecVersion } = old;
      tx.update("service", { ...service, previousSpec, previousSpecVersion });
    }
    next = withWrite(next, name, { old, service, isPlanned: planned.includes(name) });
  }
  if (next !== project.trial) PROJECTS.put(tx, stack, { ...project, trial: next });
  return result;
}

/** True if a return must skip this spec, under which a page is worse. One with data may have changed that. */
function isSuspect({ problem, returnable }: Trial, { spec }: Service): boolean {
  return problem !== "" && returnable.includes(spec.annotations.name) && !writesStorage(spec.task);
}

interface Write extends Readonly<Record<"old" | "service", Service | undefined>> {
  /** False for a mere restart. */
  readonly isPlanned: boolean;
}

function withWrite(trial: Trial, name: string, { old, service, isPlanned }: Write): Trial {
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
    // A step may come long after the one before it.
    phase: trial.phase === "failed" ? "failed" : "open",
    versions: { ...versions, ...specVersionsOf(service ? [service] : []) },
    changed: withName(trial.changed, isChanged),
    // The old versions may need a service that is removed.
    returnable: service ? withName(trial.returnable, isChanged && mayReturn) : [],
    monitorMs: Math.max(trial.monitorMs, Math.ceil(monitorMs)),
  };
}
