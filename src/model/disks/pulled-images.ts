import { canonicalImage } from "../images/pins.ts";
import { splitReference } from "../images/reference.ts";
import type { ProjectImage } from "../generated/types.ts";

export const KEEP_UNUSED_MS = 7 * 24 * 3_600_000;
const IMAGE_ID = /^(?:sha256:)?([0-9a-f]{12})[0-9a-f]*$/;

/** The tags and digests of each image in an engine, by image ID. */
export type Listing = ReadonlyMap<string, readonly string[]>;

/** An image that came to the engine with a pull for a task. */
export interface PulledImage {
  readonly id: string;
  /** The tags and digests that such pulls added. Any other belongs to the user. */
  readonly names: readonly string[];
  /** End of the latest such pull. */
  readonly pulledMs: number;
  /** 0 while the image is in use. */
  readonly unusedSinceMs: number;
}

export interface FinishedPull {
  readonly id: string;
  readonly before: Listing;
  readonly after: Listing;
  readonly nowMs: number;
}

/** Returns undefined if the user had the image before. A user's tag stays theirs when it moves. */
export function recordOf(
  { id, before, after, nowMs }: FinishedPull,
  records: ReadonlyMap<string, PulledImage>,
): PulledImage | undefined {
  if (before.has(id) && !records.has(id)) return undefined;
  const foreign = [...before].flatMap(([other, names]) =>
    names.filter((name) => records.get(other)?.names.includes(name) !== true),
  );
  const names = (after.get(id) ?? []).filter((name) => !foreign.includes(name));
  return { id, names, pulledMs: nowMs, unusedSinceMs: 0 };
}

/** Returns one spelling of a tag, digest or image ID. IDs are shortened, as a spec may have them. */
export function imageIdentity(reference: string): string {
  const { digest } = splitReference(reference);
  return IMAGE_ID.exec(digest || reference)?.[1] ?? canonicalImage(reference);
}

/** A project also remembers the tags that it has moved on from. The last in the list is the current one. */
export function currentImages(pins: readonly ProjectImage[]): readonly string[] {
  const repositoryOf = (name: string): string => name.replace(/:[^:/]*$/, "");
  return [...new Map(pins.map(({ name, reference }) => [repositoryOf(name), reference])).values()];
}

/** Starts or ends the time without a use. A clock that went back starts it again. */
export function withUse(record: PulledImage, isUsed: boolean, nowMs: number): PulledImage {
  return { ...record, unusedSinceMs: isUsed ? 0 : Math.min(record.unusedSinceMs || nowMs, nowMs) };
}

/** Returns the unused images, oldest first. */
export function removalOrder(records: Iterable<PulledImage>): readonly PulledImage[] {
  return [...records]
    .filter(({ unusedSinceMs }) => unusedSinceMs > 0)
    .sort((a, b) => a.unusedSinceMs - b.unusedSinceMs || a.pulledMs - b.pulledMs);
}
