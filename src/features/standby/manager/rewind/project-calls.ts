import {
  PROJECTS,
  CUTOVERS,
} from "../../../../manager/replicated-store/records/project-records.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { notFound, orPrecondition, precondition } from "../../../../manager/validation/refuse.ts";
import { isInUse } from "../../../../manager/volumes/core/copies.ts";
import { historyRecordOf } from "../../../../manager/volumes/core/history.ts";
import { lossDuring } from "../../../../manager/volumes/core/losses.ts";
import { sourceOf } from "../../../../manager/volumes/core/move-plan.ts";
import { poolOn } from "../../../../manager/volumes/core/standby.ts";
import { usesByName } from "../../../../manager/volumes/core/summaries.ts";
import { VOLUME_HOMES, volumeView } from "../../../../manager/volumes/volume-records.ts";
import type { Caller } from "../../../../model/access/caller.ts";
import {
  makeProjectData,
  type ProjectData,
  type ProjectRecord,
  type ReleasePoint,
  type RewindProjectRequest,
  type Service,
  type TakeProjectPointRequest,
  type Point,
} from "../../../../model/generated/types.ts";
import { awaitsPoint, lostLockText } from "../../../../model/projects/releases.ts";
import { pointTimeText } from "../../../../model/time.ts";
import type { CommandCall } from "../../../volumes/manager/command-call.ts";
import type { VolumePoint } from "../../../volumes/manager/volume-history.ts";
import { earlyPointOf } from "../../core/retention.ts";
import { listPoints } from "../points.ts";
import { takeReleasePoint } from "../release-point.ts";
import type { Standbys } from "../standbys.ts";
import { planRewind, rewindVolumes, followRewind } from "./begin.ts";
import { prepareRewind } from "./prepare.ts";
import {
  checkDeletable,
  isMember,
  privilegedServices,
  projectVolumes,
  usersOf,
} from "./project-volumes.ts";

/** Each release stores their names, and a project's record must fit into one log entry. */
const MAX_VOLUMES = 100;
const OTHER_WAY = 'roll back without --data, and use "skein volume restore --at"';

export async function takeProjectPoint(
  standbys: Standbys,
  call: CommandCall,
  { name, isRollback, isEarly }: TakeProjectPointRequest,
  caller: Caller,
): Promise<ProjectData> {
  const project = call.store.view((tx) => lockedProject(tx, name, caller));
  const names = call.store.view((tx) =>
    projectVolumes(tx, project).own.filter(
      (each) => poolOn(volumeView(tx), VOLUME_HOMES.get(tx, each)?.nodeId ?? "", each) !== "",
    ),
  );
  if (names.length === 0) return makeProjectData();
  if (names.length > MAX_VOLUMES) precondition(`a point covers at most ${MAX_VOLUMES} volumes`);
  const ending = project.releases.findLast(({ number }) => number !== project.lock?.release);
  const isGood = !isRollback && !isEarly && (!ending || awaitsPoint(ending));
  const { point: taken, warnings } = await takeReleasePoint(standbys, call, names, {
    release: (ending?.number ?? 1) + 1,
    isGood,
    isEarly,
    isDelegated: caller.stacks !== undefined,
  });
  if (!taken) return makeProjectData({ warnings });
  const { id, takenMs } = isGood && ending?.earlyMs ? await firstPointFor(call, taken) : taken;
  const point = { id, takenMs, names: taken.names };
  await call.update((tx) => {
    const now = lockedProject(tx, name, caller);
    const releases = now.releases.map((each) =>
      each.number === ending?.number ? { ...each, earlyMs: each.earlyMs || takenMs } : each,
    );
    PROJECTS.put(
      tx,
      name,
      isEarly ? { ...now, releases } : { ...now, lock: now.lock && { ...now.lock, point } },
    );
  });
  return makeProjectData({ point, warnings });
}

/** Prefers the release's early point, if the present data of all volumes descends from it. */
async function firstPointFor(call: CommandCall, taken: Point): Promise<Point> {
  const found: (Point | undefined)[] = [];
  for (const name of taken.names) {
    const losses = call.store.view((tx) => VOLUME_HOMES.get(tx, name))?.losses ?? [];
    const points = (await listPoints(call, name)).filter(
      ({ takenMs }) => !lossDuring(losses, takenMs, takenMs),
    );
    found.push(earlyPointOf(points, taken));
  }
  const [first] = found;
  return first && found.every((each) => each?.id === first.id) ? first : taken;
}

