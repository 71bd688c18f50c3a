import { PROJECTS, CUTOVERS } from "../../../manager/replicated-store/records/project-records.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { invalid, precondition } from "../../../manager/validation/refuse.ts";
import {
  makeRelease,
  type ProjectLock,
  type ProjectRecord,
  type Release,
  type ReleaseDependency,
  type UpdateProjectRequest,
} from "../../../model/generated/types.ts";
import { timestampMs, timestampOf } from "../../../model/time.ts";
import {
  ProjectStateCodec,
  ReleaseCodec,
  UpdateProjectRequestCodec,
} from "../../../wire/generated/codecs.ts";
import {
  RESULTS,
  awaitsPoint,
  awaitsPromotion,
  hasCycle,
  hasSucceeded,
  nextToExpire,
  lostLockText,
} from "../../../model/projects/releases.ts";
import { resumedRelease } from "../core/up/resumed-release.ts";
import {
  isAtLastRelease,
  pruneRollbackPoints,
  servicesOf,
  writeRollbackPoint,
} from "./rollback-points.ts";
import type { Caller } from "../../../model/access/caller.ts";
import { removePreviewImages } from "../../../manager/access/previews.ts";
import { askedTrial } from "./open-trial.ts";
import { endedTrial, ownTrialOf } from "../../../model/projects/trials.ts";

/** With these limits, a record fits into one log entry. */
const MAX_REQUEST_BYTES = 256 * 1024;
const MAX_RELEASE_BYTES = 32 * 1024;

type LockedRecord = ProjectRecord & { readonly lock: ProjectLock };

/** An expired or released lock is still valid until another command takes it. */
export function updateProject(tx: WriteTx, request: UpdateProjectRequest, caller: Caller): void {
  const { name, unlock } = request;
  const isByDeployer = caller.stacks !== undefined;
  const release = request.release && {
    ...request.release,
    isByDeployer,
    point: undefined,
    earlyMs: 0,
  };
  const adminState = isByDeployer ? undefined : request.adminState;
  // An admin must be able to add to a state that a deployer has filled.
  const maxBytes = (adminState ? 3 : 1) * MAX_REQUEST_BYTES;
  if (UpdateProjectRequestCodec.encode(request).length > maxBytes)
    invalid(`State, Dependencies: at most ${maxBytes} bytes: split the project`);
  if (release && ReleaseCodec.encode(release).length > MAX_RELEASE_BYTES)
    invalid(`Release: at most ${MAX_RELEASE_BYTES} bytes: deploy fewer services at once`);
  if (hasCycle(request.dependencies)) invalid("Dependencies: they form a cycle: remove one");
  const stored = PROJECTS.get(tx, name);
  if (request.endsTrial) {
    const trial = stored && endedTrial(stored);
    if (stored && trial !== stored.trial) PROJECTS.put(tx, name, { ...stored, trial });
    return;
  }
  if (stored?.lock?.id !== request.lockId) precondition(lostLockText(name));
  const lock = { ...stored.lock, renewals: stored.lock.renewals + 1, isReleased: unlock };
  let next: LockedRecord = { ...stored, state: request.state ?? stored.state, lock };
  if (stored.adminState && adminState) next = { ...next, adminState };
  if (request.clear) next = cleared(next, isByDeployer);
  else if (release) {
    const own = ownTrialOf(next);
    if (own?.phase === "failed" && release.result !== RESULTS.failed)
      precondition(own.verdict[0] ?? "");
    if (release.result === RESULTS.running && !own)
      next = withEarlierDeployment(tx, { ...next, trial: endedTrial(next) }, request.dependencies);
    next = withRelease(tx, next, release, request.dependencies);
  }
  if (request.asksPages) next = { ...next, trial: askedTrial(tx, stored, next, request) };
  if (unlock && isEmpty(next) && !CUTOVERS.get(tx, name)) PROJECTS.remove(tx, name);
  else PROJECTS.put(tx, name, next);
  pruneRollbackPoints(tx, stored, next);
  if (request.clear) removePreviewImages(tx, name);
}

function cleared(project: LockedRecord, isByDeployer: boolean): LockedRecord {
  const releases = project.releases.filter((each) => isByDeployer && !each.isByDeployer);
  const admins = isByDeployer ? {} : { adminState: undefined, deployer: "" };
  return { ...project, ...admins, state: undefined, releases, trial: undefined };
}

/** Services that precede the record become its first release, so that a rollback can return to them. */
function withEarlierDeployment(
  tx: WriteTx,
  project: LockedRecord,
  dependencies: readonly ReleaseDependency[],
): LockedRecord {
  const services = project.releases.length === 0 ? servicesOf(tx, project.name) : [];
  if (services.length === 0) return project;
  const at = timestampOf(Math.max(...services.map(({ meta }) => timestampMs(meta.updatedAt))));
  const release = makeRelease({ number: 1, at, result: RESULTS.succeeded });
  // The state already has the images of the new release.
  writeRollbackPoint(tx, { ...project, state: undefined }, release, dependencies);
  return { ...project, releases: [release] };
}

function withRelease(
  tx: WriteTx,
  project: LockedRecord,
  reported: Release,
  dependencies: readonly ReleaseDependency[],
): LockedRecord {
  const { lock, releases } = project;
  const own = releases.find(({ number }) => number === lock.release);
  // A command that changed nothing still records what an older client or `service update` has deployed.
  if (
    own
      ? hasSucceeded(own) && !own.isUnreported
      : hasSucceeded(reported) && isAtLastRelease(tx, project, reported)
  )
    return project;
  const number = own?.number ?? (releases.at(-1)?.number ?? 0) + 1;
  if (hasSucceeded(reported) || awaitsPromotion(reported))
    writeRollbackPoint(tx, project, { ...reported, number }, dependencies);
  const replaced = own ?? nextToExpire(releases, reported);
  const { at, author, caller } = lock;
  const kept = { isRewound: own?.isRewound ?? false, sendsFiles: (own ?? reported).sendsFiles };
  const release = { ...reported, ...kept, number, at, author, caller };
  const { name } = project;
  const tasksOf = (id: string) => tx.tasks.ofService(id);
  const resumed =
    lock.point &&
    resumedRelease(releases, release, { name, services: servicesOf(tx, name), tasksOf });
  const earlier = releases
    .filter((each) => each !== replaced)
    .map((each) => {
      if (each === resumed)
        return { ...each, point: lock.point, earlyMs: each.earlyMs || (each.point?.takenMs ?? 0) };
      return each.number === number - 1 && awaitsPoint(each)
        ? { ...each, point: lock.point }
        : each;
    });
  return {
    ...project,
    lock: { ...lock, release: number, point: undefined },
    releases: [...earlier, release],
  };
}

function isEmpty({ state, adminState, releases }: ProjectRecord): boolean {
  const hasEntries = [state, adminState].some(
    (each) => each && ProjectStateCodec.encode(each).length > 0,
  );
  return releases.length === 0 && !hasEntries;
}
