import type { Release, Service, VolumeHold } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { hasHoldLabel, isDrainedByUser, isRebooting } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { hasSucceeded } from "../../../model/projects/releases.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { timestampMs } from "../../../model/time.ts";
import { isUnassigned, isWanted, newestOf } from "../../orchestrator/task-order.ts";
import { isMovingVolumes } from "../../volumes/core/drain.ts";
import { isRewinding } from "../../volumes/core/rewinding.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";

/** Planned work that interrupts a service. */
export interface Maintenance {
  /** A node's id, or the result of `subjectOf`. */
  readonly subjectId: string;
  /** Such as "host2 was drained". */
  readonly cause: string;
  readonly losesWrites?: boolean;
}

/** For a service that is away. A stop that the operator has asked for is no maintenance. */
export function maintenanceOf(view: VolumeView, service: Service): Maintenance | undefined {
  const subjectId = subjectOf(service);
  if (hasStop(service.spec)) {
    const release = unfinishedRewind(view, stackNameOf(service));
    if (release) {
      const cause = `${subjectId} was rolled back to release ${release.restored}, with its data`;
      return { subjectId, cause, losesWrites: true };
    }
    const cause = `A deployment of ${subjectId} stopped its services`;
    return isStoppedByDeployment(view, service) ? { subjectId, cause } : undefined;
  }
  const lock = awaitedLock(view, service);
  const ofVolume = lock && {
    subjectId,
    cause: `Volume ${lock.name} was ${lock.activity}`,
    losesWrites: lock.isRewind,
  };
  return lock?.isRewind ? ofVolume : (hostMaintenance(view, service, !!lock) ?? ofVolume);
}

function hostMaintenance(
  view: VolumeView,
  { id }: Service,
  isLocked: boolean,
): Maintenance | undefined {
  const stopped = view.tasks.ofService(id).filter((each) => !isWanted(each) && !isUnassigned(each));
  const node = view.nodes.get(newestOf(stopped)?.nodeId ?? "");
  if (!node) return undefined;
  const subjectId = node.id;
  const name = displayName(node);
  if (isDrainedByUser(node) || (isLocked && isMovingVolumes(node)))
    return { subjectId, cause: `${name} was drained` };
  const work = isRebooting(node) ? "reboot" : "takeover or hand-back";
  return hasHoldLabel(node) ? { subjectId, cause: `${name} was held for its ${work}` } : undefined;
}

/** Returns the lock on a volume of the service, as during a move or a restore. */
export function awaitedLock(
  view: VolumeView,
  { id }: Service,
): (VolumeHold & { readonly name: string; readonly isRewind: boolean }) | undefined {
  const home = view.tasks
    .ofService(id)
    .filter(isWanted)
    .flatMap((task) => namedVolumesOf(task))
    .map(({ name }) => view.homes.get(name))
    .find((each) => each?.hold);
  return home?.hold && { ...home.hold, name: home.name, isRewind: isRewinding(home) };
}

/** Returns the release of a `rollback --data` that is running, or has not succeeded. */
export function unfinishedRewind(view: VolumeView, project: string): Release | undefined {
  const newest = view.projectOf?.(project)?.releases.at(-1);
  return newest?.withData && !hasSucceeded(newest) ? newest : undefined;
}

export function isStoppedByDeployment(view: VolumeView, service: Service): boolean {
  const lock = hasStop(service.spec) ? view.projectOf?.(stackNameOf(service))?.lock : undefined;
  if (lock?.cutover) {
    const { name } = service.spec.annotations;
    const cutover = view.cutovers?.().find((each) => each.name === stackNameOf(service));
    return !cutover?.services.some((each) => each.name === name && each.wasStopped);
  }
  // A command of release 0.5 stops services itself.
  if (!lock || lock.isReleased || !["up", "rollback"].includes(lock.command)) return false;
  return timestampMs(service.meta.updatedAt) >= timestampMs(lock.at);
}

export function stackNameOf({ spec }: Service): string {
  return spec.annotations.labels[STACK_LABEL] ?? "";
}

/** The services of a project share one incident. */
export function subjectOf(service: Service): string {
  return stackNameOf(service) || service.spec.annotations.name;
}
