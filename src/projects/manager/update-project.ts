import { PROJECTS } from "../../manager/replicated-store/records/project-records.ts";
import type { WriteTx } from "../../manager/store/store.ts";
import { invalid, precondition } from "../../manager/validation/refuse.ts";
import type {
  ProjectLock,
  ProjectRecord,
  Release,
  ReleaseDependency,
  UpdateProjectRequest,
} from "../../model/generated/types.ts";
import {
  ProjectStateCodec,
  ReleaseCodec,
  UpdateProjectRequestCodec,
} from "../../wire/generated/codecs.ts";
import { hasCycle, hasSucceeded, nextToExpire } from "../model/releases.ts";
import { isAtLastRelease, pruneSnapshots, takeSnapshot } from "./snapshots.ts";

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
  else if (release) next = withRelease(tx, next, release, request.dependencies);
  if (unlock && isEmpty(next)) PROJECTS.remove(tx, name);
  else PROJECTS.put(tx, name, next);
  pruneSnapshots(tx, stored, next);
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
  if (hasSucceeded(reported)) takeSnapshot(tx, project, { ...reported, number }, dependencies);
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
