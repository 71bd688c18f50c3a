// Tells the failures of a task or release from those that an outage has caused.
import { memoize } from "../../../base/object/memoize.ts";
import type { Service, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { withTaskLabel } from "../../../model/labels/task-cause.ts";
import { isUp } from "../../../model/node/condition.ts";
import { hasReadiness, isTrial } from "../../../model/task/readiness.ts";
import type { Clock } from "../../../system/clock.ts";
import { dependenciesOf } from "../../orchestrator/health/dependencies.ts";
import {
  excuseOf,
  hasJustReturned,
  isAway,
  mayBeExcused,
} from "../../orchestrator/health/outages.ts";
import { releaseDependencies, runningJobOf } from "../../orchestrator/health/release-needs.ts";
import { isWanted } from "../../orchestrator/task-order.ts";
import { isUpdating, type UpdateView } from "../../orchestrator/update/update.ts";
import {
  declaredDependencies,
  openTrialOf,
} from "../../replicated-store/records/project-records.ts";
import type { ReadTx, WriteTx } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import { storedAges } from "../stored-ages.ts";

/** Time for a node to report its tasks, after its return or an election. */
const REPORT_MS = 10_000;

/** Call it before the restart policy counts the task's exit. */
export function excuseExit(tx: WriteTx, taskId: string, ofRelease = releaseLookup(tx)): void {
  const task = tx.tasks.get(taskId);
  const service = task && mayBeExcused(task) ? tx.services.get(task.serviceId) : undefined;
  if (!task || !service) return;
  const excused = withExcuse(tx, service, task, ofRelease);
  if (excused !== task) updateTask(tx, excused);
}

/** Call it before an update judges its tasks. The restart policy has seen those that are no longer wanted. */
export function excuseTrials(tx: WriteTx, { id, spec }: Service): void {
  if (!hasReadiness(spec)) return;
  const ofRelease = releaseLookup(tx);
  for (const task of tx.tasks.ofService(id).filter(isWanted)) excuseExit(tx, task.id, ofRelease);
}

export function withExcuse(
  tx: ReadTx,
  service: Service,
  task: Task,
  ofRelease = releaseLookup(tx),
): Task {
  const dependencies = isTrial(task) ? ofRelease(service) : storedDependencies(tx, service);
  const job = isTrial(task) ? runningJobOf(tx, openTrialOf(tx, service)) : undefined;
  const excuse = job ? `${job} was running` : excuseOf(tx, task, dependencies);
  return withTaskLabel(task, LABELS.excused.key, excuse);
}

/** Remembers an outage briefly: a returning host's tasks seem to run until it has reported them. */
export function outageWatch(
  clock: Clock,
): (tx: ReadTx, service: Service) => Pick<UpdateView, "isInOutage" | "keepsAnswers"> {
  const ageMs = storedAges(clock);
  const electedMs = clock.monotonicMs();
  const seenMs = new WeakMap<Service["spec"], number>();
  return (tx, service) => {
    const ofRelease = releaseLookup(tx);
    return {
      isInOutage(task) {
        const nowMs = clock.monotonicMs();
        const isMissed = (each: Service): boolean =>
          isAway(tx, each) || hasJustReturned(tx, each, task, ageMs);
        if (!isUp(tx.nodes.get(task.nodeId)) || ofRelease(service).some(isMissed))
          seenMs.set(service.spec, nowMs);
        return nowMs - (seenMs.get(service.spec) ?? electedMs) < REPORT_MS;
      },
      keepsAnswers: (task) =>
        ofRelease(service).some(
          (each) => isUpdating(each) || hasJustReturned(tx, each, task, ageMs),
        ),
    };
  };
}

export function storedDependencies(tx: ReadTx, service: Service): readonly Service[] {
  return dependenciesOf(tx, service, declaredDependencies(tx, service));
}

/** A lookup scans all services, so the tasks of one pass share it. */
function releaseLookup(tx: ReadTx): (service: Service) => readonly Service[] {
  return memoize((service: Service) => {
    const trial = openTrialOf(tx, service);
    const declared = trial?.dependencies ?? declaredDependencies(tx, service);
    return releaseDependencies(tx, service, declared, trial);
  });
}
