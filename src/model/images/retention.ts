import { TaskState, type Service, type StoredImage, type Task } from "../generated/types.ts";
import { isTerminal } from "../task/task-state.ts";
import { timestampMs, timestampOf } from "../time.ts";
import { imageKey, imageKeyOf, isStoredImage, splitReference } from "./reference.ts";

const HOUR_MS = 3_600_000;
/** An unused image with a tag can still be deployed by name, so it stays longer. */
export const KEEP_TAGGED_MS = 7 * 24 * HOUR_MS;
export const KEEP_UNTAGGED_MS = HOUR_MS;
/** A push that is neither committed nor aborted by then has lost its manager. */
export const KEEP_PUSH_MS = 6 * HOUR_MS;

/** Maps image keys to the names of the services that need them, now or for a rollback. */
export function servicesByImage(
  services: readonly Service[],
): ReadonlyMap<string, readonly string[]> {
  const users = new Map<string, string[]>();
  for (const { spec, previousSpec } of services) {
    for (const key of new Set([imageKeyOf(spec.task), imageKeyOf(previousSpec?.task)])) {
      if (key === undefined) continue;
      const names = users.get(key) ?? [];
      names.push(spec.annotations.name);
      users.set(key, names);
    }
  }
  return users;
}

/** During a slow or paused update, a task can have an image that is in neither spec. */
export function needsImage({ spec, status, desiredState }: Task, key: string): boolean {
  const isLive = desiredState <= TaskState.COMPLETE && !isTerminal(status.state);
  return isLive && imageKeyOf(spec) === key;
}

export interface RetentionFacts {
  readonly nowMs: number;
  readonly isInSpec: boolean;
  /** Keeps an expired image, until a manager is short of space. */
  readonly isInRevision: boolean;
  /** Reads all tasks, so it is called only before a deletion. */
  readonly isInTask: () => boolean;
  readonly isManager: (nodeId: string) => boolean;
}

/** True if the image has been out of the services' last two specs for longer than it is kept. */
export function isExpired(image: StoredImage | undefined, nowMs: number): boolean {
  if (!image?.unusedSince) return false;
  const keepMs = image.tags.length > 0 ? KEEP_TAGGED_MS : KEEP_UNTAGGED_MS;
  return nowMs - timestampMs(image.unusedSince) >= keepMs;
}

/** Returns the image's next record, or undefined to delete it. */
export function retainImage(image: StoredImage, facts: RetentionFacts): StoredImage | undefined {
  const kept = { ...image, holderIds: image.holderIds.filter(facts.isManager) };
  if (facts.isInSpec) return { ...kept, unusedSince: undefined };
  if (image.unusedSince !== undefined && facts.nowMs >= timestampMs(image.unusedSince)) {
    if (!isExpired(image, facts.nowMs) || facts.isInRevision) return kept;
    if (!facts.isInTask()) return undefined;
  }
  return { ...kept, unusedSince: timestampOf(facts.nowMs) };
}

/** Returns the images that would be lost with a manager. */
export function imagesOnlyOn(
  nodeId: string,
  images: readonly StoredImage[],
  memberIds: readonly string[],
): readonly StoredImage[] {
  return images.filter(
    ({ holderIds }) =>
      holderIds.includes(nodeId) &&
      !holderIds.some((id) => id !== nodeId && memberIds.includes(id)),
  );
}

/** An image in a node's engine. */
export interface EngineImage {
  readonly tags: readonly string[];
  /** References of the form `HOST/NAME@DIGEST`. */
  readonly digests: readonly string[];
}

/** Begins the tag under which an engine pushes an image to the store. */
export const PUSH_TAG_PREFIX = "skein-push-";

/** Returns the catalog keys of an image that an engine has pulled from the store or pushed to it. */
export function keysOfEngineImage({ digests }: EngineImage): readonly string[] {
  return digests.filter(isStoredImage).map((each) => imageKey(splitReference(each)));
}

/**
 * Returns the references that a node removes from an image in its engine. The engine deletes the
 * image with its last reference, so one that the user has tagged stays.
 */
export function unusedReferences(
  image: EngineImage,
  neededKeys: ReadonlySet<string>,
): readonly string[] {
  if (keysOfEngineImage(image).some((key) => neededKeys.has(key))) return [];
  const pushTags = image.tags.filter((each) =>
    splitReference(each).tag.startsWith(PUSH_TAG_PREFIX),
  );
  // Removing a digest can remove the other tags of its name.
  const hasOwnTag = image.tags.some(
    (each) => isStoredImage(each) && !each.includes("@") && !pushTags.includes(each),
  );
  return [...pushTags, ...(hasOwnTag ? [] : image.digests)].filter(isStoredImage);
}
