import type { ImagePush, StoredImage } from "../../model/generated/types.ts";
import { ImagePushCodec, StoredImageCodec } from "../../wire/generated/codecs.ts";
import type { Change, ReadTx } from "../store/store.ts";
import { ResourceKind } from "../replicated-store/resources.ts";
import { KEPT_IMAGES, keptCopies } from "../replicated-store/records/kept-images.ts";

/** The catalog of the image store, by `name@digest`. */
export const IMAGES = new ResourceKind("skein.v1.StoredImage", StoredImageCodec);
/** Pushes in progress, by id. */
export const IMAGE_PUSHES = new ResourceKind("skein.v1.ImagePush", ImagePushCodec);

export function storedImages(tx: ReadTx): readonly StoredImage[] {
  return IMAGES.keys(tx).flatMap((key) => IMAGES.get(tx, key) ?? []);
}

export function imagePushes(tx: ReadTx): readonly ImagePush[] {
  return IMAGE_PUSHES.keys(tx).flatMap((id) => IMAGE_PUSHES.get(tx, id) ?? []);
}

/** Returns the images of which every manager should have the blobs. */
export function replicatedImages(tx: ReadTx): readonly StoredImage[] {
  return [...storedImages(tx), ...keptCopies(tx)];
}

/** Returns the digests of the blobs that no manager may delete. */
export function wantedBlobs(tx: ReadTx): ReadonlySet<string> {
  const images = [...replicatedImages(tx), ...imagePushes(tx).flatMap(({ image }) => image ?? [])];
  return new Set(images.flatMap(({ blobs }) => blobs.map(({ digest }) => digest)));
}

export function changesImages(change: Change): boolean {
  return [IMAGES, IMAGE_PUSHES, KEPT_IMAGES].some((kind) => kind.isChangedBy(change));
}
