// When a release fails its trial, the leader rolls back only the services that the release's own
// command has written. So each transaction of that command is recorded in the trial.

import type { WriteTx } from "../store/store.ts";
import type { ProjectRecord } from "../../model/generated/types.ts";
import { serviceNameOf } from "../../model/labels/stack-labels.ts";
import { PROJECTS } from "../replicated-store/records/project-records.ts";
import { specVersionOf } from "../../model/labels/early-pull.ts";
import { precondition } from "../validation/refuse.ts";
import { isSuspect, withWrite } from "../orchestrator/update/trial-changes.ts";

/** Runs `change`, and records the services that it writes. Refuses them after the trial has failed. */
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
