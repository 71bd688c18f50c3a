import { type ProjectFacts, type WatchedPage, nameOf, needsOf } from "./pages.ts";
import {
  type Trial,
  type Service,
  type Task,
  TaskState,
} from "../../../../model/generated/types.ts";
import { taskFailureIn, withPlainCause } from "../../../../model/status/stored-texts.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { specVersionsOf, TRIAL_MS } from "../../../../model/projects/trials.ts";
import { specVersionOf } from "../../../../model/labels/early-pull.ts";
import {
  hasSpecVersion,
  newestOf,
  isWanted,
  stateOf,
} from "../../../../manager/orchestrator/task-order.ts";
import { completedOrFailed } from "../../../../manager/orchestrator/restart.ts";
import {
  breaksSite,
  returnsByDefault,
} from "../../../../manager/orchestrator/update/bad-release.ts";
import { isJob } from "../../../../manager/orchestrator/mode.ts";
import { isPaused } from "../../../../manager/orchestrator/update/unfinished.ts";
import { hasCanary } from "../../../../manager/orchestrator/update/canary-specs.ts";
import { updateLimitMs } from "../../../../model/labels/service-options.ts";
import { isDirty } from "../../../../manager/orchestrator/dirty.ts";
import { isUpdating } from "../../../../manager/orchestrator/update/update-slots.ts";
import { isWorse, mayBeStarting, PAGE_TEXTS } from "../../../../model/proxy/page.ts";
import { isAway } from "../../../../manager/orchestrator/health/outages.ts";
import { isUp } from "../../../../model/node/condition.ts";

export interface TrialFacts extends ProjectFacts {
  readonly trial: Trial;
  /** Of the sites. */
  readonly pages: readonly WatchedPage[];
  /** True during a job or a cutover of the release. */
  readonly isWorking: boolean;
  /** Returns for how long `holds` has been true for this key, or -1. Undefined keeps the last value. */
  readonly lastedMs: (key: string, holds: boolean | undefined) => number;
}

export interface TrialFailure {
  readonly cause: string;
  /** The service that has failed, or whose site is worse. */
  readonly service: Service;
  /** The task that has crashed. */
  readonly task?: Task | undefined;
  /** True if the page shows that the service is not merely slow. */
  readonly hasBrokenPage?: boolean;
}

export type TrialVerdict =
  | { readonly phase: "open" | "passed" | "ended"; readonly problem: string }
  | ({ readonly phase: "failed" } & TrialFailure);

export function judgeTrial(facts: TrialFacts): TrialVerdict {
  const { trial, services, pages, isWorking, lastedMs } = facts;
  const returnable = services.filter((each) => trial.returnable.includes(nameOf(each)));
  const returned = returnable.find((each) => hasReturned(trial, each));
  if (returned) {
    const { cause = "" } = taskFailureIn(returned.updateStatus?.message) ?? {};
    return {
      phase: "failed",
      service: returned,
      cause: `${nameOf(returned)} was rolled back: ${withPlainCause(cause)}`,
    };
  }
  if (!deepEqual(specVersionsOf(services), trial.versions)) return { phase: "ended", problem: "" };
  const crash = isWorking ? undefined : returnable.flatMap((each) => crashOf(facts, each) ?? [])[0];
  if (crash) return { phase: "failed", ...crash };
  const starting = services.filter((each) => isStarting(facts, each));
  const worse = pages.flatMap((each) => judgePage(facts, each, starting) ?? []);
  const failure = worse.find(({ isOver }) => isOver);
  if (failure) return { phase: "failed", ...failure };
  const isQuiet = worse.length === 0 && starting.length === 0 && !isWorking;
  const quietMs = lastedMs(`quiet ${Object.values(trial.versions).join()}`, isQuiet);
  return {
    phase: quietMs >= (trial.monitorMs || TRIAL_MS) ? "passed" : "open",
    problem: worse[0]?.cause ?? "",
  };
}

/** True if the service's own update has rolled it back. */
export function hasReturned({ versions }: Trial, service: Service): boolean {
  const isAutomatic =
    !service.previousSpec && taskFailureIn(service.updateStatus?.message) !== undefined;
  return isAutomatic && specVersionOf(service) !== versions[nameOf(service)];
}

function crashOf({ view }: TrialFacts, service: Service): TrialFailure | undefined {
  const tasks = view.tasks
    .ofService(service.id)
    .filter((each) => hasSpecVersion(each, service.specVersion));
  const crashed = tasks.filter((each) => completedOrFailed(each) && breaksSite(service, each));
  const task = newestOf(crashed);
  if (!task || crashed.length / tasks.length <= (service.spec.update?.maxFailureRatio ?? 0))
    return undefined;
  return {
    service,
    task,
    cause: `${nameOf(service)} has ${task.status.err ? `failed: ${task.status.err}` : "exited"}`,
  };
}

/** True while a changed service replaces its tasks, and they are within their limit. */
function isStarting({ view, trial, lastedMs }: TrialFacts, service: Service): boolean {
  const name = nameOf(service);
  if (!trial.changed.includes(name) || isJob(service) || isPaused(service) || hasCanary(service))
    return false;
  const tasks = view.tasks.ofService(service.id).filter(isWanted);
  const isInTime =
    lastedMs(`change ${name} ${specVersionOf(service)}`, true) < updateLimitMs(service);
  return tasks.some((task) =>
    isDirty(service, task, undefined)
      ? isUpdating(service)
      : isInTime && stateOf(task) < TaskState.RUNNING,
  );
}

/** Returns undefined unless the page is worse than at the start. */
function judgePage(
  facts: TrialFacts,
  { name, service, page }: WatchedPage,
  starting: readonly Service[],
): (TrialFailure & { readonly isOver: boolean }) | undefined {
  const { trial, services, lastedMs } = facts;
  const isNowWorse = page && isWorse(trial.pages[name], page);
  if (lastedMs(`worse ${name}`, isNowWorse) < 0) return undefined;
  const needs = needsOf(facts, service);
  const isExcused =
    facts.isWorking ||
    isInOutage(facts, service, needs) ||
    needs.some((each) => starting.includes(each));
  const hasBrokenPage = page && !mayBeStarting(page);
  const worseMs = lastedMs(`unexcused ${name}`, !isExcused);
  const brokenMs = lastedMs(`broken ${name}`, !isExcused && hasBrokenPage);
  // Any site may need what a job has done. A file's own policy decides alone.
  const suspects = [service, ...needs, ...services.filter(isJob)].filter(
    (each) =>
      trial.changed.includes(nameOf(each)) &&
      (isJob(each) || (returnsByDefault(each.spec) && !hasCanary(each))),
  );
  const limitMs = Math.min(...suspects.map(updateLimitMs));
  return {
    service,
    cause: `${name} ${PAGE_TEXTS[page ?? "silent"]}`,
    hasBrokenPage: brokenMs >= 0,
    isOver: suspects.length > 0 && (worseMs >= limitMs || brokenMs >= TRIAL_MS),
  };
}

/** True if a host of the site, or an unchanged service that it needs, has failed during the trial. */
function isInOutage(
  { view, trial }: TrialFacts,
  site: Service,
  needs: readonly Service[],
): boolean {
  return [site, ...needs].some((each) => {
    const name = nameOf(each);
    if (trial.away.includes(name) || each.spec.replicated?.replicas === 0 || !isAway(view, each))
      return false;
    if (each !== site && !trial.changed.includes(name)) return true;
    const placed = newestOf(view.tasks.ofService(each.id).filter(({ nodeId }) => nodeId !== ""));
    return placed !== undefined && !isUp(view.nodes.get(placed.nodeId));
  });
}
