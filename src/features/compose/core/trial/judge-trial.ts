import { type ProjectFacts, type WatchedPage, firstPageOf, nameOf, needsOf } from "./pages.ts";
import type { TrialTimers } from "./trial-timers.ts";
import { withoutInterruptions } from "../../../../manager/orchestrator/health/failures.ts";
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

/** A page shows an outage up to this long after its end. */
const NOTICE_MS = 5000;

export interface TrialFacts extends ProjectFacts {
  readonly trial: Trial;
  readonly pages: readonly WatchedPage[];
  /** True during a job or a cutover of the release. */
  readonly isWorking: boolean;
  readonly timers: TrialTimers;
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
  const { trial, services, pages, isWorking, timers } = facts;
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
  if (!deepEqual(specVersionsOf(services), trial.versions))
    return { phase: "ended", problem: trial.problem };
  const crash = isWorking ? undefined : returnable.flatMap((each) => crashOf(facts, each) ?? [])[0];
  if (crash) return { phase: "failed", ...crash };
  const starting = services.filter((each) => isStarting(facts, each));
  const worse = pages.flatMap((each) => judgePage(facts, each, starting) ?? []);
  const failure = worse.find(({ isOver }) => isOver);
  if (failure) return { phase: "failed", ...failure };
  const isQuiet = worse.length === 0 && starting.length === 0 && !isWorking;
  const quietMs = timers.lastedMs(`quiet ${Object.values(trial.versions).join()}`, isQuiet);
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
  const crashed = withoutInterruptions(
    tasks.filter((each) => completedOrFailed(each) && breaksSite(service, each)),
  );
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
function isStarting({ view, trial, timers }: TrialFacts, service: Service): boolean {
  const name = nameOf(service);
  if (!trial.changed.includes(name) || isJob(service) || isPaused(service) || hasCanary(service))
    return false;
  const all = view.tasks.ofService(service.id);
  const hasCrashed = all.some(
    (each) => completedOrFailed(each) && hasSpecVersion(each, service.specVersion),
  );
  // Its crashes do not end the trial, so its restarts must not prolong it.
  if (hasCrashed && !trial.returnable.includes(name)) return false;
  const tasks = all.filter(isWanted);
  const isInTime =
    timers.lastedMs(`change ${name} ${specVersionOf(service)}`, true) < updateLimitMs(service);
  return tasks.some((task) =>
    isDirty(service, task, undefined)
      ? isUpdating(service)
      : isInTime && stateOf(task) < TaskState.RUNNING,
  );
}

/**
 * Returns undefined unless the page is worse than at the start. The times in which it is worse add up.
 * A job, a cutover, an outage or the start of a needed service resets the sum.
 */
function judgePage(
  facts: TrialFacts,
  watched: WatchedPage,
  starting: readonly Service[],
): (TrialFailure & { readonly isOver: boolean }) | undefined {
  const { trial, services, pages, timers } = facts;
  const { name, service, page } = watched;
  const needs = needsOf(facts, service);
  const isNowWorse = page && isWorse(firstPageOf(trial, pages, watched), page);
  const hasOutage = isInOutage(facts, service, needs);
  const lastedMs = timers.lastedMs(`worse ${name}`, isNowWorse);
  const calmMs = timers.lastedMs(`calm ${name}`, !hasOutage);
  // True if the page has been worse since an outage: a restarted database runs long before it answers.
  const mayRecover = calmMs < Math.min(timers.lastedMs(`seen ${name}`, true), lastedMs + NOTICE_MS);
  const isExcused = facts.isWorking || hasOutage || needs.some((each) => starting.includes(each));
  const isBroken = lastedMs >= 0 && !!page && !mayBeStarting(page) && !mayRecover;
  const worseMs = isExcused ? -1 : timers.totalMs(`unexcused ${name}`, lastedMs >= 0);
  const brokenMs = isExcused ? -1 : timers.totalMs(`broken ${name}`, isBroken);
  if (lastedMs < 0) return undefined;
  // Any site may need what a job has done. A service with its own `failure_action` is left to that.
  const suspects = [service, ...needs, ...services.filter(isJob)].filter(
    (each) =>
      trial.changed.includes(nameOf(each)) &&
      (isJob(each) || (returnsByDefault(each.spec) && !hasCanary(each))),
  );
  const limitMs = Math.min(...suspects.map(updateLimitMs));
  return {
    service,
    cause: `${name} ${PAGE_TEXTS[page ?? "silent"]}`,
    hasBrokenPage: isBroken && !isExcused,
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
