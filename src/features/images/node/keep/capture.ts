import { OperationalError, errorCodeOf, ignoreNotFound } from "../../../../base/errors.ts";
import { LEVELS, freeText, shortageOf } from "../../../../model/disks/space.ts";
import { makeStoredImage, type Disk } from "../../../../model/generated/types.ts";
import { hasDigest } from "../../../../model/images/pins.ts";
import { shortImageId } from "../../../../model/images/reference.ts";
import { taskName } from "../../../../model/task/task-name.ts";
import { childController, withDeadline } from "../../../../system/async/deadline.ts";
import type { Clock } from "../../../../system/clock.ts";
import { authHeaders, type ImagePulls } from "../../../../worker/engine/create/image-pulls.ts";
import { pullUnlessSilent } from "../../../../worker/engine/create/kept-copies.ts";
import type { DockerHttp } from "../../../../worker/engine/docker/docker-http.ts";
import type { KeepJob } from "../../core/keep-jobs.ts";
import { limitRefusal } from "../../core/kept-space.ts";
import { receiveArchive } from "../archive.ts";
import { Upload } from "../upload.ts";
import { download } from "./download.ts";
import type { CaptureTarget, Captured } from "./keeper.ts";
import { RegistryClient } from "./registry-client.ts";

/** Other images wait for this one. */
const TIMEOUT_MS = 1_800_000;

export interface CaptureDeps {
  readonly clock: Clock;
  readonly http: DockerHttp;
  readonly pulls: ImagePulls;
  readonly disks: () => Promise<readonly Disk[]>;
}

interface Attempt extends CaptureDeps {
  readonly job: KeepJob;
  readonly target: CaptureTarget;
  readonly signal: AbortSignal;
}

/** Each returns undefined if it does not apply. */
const SOURCES = [fromEngine, fromRegistry, throughEngine];

/** Copies an image into this manager's blobs. If every source fails, throws the first error. */
export function capture(
  deps: CaptureDeps,
  job: KeepJob,
  target: CaptureTarget,
  parent: AbortSignal,
): Promise<Captured> {
  return withDeadline(deps.clock, TIMEOUT_MS, parent, async (signal) => {
    const errors: unknown[] = [];
    for (const source of SOURCES) {
      try {
        const captured = await source({ ...deps, job, target, signal });
        if (captured) return captured;
      } catch (error) {
        // The registry's layers are compressed, so only they may fit where others did not.
        const isFull = source === fromRegistry && errorCodeOf(error) === "resourceExhausted";
        if (signal.aborted || isFull) throw error;
        errors.push(error);
      }
    }
    if (errors.length > 0) throw errors[0];
    throw new OperationalError("notFound", "no manager has an image with this ID");
  });
}

/** Applies if the engine certainly has the image that runs. Its tag may have moved since. */
async function fromEngine(attempt: Attempt): Promise<Captured | undefined> {
  const { job, http, signal } = attempt;
  const { source } = job.id;
  if (!job.isNative || job.needsProof) return undefined;
  const path = job.task && `/containers/${taskName(job.task)}/json`;
  const container = path && (await http.call({ path }, signal).catch(ignoreNotFound));
  if (container) return exportImage(attempt, container.at("Image").text());
  return hasDigest(source) || shortImageId(source) ? exportImage(attempt, source) : undefined;
}

async function fromRegistry(attempt: Attempt): Promise<Captured | undefined> {
  const { job, http, target, signal } = attempt;
  if (shortImageId(job.id.source)) return undefined;
  const info = await http.call({ path: "/info" }, signal);
  const registry = await RegistryClient.open(job.id.source, job.registryAuth, info, signal);
  const contents = await download(registry, job.id, target, (bytes) => admit(attempt, bytes, 1));
  return { copy: makeStoredImage(contents), imageId: "" };
}

/** Gets the image as a task would. Only the engine knows its mirrors, proxies and client certificates. */
async function throughEngine(attempt: Attempt): Promise<Captured | undefined> {
  const { job, http, pulls, signal } = attempt;
  const {
    id: { source },
    registryAuth,
  } = job;
  if (!job.isNative || shortImageId(source)) return undefined;
  if (job.needsProof) {
    // A pull is no proof: the engine may answer it from its cache.
    const path = `/distribution/${encodeURIComponent(source)}/json`;
    await http.call({ path, headers: authHeaders(registryAuth) }, signal);
  }
  await admit(attempt, 0, 0);
  const pull = (inner: AbortSignal): Promise<void> => pulls.pull(source, registryAuth, inner);
  const isCurrent =
    job.mayPull &&
    (await pullUnlessSilent(pulls, source, pull, signal).then(
      () => true,
      () => false,
    ));
  // The engine's tag may be older than the copy.
  return isCurrent || !job.hasCopy ? exportImage(attempt, source) : undefined;
}

/** Unlike a push, an export compresses nothing and adds no tag to the engine. */
async function exportImage(attempt: Attempt, image: string): Promise<Captured | undefined> {
  const { http, target, signal } = attempt;
  const path = `/images/${encodeURIComponent(image)}/json`;
  const found = await http.call({ path }, signal).catch(ignoreNotFound);
  if (!found) return undefined;
  const imageId = found.at("Id").text();
  const { platform } = attempt.job.id;
  const same = target.held.find(
    (each) => each.imageId === imageId && each.platform === platform,
  )?.copy;
  const sizes = await Promise.all((same?.blobs ?? []).map(({ digest }) => target.pin.add(digest)));
  if (same && !sizes.includes(undefined)) return { copy: same, imageId };
  // The engine first writes the whole archive to its own disk.
  await admit(attempt, found.at("Size").number(), 2);
  const upload = new Upload(target.files, target.pin);
  const { controller, release } = childController(signal);
  try {
    await receiveArchive(
      upload,
      await http.bytes({ path: `/images/${imageId}/get` }, controller.signal),
    );
  } finally {
    controller.abort();
    release();
  }
  return { copy: makeStoredImage(await upload.contents()), imageId };
}

/** Throws unless `bytes` are within the limit, and fit the disks `count` times. */
async function admit({ job, target, disks }: Attempt, bytes: number, count: number): Promise<void> {
  if (bytes > job.limitBytes)
    throw new OperationalError("resourceExhausted", limitRefusal(job.limitBytes));
  const short = (await disks())
    .filter(({ use }) => ["state", "engine"].includes(use))
    .find((disk) => shortageOf({ ...disk, free: disk.free - count * bytes }, LEVELS.removeImages));
  if (!short && (await target.files.canSpare(bytes))) return;
  const detail = short ? `: ${freeText(short, "space")}` : "";
  throw new OperationalError("resourceExhausted", `its disk is short of space${detail}`);
}
