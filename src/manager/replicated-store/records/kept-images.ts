import type { KeptImage, StoredImage } from "../../../model/generated/types.ts";
import { keptKey, keptLimitOf, type KeptView, MAX_KEPT } from "../../../model/images/kept.ts";
import { KeptImageCodec, MissingImagesCodec } from "../../../wire/generated/codecs.ts";
import { ResourceKind } from "../resources.ts";
import type { ReadTx } from "../../store/store.ts";

/** Apart from the catalog, where older leaders would list the copies, and delete them as unused. */
export const KEPT_IMAGES = new ResourceKind("skein.v1.KeptImage", KeptImageCodec);
export const MISSING_IMAGES = new ResourceKind("skein.v1.MissingImages", MissingImagesCodec);

export function keptImages(tx: ReadTx): readonly KeptImage[] {
  return KEPT_IMAGES.keys(tx).flatMap((key) => KEPT_IMAGES.get(tx, key) ?? []);
}

export function keptCopies(tx: ReadTx): readonly StoredImage[] {
  return keptImages(tx).flatMap(({ copy }) => copy ?? []);
}

export function keptView(tx: ReadTx): KeptView {
  let count: number | undefined;
  return {
    nodeOf: (id) => tx.nodes.get(id),
    recordOf: (id) => KEPT_IMAGES.get(tx, keptKey(id)),
    missingOn: (nodeId) => MISSING_IMAGES.get(tx, nodeId),
    isFull: () => (count ??= KEPT_IMAGES.keys(tx).length) >= MAX_KEPT,
    limitBytes: keptLimitOf(tx.clusters.all()[0]),
  };
}
