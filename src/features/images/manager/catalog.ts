import { OperationalError } from "../../../base/errors.ts";
import {
  makeImageResponse,
  makeImageSummary,
  makeListImagesResponse,
  type ImageHoldings,
  type ImagePush,
  type ImageSummary,
  type StoredImage,
} from "../../../model/generated/types.ts";
import { holdersOf } from "../../../model/images/availability.ts";
import { imageKey, isDigest, isImageName, isTag } from "../../../model/images/reference.ts";
import { needsImage, servicesByImage } from "../../../model/images/retention.ts";
import { GATES } from "../../../model/node/feature-gate.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { taskName } from "../../../model/task/task-name.ts";
import { timestampOf } from "../../../model/time.ts";
import { callerIdOf, serve, type CallContext, type Route } from "../../../system/rpc.ts";
import { ImagesService } from "../../../wire/generated/services.ts";
import { IMAGES, IMAGE_PUSHES, storedImages } from "../../../manager/images/image-records.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { invalid, notFound, precondition } from "../../../manager/validation/refuse.ts";
import { checkGates } from "../../../manager/validation/validate-features.ts";
import {
  onBehalfOf,
  type ControlDeps,
  type ManagerMember,
} from "../../../manager/control-api/control-deps.ts";
import { listNames } from "../../../base/text.ts";
import { KEPT_IMAGES, keptImages } from "../../../manager/replicated-store/records/kept-images.ts";
import { keptKey } from "../../../model/images/kept.ts";

/** Bounds the catalog, which every manager keeps in memory. Pushes in progress count too. */
export const MAX_IMAGES = 2000;
/** Keeps a record within a log entry. An image has at most 127 layers for each platform. */
export const MAX_BLOBS = 1024;
export const MAX_PLATFORMS = 32;
/** The oldest tag is dropped beyond this. */
export const MAX_TAGS = 32;

export function imageCalls({ store, clock, members }: ControlDeps): readonly Route[] {
  const write = async (context: CallContext, change: (tx: WriteTx) => void) => {
    await store.update(change, onBehalfOf(context));
    return makeImageResponse();
  };
  return [
    serve(ImagesService.List, async () =>
      makeListImagesResponse({ images: store.view(summaries), managerCount: members().length }),
    ),
    serve(ImagesService.BeginPush, (push, context) =>
      write(context, (tx) => beginPush(tx, push, clock.wallMs())),
    ),
    serve(ImagesService.CommitPush, ({ id, holderIds }, context) =>
      write(context, (tx) => {
        checkMajority(holderIds, members());
        commitPush(tx, id, holderIds, clock.wallMs());
      }),
    ),
    serve(ImagesService.AbortPush, ({ id }, context) =>
      write(context, (tx) => IMAGE_PUSHES.remove(tx, id)),
    ),
    serve(ImagesService.Remove, ({ key }, context) => write(context, (tx) => removeImage(tx, key))),
    serve(ImagesService.Report, (holdings, context) =>
      write(context, (tx) => recordHoldings(tx, callerIdOf(context), holdings)),
    ),
  ];
}

function summaries(tx: ReadTx): readonly ImageSummary[] {
  const users = servicesByImage(tx.services.all());
  return storedImages(tx).map((image) =>
    makeImageSummary({
      image,
      services: users.get(imageKey(image))?.toSorted() ?? [],
      holders: holdersOf(image, (id) => tx.nodes.get(id))
        .map(displayName)
        .sort(),
    }),
  );
}

function beginPush(tx: WriteTx, { id, image }: ImagePush, nowMs: number): void {
  if (id === "" || !image) invalid("push: id and image are required");
  validateName(image);
  validateContents(image);
  checkGates(tx, [GATES.imageStore]);
  const count = IMAGES.keys(tx).length + IMAGE_PUSHES.keys(tx).length;
  if (count >= MAX_IMAGES && !IMAGES.get(tx, imageKey(image)))
    precondition(`the store has ${MAX_IMAGES} images: remove some with "skein image rm"`);
  IMAGE_PUSHES.put(tx, id, { id, image: { ...image, pushedAt: timestampOf(nowMs) } });
}

