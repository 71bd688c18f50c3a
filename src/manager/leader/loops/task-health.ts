import type { Service, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { withLabelValue } from "../../../model/labels/task-cause.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { routesOf } from "../../../model/proxy/routes.ts";
import { troubleOf, verdictText } from "../../../model/task/health.ts";
import { isOfProject, isProjectServer } from "../../../model/task/project-habits.ts";
import { awaitsAnswers, readinessText, readinessOf } from "../../../model/task/readiness.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { OUTAGE_MARGIN_MS, mayBeExcused } from "../../orchestrator/health/outages.ts";
import { judgeHealth } from "../../orchestrator/health/verdicts.ts";
import { isServing, reachedAtMs, isWanted, stateOf } from "../../orchestrator/task-order.ts";
import type { PullsView } from "../../orchestrator/update/early-pulls.ts";
import { nextReadiness, readinessOnTrial } from "../../orchestrator/update/readiness.ts";
import { MAX_WRITES, type ReadTx } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { storedAges } from "../stored-ages.ts";
import { storedDependencies, withExcuse } from "./outages.ts";
import { resumeUpdate } from "./update-status.ts";
import { openTrialOf } from "../../replicated-store/records/project-records.ts";

/** A verdict also depends on nodes, other services and the time. */
const POLL_MS = 1000;

/** Judges running tasks that fail their checks or do not answer, and excuses exits during an outage. */
export function taskHealth({ clock }: LoopDeps): Reconciler {
  const ageMs = storedAges(clock);
  const polled = new Set<string>();
  const isRecentExit = (task: Task): boolean =>
    mayBeExcused(task) && ageMs(task, reachedAtMs(task)) < OUTAGE_MARGIN_MS;
  const isOpen = (task: Task): boolean =>
    troubleOf(task) !== undefined || isRecentExit(task) || (isWanted(task) && awaitsAnswers(task));
  const labelled = (tx: ReadTx, task: Task, verdict?: string): Task =>
    withReadiness(tx, withLabels(tx, task, verdict), ageMs);
  const keyOf = (task: Task, tx: ReadTx): string | undefined =>
    polled.has(task.serviceId) || isOpen(task) || labelled(tx, task) !== task
      ? task.serviceId
      : undefined;
  return {
    name: "health",

    resyncKeyOf: keyOf,

    keysFor(change, tx) {
      if (change.kind === "service")
        return routedPorts(change.object) === undefined &&
          !isOfProject(change.object.spec.annotations)
          ? []
          : [change.object.id];
      const key = change.kind === "task" ? keyOf(change.object, tx) : undefined;
      return key === undefined ? [] : [key];
    },

    reconcile(tx, serviceId) {
      polled.delete(serviceId);
      const service = tx.services.get(serviceId);
      if (!service) return undefined;
      const tasks = tx.tasks.ofService(serviceId);
      if (tasks.some(isOpen)) polled.add(serviceId);
      const dependencies = polled.has(serviceId) ? storedDependencies(tx, service) : [];
      const nowMs = clock.wallMs();
      const verdicts = judgeHealth({ cluster: tx, service, dependencies, nowMs, ageMs });
      const changed = tasks.flatMap((task) => {
        const verdict = verdicts.get(task.id);
        const next = isRecentExit(task)
          ? withExcuse(tx, service, task)
          : labelled(tx, task, verdict && verdictText(verdict));
        return next === task ? [] : next;
      });
      if (changed.some((task) => hasAnsweredLate(tx, task))) resumeUpdate(tx, service);
      for (const task of changed.slice(0, MAX_WRITES)) updateTask(tx, task);
      if (changed.length > MAX_WRITES) return 0;
      return polled.has(serviceId) ? POLL_MS : undefined;
    },
  };
}

function hasAnsweredLate(tx: ReadTx, next: Task): boolean {
  const before = tx.tasks.get(next.id);
  return !!before && readinessOf(before).isLate === true && !readinessOf(next).isLate;
}

/** A change of routes or replicas replaces no task, so the node cannot take the ports from the task's spec. */
function withLabels(tx: ReadTx, task: Task, verdict: string | undefined): Task {
  if (!isServing(task)) return task;
  const ports = routedPorts(tx.services.get(task.serviceId));
  const isWatched =
    ports !== undefined && hasFeature(tx.nodes.get(task.nodeId), FEATURES.taskHealth);
  const judged = withLabelValue(task, LABELS.healthVerdict.key, verdict);
  return withLabelValue(judged, LABELS.watchedPorts.key, isWatched ? ports : undefined);
}

function withReadiness(tx: ReadTx, task: Task, ageMs: PullsView["ageMs"]): Task {
  const isLive = isProjectServer(task) && isWanted(task) && !isTerminal(stateOf(task));
  const service = isLive ? tx.services.get(task.serviceId) : undefined;
  if (!service) return task;
  const next = nextReadiness(tx, service, task, ageMs);
  const text = readinessText(readinessOnTrial(openTrialOf(tx, service), service, task, next));
  return withLabelValue(task, LABELS.readiness.key, text);
}

/** Returns undefined unless the proxy can choose among replicas. */
function routedPorts(service: Service | undefined): string | undefined {
  const spec = service?.spec;
  if (!spec?.global && (spec?.replicated?.replicas ?? 0) <= 1) return undefined;
  const routes = routesOf(spec);
  return routes.length > 0 ? [...new Set(routes.map(({ port }) => port))].join() : undefined;
}
