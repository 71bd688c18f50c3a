import { err, ok, type Result } from "../../../base/result.ts";
import { isWanted, isLive } from "../../../manager/orchestrator/task-order.ts";
import { guardsPoints } from "../../../manager/volumes/core/history.ts";
import { convertedPoolOn } from "../../../manager/volumes/core/new-pools.ts";
import { commonProjectOf, sharingObstacle } from "../../../manager/volumes/core/pool-sharing.ts";
import { awaitsPool } from "../../../manager/volumes/core/pool-waits.ts";
import { poolOn } from "../../../manager/volumes/core/standby.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { earlyPullOf } from "../../../model/labels/early-pull.ts";
import { isAvoided } from "../../../model/node/findings.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { isReplacedName } from "../../../model/task/replaced-name.ts";
import { hasService, standbyGroups, type StandbyGroup } from "./groups.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isRewinding } from "../../../manager/volumes/core/rewinding.ts";

/** Returns the volumes that must enter the group's pool, or leave theirs. */
export function misplacedNames(
  view: VolumeView,
  { mode, names, strays, homeId }: StandbyGroup,
): readonly string[] {
  return mode === undefined ? names.filter((name) => poolOn(view, homeId, name) !== "") : strays;
}

/** Volumes that leave a shared pool need a record too: its error ends the wait of an update. */
export function needsRecord(view: VolumeView, group: StandbyGroup): boolean {
  return group.mode !== undefined || (hasService(group) && misplacedNames(view, group).length > 0);
}

/** Returns the replaced data that leaves the group's pool before a switch. A sick home has no time for that. */
export function evictedNames(
  view: VolumeView,
  { homeId, poolId, names }: Pick<StandbyGroup, "homeId" | "poolId" | "names">,
): readonly string[] {
  if (isAvoided(view.nodes.get(homeId))) return [];
  return (view.inventoryOf(homeId)?.names ?? []).filter(
    (name) =>
      isReplacedName(name) && !names.includes(name) && poolOn(view, homeId, name) === poolId,
  );
}

/** True if an update or a start waits for the move. An update first pulls its image. */
export function isRelocationAwaited(view: VolumeView, group: StandbyGroup): boolean {
  const wanted = group.uses.filter(({ task }) => isWanted(task));
  if (
    wanted.some(({ task }) => earlyPullOf(task)?.state === "pulling") ||
    isPoolImminent(view, group)
  )
    return false;
  return wanted.some(({ service, task }) => awaitsPool(view, service, task));
}

/** True if another task of the project is about to create the pool that the group should enter. */
function isPoolImminent(view: VolumeView, { homeId, services }: StandbyGroup): boolean {
  const project = commonProjectOf(services);
  return view.tasks
    .onNode(homeId)
    .some(
      (task) =>
        isWanted(task) &&
        isLive(task) &&
        LABELS.newVolumesPool.isSet(task.annotations.labels) &&
        task.serviceAnnotations.labels[STACK_LABEL] === project &&
        namedVolumesOf(task).every(({ name }) => view.homes.get(name)?.isCreated === false),
    );
}

/** A pool in use accepts no points from its own lifetime, so only an admin's settings may lead points there. */
export function mayJoinPool(view: VolumeView, group: StandbyGroup): boolean {
  if (group.poolId !== "" || group.mode === undefined) return false;
  const all = group.services.flatMap(({ spec }) =>
    spec.replicated ? [spec.annotations.labels] : [],
  );
  const isOrdered = all.some(wantsPool) && !all.some((labels) => LABELS.confined.isSet(labels));
  return isOrdered || !guardsPoints(view, group);
}

/** Returns the group of the same project whose pool on the node this one may enter. */
export function hostGroupOf(
  view: VolumeView,
  group: StandbyGroup,
  nodeId = group.homeId,
): Result<StandbyGroup, string> {
  const project = commonProjectOf(group.services);
  const hosts = standbyGroups(view)
    .filter(
      (each) =>
        project !== undefined &&
        commonProjectOf(each.services) === project &&
        each.homeId === nodeId &&
        each.mode === group.mode &&
        each.poolId !== "" &&
        !each.record?.conflict &&
        !each.names.flatMap((name) => view.homes.get(name) ?? []).some(isRewinding) &&
        !group.names.some((name) => poolOn(view, nodeId, name) === each.poolId),
    )
    .sort((left, right) => right.names.length - left.names.length);
  const obstacles = hosts.map(
    (each) =>
      each.refusal ?? group.refusal ?? sharingObstacle(view, nodeId, each.services, group.services),
  );
  const host = hosts[obstacles.indexOf(undefined)];
  return host
    ? ok(host)
    : err(
        obstacles[0] ??
          'its project has no other pool with the same "standby" there: see "skein volume ls"',
      );
}

/** Returns a pool that a conversion has made for the group's project, and that has no service yet. */
export function plannedPoolOf(view: VolumeView, group: StandbyGroup): string | undefined {
  const { services: own, mode, homeId } = group;
  const project = commonProjectOf(own);
  if (project === undefined || mode === undefined || !mayJoinPool(view, group)) return undefined;
  return convertedPoolOn(view, { project, mode, own, others: [] }, homeId);
}

/** Returns the other groups whose pool the move changes. */
export function affectedGroups(
  view: VolumeView,
  group: StandbyGroup,
  host: StandbyGroup | undefined,
): readonly StandbyGroup[] {
  const ids = [host?.poolId, ...group.names.map((name) => poolOn(view, group.homeId, name))];
  return standbyGroups(view).filter(
    ({ homeId, poolId }) =>
      homeId === group.homeId && poolId !== "" && poolId !== group.poolId && ids.includes(poolId),
  );
}
