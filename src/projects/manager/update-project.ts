import { PROJECTS } from "../../manager/replicated-store/records/project-records.ts";
import type { WriteTx } from "../../manager/store/store.ts";
import { invalid, precondition } from "../../manager/validation/refuse.ts";
import {
  makeRelease,
  type ProjectLock,
  type ProjectRecord,
  type Release,
  type ReleaseDependency,
  type UpdateProjectRequest,
} from "../../model/generated/types.ts";
import { timestampMs, timestampOf } from "../../model/time.ts";
import {
  ProjectStateCodec,
  ReleaseCodec,
  UpdateProjectRequestCodec,
} from "../../wire/generated/codecs.ts";
import {
  RESULTS,
  awaitsPromotion,
  hasCycle,
  hasSucceeded,
  nextToExpire,
} from "../model/releases.ts";
import { isAtLastRelease, pruneSnapshots, servicesOf, takeSnapshot } from "./snapshots.ts";

/** With these limits, a record fits into one log entry. */
const MAX_REQUEST_BYTES = 256 * 1024;
const MAX_RELEASE_BYTES = 32 * 1024;

type LockedRecord = ProjectRecord & { readonly lock: ProjectLock };

/** An expired or released lock is still valid until another command takes it. */
export function updateProject(tx: WriteTx, request: UpdateProjectRequest): void {
  const { name, release, unlock } = request;
  if (UpdateProjectRequestCodec.encode(request).length > MAX_REQUEST_BYTES)
    invalid(`State, Dependencies: at most ${MAX_REQUEST_BYTES} bytes: split the project`);
  if (release && ReleaseCodec.encode(release).length > MAX_RELEASE_BYTES)
    invalid(`Release: at most ${MAX_RELEASE_BYTES} bytes: deploy fewer services at once`);
  if (hasCycle(request.dependencies)) invalid("Dependencies: they form a cycle: remove one");
  const stored = PROJECTS.get(tx, name);
  if (stored?.lock?.id !== request.lockId)
    precondition(`this command has lost the lock of project ${name}: run it again`);
  const lock = { ...stored.lock, renewals: stored.lock.renewals + 1, isReleased: unlock };
  let next: LockedRecord = { ...stored, state: request.state ?? stored.state, lock };
  if (request.clear) next = { ...next, state: undefined, releases: [] };
  else if (release) {
    if (release.result === RESULTS.running)
      next = withEarlierDeployment(tx, next, request.dependencies);
    next = withRelease(tx, next, release, request.dependencies);
  }
  if (unlock && isEmpty(next)) PROJECTS.remove(tx, name);
  else PROJECTS.put(tx, name, next);
  pruneSnapshots(tx, stored, next);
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
  takeSnapshot(tx, { ...project, state: undefined }, release, dependencies);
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
  if (own ? hasSucceeded(own) : hasSucceeded(reported) && isAtLastRelease(tx, project, reported))
    return project;
  const number = own?.number ?? (releases.at(-1)?.number ?? 0) + 1;
  if (hasSucceeded(reported) || awaitsPromotion(reported))
    takeSnapshot(tx, project, { ...reported, number }, dependencies);
  const replaced = own ?? nextToExpire(releases);
  const release = { ...reported, number, at: lock.at, author: lock.author, caller: lock.caller };
  return {
    ...project,
    lock: { ...lock, release: number },
    releases: [...releases.filter((each) => each !== replaced), release],
  };
}

function isEmpty({ state, releases }: ProjectRecord): boolean {
  return releases.length === 0 && (!state || ProjectStateCodec.encode(state).length === 0);
}