function validateName({ name, tags }: StoredImage): void {
  if (!isImageName(name) || tags.length !== 1 || !tags.every(isTag))
    invalid("image: a valid name and one valid tag are required");
}

export function validateContents({ digest, blobs, platforms }: StoredImage): void {
  if (blobs.length > MAX_BLOBS || platforms.length > MAX_PLATFORMS)
    invalid(`image: at most ${MAX_BLOBS} layers and manifests, and ${MAX_PLATFORMS} platforms`);
  const digests = blobs.map((blob) => blob.digest);
  if (!digests.every(isDigest) || !digests.includes(digest))
    invalid("image: blobs must have SHA-256 digests and include the manifest");
}

/** Learners do not count, as in Raft. */
function checkMajority(holderIds: readonly string[], members: readonly ManagerMember[]): void {
  const voters = members.filter(({ learner }) => !learner);
  if (2 * voters.filter(({ nodeId }) => holderIds.includes(nodeId)).length > voters.length) return;
  throw new OperationalError("aborted", "The managers changed during the push");
}

/** The holders have kept the blobs only if the push has been recorded all along. */
function commitPush(tx: WriteTx, id: string, holderIds: readonly string[], nowMs: number): void {
  const pushed = IMAGE_PUSHES.get(tx, id)?.image;
  if (!pushed) throw new OperationalError("aborted", "The push has expired");
  IMAGE_PUSHES.remove(tx, id);
  const key = imageKey(pushed);
  const now = timestampOf(nowMs);
  const withoutTag = (tags: readonly string[]): readonly string[] =>
    tags.filter((tag) => !pushed.tags.includes(tag));
  for (const other of storedImages(tx)) {
    if (other.name !== pushed.name || other.digest === pushed.digest) continue;
    const tags = withoutTag(other.tags);
    if (tags.length < other.tags.length) IMAGES.put(tx, imageKey(other), { ...other, tags });
  }
  const stored = IMAGES.get(tx, key);
  IMAGES.put(tx, key, {
    ...pushed,
    tags: [...withoutTag(stored?.tags ?? []), ...pushed.tags].slice(-MAX_TAGS),
    holderIds: [...new Set([...(stored?.holderIds ?? []), ...holderIds])].sort(),
    pushedAt: now,
    unusedSince: stored && !stored.unusedSince ? undefined : now,
  });
}

function removeImage(tx: WriteTx, key: string): void {
  if (!IMAGES.get(tx, key)) notFound("image", key);
  const services = servicesByImage(tx.services.all()).get(key);
  if (services) {
    precondition(
      `image ${key} is needed by service ${listNames(services.toSorted())}, now or for a rollback`,
    );
  }
  const task = tx.tasks.all().find((each) => needsImage(each, key));
  if (task) precondition(`image ${key} is needed by task ${taskName(task)}`);
  IMAGES.remove(tx, key);
}

function recordHoldings(tx: WriteTx, nodeId: string, { heldKeys, lostKeys }: ImageHoldings): void {
  const keys = [...heldKeys, ...lostKeys];
  const changed = (image: StoredImage | undefined): StoredImage | undefined => {
    if (!image || !keys.includes(imageKey(image))) return undefined;
    const isHeld = heldKeys.includes(imageKey(image));
    if (image.holderIds.includes(nodeId) === isHeld) return undefined;
    const others = image.holderIds.filter((id) => id !== nodeId);
    return { ...image, holderIds: isHeld ? [...others, nodeId].sort() : others };
  };
  for (const key of keys) {
    const image = changed(IMAGES.get(tx, key));
    if (image) IMAGES.put(tx, key, image);
  }
  const records = keptImages(tx).map((each) => ({ ...each, copy: changed(each.copy) }));
  // Many owners may share a copy. The write starts the caller's next pass, which reports the rest.
  for (const record of records.filter(({ copy }) => copy).slice(0, keys.length))
    KEPT_IMAGES.put(tx, keptKey(record), record);
}
