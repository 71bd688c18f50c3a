// After a failed trial, the failed service is rolled back together with the changed services that it needs.

import {
  type Service,
  type ServiceSpec,
  type Trial,
  TaskState,
} from "../../../../model/generated/types.ts";
import { type ProjectFacts, needsOf, nameOf } from "./pages.ts";
import { type TrialFailure, hasReturned } from "./judge-trial.ts";
import { isJob } from "../../../../manager/orchestrator/mode.ts";
import { isDirty } from "../../../../manager/orchestrator/dirty.ts";
import { stateOf, newestOf } from "../../../../manager/orchestrator/task-order.ts";
import { replacesTasks } from "../../../../manager/orchestrator/update/canary-specs.ts";
import { returnObstacle } from "../../../../manager/orchestrator/update/bad-release.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";

export interface ServiceReturn {
  readonly service: Service;
  readonly previous: ServiceSpec;
  /** A task of the release, which the update's status names. */
  readonly taskId: string;
  /** Why it must not be rolled back. */
  readonly obstacle: string | undefined;
}

export interface ReturnPlan extends Pick<Trial, "verdict" | "returned" | "needsData"> {
  readonly rollBack: readonly ServiceReturn[];
  readonly pause: ServiceReturn | undefined;
}

/** `moved` has the services whose data the release has moved to the mounts of their new specs. */
export function planReturn(
  facts: ProjectFacts & { readonly trial: Trial },
  failure: TrialFailure,
  moved: readonly string[],
): ReturnPlan {
  const { trial, services } = facts;
  const group = [failure.service, ...needsOf(facts, failure.service)];
  const candidates = group
    .filter((each) => trial.returnable.includes(nameOf(each)))
    .flatMap((each) => returnOf(facts, each, failure, moved.includes(nameOf(each))) ?? []);
  const stuck = candidates.filter(({ obstacle }) => obstacle !== undefined);
  const kept = stuck.flatMap(({ service }) => [service, ...needsOf(facts, service)]);
  const rollBack = candidates.filter(({ service }) => !kept.includes(service));
  const returned = [
    ...group.filter((each) => hasReturned(trial, each)),
    ...rollBack.map(({ service }) => service),
  ].map(nameOf);
  const others = services
    .filter((each) => !isJob(each) && stuck.every(({ service }) => service !== each))
    .map(nameOf)
    .filter((name) => trial.changed.includes(name) && !returned.includes(name));
  const verdict = [
    `release ${trial.release} has failed: ${failure.cause}`,
    ...(returned.length > 0 ? [`Rolled back: ${returned.join(", ")}`] : []),
    ...(others.length > 0 ? [`Still new: ${others.join(", ")}`] : []),
    ...stuck.map(({ service, obstacle = "" }) => `${nameOf(service)} stays new: ${obstacle}`),
  ];
  const pause = stuck.find(({ service }) => service === failure.service);
  const hasRunJob = services.some((each) => isJob(each) && trial.changed.includes(nameOf(each)));
  const needsData = returned.length === 0 && (stuck.length > 0 || hasRunJob);
  return { verdict, returned, needsData, rollBack, pause };
}

function returnOf(
  { view }: ProjectFacts,
  service: Service,
  failure: TrialFailure,
  isMoved: boolean,
): ServiceReturn | undefined {
  if (!service.previousSpec) return undefined;
  const previous = isMoved
    ? withStorageOf(service.spec, service.previousSpec)
    : service.previousSpec;
  const tasks = view.tasks.ofService(service.id);
  const own = tasks.filter(
    (each) => !isDirty(service, each, undefined) && stateOf(each) >= TaskState.STARTING,
  );
  const { task = newestOf(own), hasBrokenPage = false } =
    service === failure.service ? failure : {};
  // A change of labels has started no container.
  const hasStarted = task && replacesTasks(previous, service.spec);
  const obstacle = hasStarted
    ? returnObstacle(
        { service, tasks, findNode: (id) => view.nodes.get(id) },
        previous,
        task,
        hasBrokenPage,
      )
    : undefined;
  return { service, previous, obstacle, taskId: (task ?? newestOf(tasks))?.id ?? "none" };
}

/** Returns `previous` with the new spec's mounts and placement, because the data has moved there. */
function withStorageOf({ task: next }: ServiceSpec, previous: ServiceSpec): ServiceSpec {
  const { container: old } = previous.task;
  if (!old || !next.container) return previous;
  const { mounts, labels } = next.container;
  const others = old.mounts.filter(({ target }) => mounts.every((each) => each.target !== target));
  const container = {
    ...old,
    mounts: [...mounts, ...others],
    labels: withStorageLabels(old.labels, labels),
  };
  return { ...previous, task: { ...previous.task, container, placement: next.placement } };
}

/** Replaces the labels that say where a container's data is. */
export function withStorageLabels(old: Labels, next: Labels): Labels {
  const keys = [LABELS.directories.key, LABELS.origins.key];
  return Object.fromEntries([
    ...Object.entries(old).filter(([key]) => !keys.includes(key)),
    ...Object.entries(next).filter(([key]) => keys.includes(key)),
  ]);
}
