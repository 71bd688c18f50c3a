// A new task's failure does not count against its release while something that it needs is missing.

import {
  TaskState,
  type ReleaseDependency,
  type Service,
  type Trial,
} from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { isJob } from "../mode.ts";
import { stateOf } from "../task-order.ts";
import { isUpdating } from "../update/update-slots.ts";
import { dependenciesOf, presumedNeeds } from "./dependencies.ts";
import type { SitesView } from "./judge-sites.ts";
import { isAway } from "./outages.ts";

/** Returns the name of a job of the release that has not ended. */
export function runningJobOf(view: SitesView, trial: Trial | undefined): string | undefined {
  return trial?.changed.find((name) => {
    const service = view.services.byName(name);
    if (!service || !isJob(service) || isScheduledJob(service.spec)) return false;
    return view.tasks
      .ofService(service.id)
      .some((task) => task.desiredState <= TaskState.COMPLETE && !isTerminal(stateOf(task)));
  });
}

/**
 * Returns the services whose outage excuses a new task of `service`. Omits those without which the
 * site has worked: services without replicas, and those that were away when the trial began.
 */
export function releaseDependencies(
  view: SitesView,
  service: Service,
  declared: readonly ReleaseDependency[],
  trial: Trial | undefined,
): readonly Service[] {
  const stackOf = ({ spec }: Service): string | undefined => spec.annotations.labels[STACK_LABEL];
  const project = view.services
    .all()
    .filter((each) => stackOf(each) === stackOf(service))
    .filter((each) => isOfProject(each.spec.annotations) && !isJob(each));
  // Without a trial, nothing records whether a service was already away before the release.
  const presumed = presumedNeeds(service, project).filter(
    (each) => trial !== undefined || isUpdating(each) || !isAway(view, each),
  );
  return [...dependenciesOf(view, service, declared), ...presumed].filter(
    ({ spec }) => spec.replicated?.replicas !== 0 && !trial?.away.includes(spec.annotations.name),
  );
}
