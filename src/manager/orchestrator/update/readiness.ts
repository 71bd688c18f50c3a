import {
  type Service,
  type Task,
  TaskState,
  UpdateConfig_FailureAction,
  UpdateStatus_UpdateState,
  type Trial,
} from "../../../model/generated/types.ts";
import { specVersionOf } from "../../../model/labels/early-pull.ts";
import { updateLimitMs } from "../../../model/labels/service-options.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { isUp } from "../../../model/node/condition.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import {
  ANSWERS,
  type Readiness,
  type TaskProbe,
  answerOf,
  awaitsAnswers,
  bestAnswerTo,
  hasMainAnswers,
  hasReadiness,
  isTrial,
  lesserAnswer,
  probeReportOf,
  probesOf,
  readinessOf,
  reportedPage,
  ANY_PORT,
} from "../../../model/task/readiness.ts";
import { writesStorage } from "../../../model/task/shared-storage.ts";
import { isDirty } from "../dirty.ts";
import { type ClusterView, tasksInSlotOf } from "../explain/cluster-view.ts";
import { works } from "../health/outages.ts";
import { currentUpdateConfig } from "../moves/replacement.ts";
import {
  createdAtMs,
  isServing,
  isWanted,
  newestOf,
  stateOf,
  hasSpecVersion,
} from "../task-order.ts";
import type { PullsView } from "./early-pulls.ts";
import { type SlotsView, type UpdateSlot, isUpdating } from "./update-slots.ts";
import { pageWorks } from "../../../model/proxy/page.ts";
import { wroteNothing } from "./bad-release.ts";

/** Covers two probes that get no answer. After it, the task's earlier answers count. */
const REPORT_LIMIT_MS = 12_000;

interface ProjectView extends ClusterView {
  readonly services: ClusterView["services"] & { all(): readonly Service[] };
}

/** A new task must answer as well as the one that it replaces. `service` has the new task's spec. */
export function firstReadiness(view: ProjectView, service: Service, task: Task): Readiness {
  const probes = probesOf(service.spec, view.services.all());
  if (!hasReadiness(service.spec)) return { probes };
  const slotTasks = tasksInSlotOf(view, task);
  const isOutdated = (other: Task): boolean => isDirty(service, other, undefined);
  const old = slotTasks.find((each) => stateOf(each) === TaskState.RUNNING && isOutdated(each));
  if (old) {
    const worked = probes.length > 0 ? hasWorked(old) : hasWorkingSite(view, service);
    const needed = withNeeds(probes, old, (probe) => barOf(old, probe));
    return { probes: needed, isTrial: worked || undefined };
  }
  const last = newestOf(slotTasks);
  if (
    last &&
    isTrial(last) &&
    service.updateStatus?.state !== UpdateStatus_UpdateState.ROLLBACK_STARTED
  ) {
    // Nothing returns by itself past an earlier trial that may have changed the data.
    const mayReturn = !isOutdated(last) || !writesStorage(last.spec);
    return {
      probes: withNeeds(probes, last, (probe) => probe),
      isTrial: mayReturn || undefined,
    };
  }
  // Without another replica, a wait would help no visitor.
  const replica = probes[0] && view.tasks.ofService(service.id).find((each) => works(view, each));
  if (!replica) return { probes };
  // Errors of the same code come from elsewhere, as from its database.
  const needsOf = (probe: TaskProbe): Bar =>
    isOutdated(replica)
      ? barOf(replica, probe)
      : { needs: lesserAnswer(answerOf(replica, probe), ANSWERS.responds) };
  return { probes: withNeeds(probes, replica, needsOf) };
}

/** Follows changes of routes, ends a trial with its update, and ends the wait for answers at the update limit. */
export function nextReadiness(
  view: ProjectView,
  service: Service,
  task: Task,
  ageMs: PullsView["ageMs"],
): Readiness {
  const before = readinessOf(task);
  const isOutdated = (other: Task): boolean => isDirty(service, other, undefined);
  if (isOutdated(task)) return before;
  const isOverdue =
    awaitsAnswers(task) &&
    ageMs(task, createdAtMs(task)) >= updateLimitMs(service) &&
    (currentUpdateConfig(service)?.failureAction === UpdateConfig_FailureAction.CONTINUE ||
      (!isUpdating(service) &&
        !view.tasks.ofService(service.id).some((each) => isWanted(each) && isOutdated(each))));
  // Once the task has passed, its page is no longer compared with that of its predecessor.
  const hasPassed = isServing(task) && !before.isLate && !isUpdating(service);
  const needsOf = (probe: TaskProbe): Bar => (hasPassed ? { needs: probe.needs } : probe);
  const own = withNeeds(probesOf(service.spec, view.services.all()), task, needsOf);
  const awaitsPort =
    before.probes[0]?.port === ANY_PORT.port && answerOf(task, ANY_PORT) < ANY_PORT.needs;
  const probes = own.length === 0 && awaitsPort && hasReadiness(service.spec) ? [ANY_PORT] : own;
  const lacksAnswer =
    probes.some((each) => answerOf(task, each) < each.needs) &&
    !hasMainAnswers(probes, (each) => answerOf(task, each));
  const isOver = !hasReadiness(service.spec) || (isServing(task) && !isUpdating(service));
  return {
    ...before,
    probes,
    isLate: isOverdue || (before.isLate === true && lacksAnswer) || undefined,
    isTrial: isOver ? undefined : before.isTrial,
  };
}