export async function rewindProject(
  standbys: Standbys,
  call: CommandCall,
  { name: stack, release, dryRun, prepare }: RewindProjectRequest,
  caller: Caller,
): Promise<ProjectData> {
  const { store } = call;
  const project = store.view((tx) => PROJECTS.get(tx, stack)) ?? notFound("project", stack);
  const point = store.view((tx) => releasePointOf(tx, project, release));
  const check = (tx: ReadTx): void => {
    if (caller.stacks) checkDeletable(tx, stack, point.names);
    if (prepare) lockedProject(tx, stack, caller);
    if (!dryRun) checkStopped(tx, lockedProject(tx, stack, caller), point);
  };
  const id = dryRun
    ? undefined
    : store.view((tx) => cutoverIdOf(tx, lockedProject(tx, stack, caller)));
  const isBegun = (name: string): boolean =>
    store.view((tx) => VOLUME_HOMES.get(tx, name)?.rewind?.id === id);
  if (id !== undefined && point.names.some(isBegun))
    return makeProjectData({ point, kept: await followRewind(call, point.names, id) });
  store.view(check);
  const targets: VolumePoint[] = [];
  for (const name of point.names) targets.push(await targetOf(call, name, point));
  if (prepare) await prepareRewind(standbys, call, targets);
  const kept = dryRun ? {} : await rewindVolumes(call, targets, check, id);
  const nameOf = ({ spec }: Service): string => spec.annotations.name;
  return store.view((tx) =>
    makeProjectData({
      point,
      kept,
      untouched: projectVolumes(tx, project).all.filter((name) => !point.names.includes(name)),
      users: usersOf(tx, point.names).map(nameOf),
      privileged: caller.stacks ? privilegedServices(tx, stack).map(nameOf) : [],
    }),
  );
}

function releasePointOf(tx: ReadTx, project: ProjectRecord, number: number): ReleasePoint {
  const { point, earlyMs = 0 } = project.releases.find((each) => each.number === number) ?? {};
  if (point) return point;
  const names = projectVolumes(tx, project).own.filter(
    (name) => historyRecordOf(volumeView(tx), name)?.count,
  );
  const way =
    earlyMs > 0
      ? `to undo the "compose run" since then, roll back without --data, and run "skein volume restore ${names.join(" ")} --at ${pointTimeText(earlyMs)}"`
      : OTHER_WAY;
  return precondition(`--data: no point was taken at the end of release ${number}: ${way}`);
}

/** A cutover names its rewind, so that the next leader does not repeat it. */
function cutoverIdOf(tx: ReadTx, { name, lock }: ProjectRecord): string | undefined {
  return lock?.cutover ? CUTOVERS.get(tx, name)?.id : undefined;
}

async function targetOf(
  call: CommandCall,
  name: string,
  { id }: ReleasePoint,
): Promise<VolumePoint> {
  call.store.view((tx) => orPrecondition(sourceOf(volumeView(tx), name, [])));
  const point =
    (await listPoints(call, name)).find((each) => each.id === id) ??
    precondition(`--data: volume ${name} no longer has the release's point: ${OTHER_WAY}`);
  planRewind(call, { name, point });
  return { name, point };
}

/** Otherwise the newer release would start on the older data, and might migrate it again. */
function checkStopped(tx: ReadTx, { name: stack }: ProjectRecord, { names }: ReleasePoint): void {
  const uses = usesByName(volumeView(tx));
  const use = names
    .flatMap((name) => uses.get(name) ?? [])
    .find((each) => isInUse(each) && isMember(each.service, stack));
  if (use)
    precondition(`${use.service.spec.annotations.name} still uses volume ${use.name}: stop it`);
}

export function lockedProject(tx: ReadTx, name: string, { lock }: Caller): ProjectRecord {
  const project = PROJECTS.get(tx, name);
  const isHeld = project?.lock && lock === `${name} ${project.lock.id}`;
  return isHeld ? project : precondition(lostLockText(name));
}
