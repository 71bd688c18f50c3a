import { imagePushes, storedImages } from "../../../../manager/images/image-records.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import { isWitness } from "../../../../model/node/witness.ts";
import { gauge, type MetricFamily } from "../../../../system/metrics.ts";
import { keptImages, keptView } from "../../../../manager/replicated-store/records/kept-images.ts";
import { tagFindings } from "../../../../manager/replicated-store/records/tag-checks.ts";
import { copyProblem, keptBytes } from "../../../../model/images/kept.ts";

export function imageMetrics(tx: ReadTx, nodeId: string): readonly MetricFamily[] {
  const images = storedImages(tx);
  const sizes = new Map(
    images.flatMap(({ blobs }) => blobs.map((b) => [b.digest, b.size] as const)),
  );
  const bytes = [...sizes.values()].reduce((sum, size) => sum + size, 0);
  const owed = isWitness(tx.nodes.get(nodeId)) ? [] : images;
  const missing = owed.filter(({ holderIds }) => !holderIds.includes(nodeId));
  return [
    gauge("skein_images", "Images in the cluster's store.", images.length),
    gauge("skein_images_bytes", "Size of the stored images. Shared layers count once.", bytes),
    gauge("skein_images_missing", "Stored images that this manager does not have.", missing.length),
    gauge(
      "skein_image_pushes",
      "Pushes that are being copied to the managers.",
      imagePushes(tx).length,
    ),
    gauge(
      "skein_newer_images",
      "Services whose tag has a newer image in its registry.",
      tagFindings(tx).checked.filter(({ check }) => check.movedMs > 0).length,
    ),
    ...keptMetrics(tx),
  ];
}

function keptMetrics(tx: ReadTx): readonly MetricFamily[] {
  const records = keptImages(tx);
  const view = keptView(tx);
  const failed = records.filter((each) => copyProblem(view, each) !== undefined).length;
  return [
    gauge(
      "skein_kept_images",
      "Available images that the cluster keeps from registries.",
      records.length - failed,
    ),
    gauge("skein_kept_images_failed", "Images that the cluster has failed to keep.", failed),
    gauge(
      "skein_kept_images_bytes",
      "Size of the kept images. Shared layers count once.",
      keptBytes(records),
    ),
    gauge("skein_kept_images_limit_bytes", "Limit of that size.", view.limitBytes),
  ];
}