/** Adds what a release's trial asks of a task with the service's present spec. */
export function readinessOnTrial(
  trial: Trial | undefined,
  service: Service,
  task: Task,
  readiness: Readiness,
): Readiness {
  if (!trial) return { ...readiness, watchRound: undefined };
  const { name } = service.spec.annotations;
  const isNew =
    hasSpecVersion(task, service.specVersion) && trial.versions[name] === specVersionOf(service);
  if (!isNew || !trial.returnable.includes(name)) return readiness;
  // A service without routes or ports must listen before it takes over, if its old container did.
  const awaitsPort =
    readiness.probes.length === 0 &&
    stateOf(task) === TaskState.NEW &&
    pageWorks(trial.pages[name]);
  return { ...readiness, isTrial: true, ...(awaitsPort && { probes: [ANY_PORT] }) };
}

/** True if an earlier task of this spec and slot may have changed the data. The store keeps only the last few. */
export function followsWrites(view: ClusterView, task: Task): boolean {
  const last = writesStorage(task.spec) ? newestOf(tasksInSlotOf(view, task)) : undefined;
  if (!last || !isTrial(last) || last.spec.container?.image !== task.spec.container?.image)
    return false;
  return !wroteNothing(last);
}

/** Returns the slot's old tasks that the update has yet to ask whether they still work. */
export function unaskedTasks({ dirty }: UpdateSlot, view: SlotsView): readonly Task[] {
  const round = specVersionOf(view.service);
  return dirty.filter((task) => canAnswer(task, view) && readinessOf(task).round !== round);
}

/** `keepsAnswers` is true for a task whose present errors would say nothing about the site. */
export function awaitsOldAnswers(
  { dirty }: UpdateSlot,
  view: PullsView & { readonly keepsAnswers?: (task: Task) => boolean },
): boolean {
  const wanted = specVersionOf(view.service);
  return dirty.some((task) => {
    if (!canAnswer(task, view) || probeReportOf(task.status).round === wanted) return false;
    const { round, askedMs = 0 } = readinessOf(task);
    if (round === wanted) return view.ageMs(task, askedMs) < REPORT_LIMIT_MS;
    return view.keepsAnswers?.(task) !== true;
  });
}

function canAnswer(task: Task, { service, findNode }: SlotsView): boolean {
  if (!hasReadiness(service.spec) || !isServing(task)) return false;
  const node = findNode(task.nodeId);
  return readinessOf(task).probes.length > 0 && isUp(node) && hasFeature(node, FEATURES.probes);
}

/** The answer and the page that a new task must match. */
type Bar = Pick<TaskProbe, "needs" | "before">;

function barOf(task: Task, probe: TaskProbe): Bar {
  return { needs: answerOf(task, probe), before: reportedPage(task, probe) };
}

function withNeeds(
  probes: readonly TaskProbe[],
  other: Task,
  needsOf: (counterpart: TaskProbe) => Bar,
): readonly TaskProbe[] {
  const known = readinessOf(other).probes;
  const isGone = (old: TaskProbe): boolean =>
    probes.every(({ name, port }) => name !== old.name && port !== old.port);
  return probes.map((probe) => {
    const counterpart =
      known.find(({ name }) => name === probe.name) ??
      known.find(({ port }) => port === probe.port) ??
      known.find((old) => old.request && probe.request && isGone(old));
    if (!counterpart) return probe;
    const { needs, before } = needsOf(counterpart);
    return {
      ...probe,
      needs: lesserAnswer(needs, bestAnswerTo(probe)),
      // Pages are compared only within one route: a new route may have none.
      before: counterpart.name === probe.name ? before : undefined,
    };
  });
}

function hasWorked(task: Task): boolean {
  return readinessOf(task).probes.some((probe) => answerOf(task, probe) >= bestAnswerTo(probe));
}

/** An application may name the services that it needs only in its code, so all of its project count. */
function hasWorkingSite(view: ProjectView, service: Service): boolean {
  const stackOf = ({ spec }: Service): string | undefined => spec.annotations.labels[STACK_LABEL];
  return view.services
    .all()
    .filter((each) => stackOf(each) === stackOf(service) && probesOf(each.spec).length > 0)
    .some(({ id }) => view.tasks.ofService(id).some((task) => isServing(task) && hasWorked(task)));
}
