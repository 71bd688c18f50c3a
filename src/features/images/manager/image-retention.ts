import { deepEqual } from "../../../base/object/deep-equal.ts";
import { NodeRole } from "../../../model/generated/types.ts";
import { imageKey, imageKeyOf } from "../../../model/images/reference.ts";
import {
  KEEP_PUSH_MS,
  needsImage,
  retainImage,
  servicesByImage,
} from "../../../model/images/retention.ts";
import { timestampMs } from "../../../model/time.ts";
import {
  IMAGES,
  IMAGE_PUSHES,
  imagePushes,
  storedImages,
} from "../../../manager/images/image-records.ts";
import type { Change, ReadTx } from "../../../manager/store/store.ts";
import type { LoopDeps } from "../../../manager/leader/loop-deps.ts";
import type { Reconciler } from "../../../manager/leader/reconciler.ts";
import { neededSpecs } from "../../../manager/replicated-store/records/needed-specs.ts";
import { MAX_IMAGES } from "./catalog.ts";
import {
  KEPT_IMAGES,
  MISSING_IMAGES,
} from "../../../manager/replicated-store/records/kept-images.ts";
import { retainKept } from "./kept-retention.ts";

const KEY = "catalog";
const KEPT_KEY = "kept";
/** Each pass reads all services. */
const BATCH_DELAY_MS = 500;
/** Lower than `MAX_WRITES`, because a record lists all blobs of its image. */
const MAX_IMAGE_WRITES = 8;
/** Beyond this, old revisions lose their images, so that they never block a push. */
const CROWDED_IMAGES = 0.9 * MAX_IMAGES;

/** Removes unused images and abandoned pushes from the catalog. Each manager then deletes its files. */
export function imageRetention({ clock, log }: LoopDeps): Reconciler {
  return {
    name: "image retention",
    batchDelayMs: BATCH_DELAY_MS,

    allKeys: (tx) => [
      ...(IMAGES.keys(tx).length + IMAGE_PUSHES.keys(tx).length > 0 ? [KEY] : []),
      ...keptKeys(tx),
    ],

    keysFor(change, tx) {
      // Only the limit of space cannot wait for the next resync.
      if (change.kind === "cluster" || KEPT_IMAGES.isChangedBy(change)) return keptKeys(tx);
      return changesUse(change) ? [KEY] : [];
    },

    reconcile(tx, part) {
      const nowMs = clock.wallMs();
      if (part === KEPT_KEY) return retainKept(tx, nowMs, MAX_IMAGE_WRITES) ? 0 : undefined;
      for (const { id, image } of imagePushes(tx))
        if (nowMs - timestampMs(image?.pushedAt) >= KEEP_PUSH_MS) IMAGE_PUSHES.remove(tx, id);
      const users = servicesByImage(tx.services.all());
      const images = storedImages(tx);
      const needed = new Set(images.length > CROWDED_IMAGES ? [] : neededSpecs(tx).map(imageKeyOf));
      let writeCount = 0;
      for (const image of images) {
        const key = imageKey(image);
        const next = retainImage(image, {
          nowMs,
          isInSpec: users.has(key),
          isInRevision: needed.has(key),
          isInTask: () => tx.tasks.all().some((task) => needsImage(task, key)),
          isManager: (id) => tx.nodes.get(id)?.role === NodeRole.MANAGER,
        });
        if (deepEqual(next, image)) continue;
        if (writeCount++ === MAX_IMAGE_WRITES) return 0;
        if (next) IMAGES.put(tx, key, next);
        else {
          IMAGES.remove(tx, key);
          log.info("deleting an unused image", { image: key });
        }
      }
      return undefined;
    },
  };
}

function keptKeys(tx: ReadTx): readonly string[] {
  return KEPT_IMAGES.keys(tx).length + MISSING_IMAGES.keys(tx).length > 0 ? [KEPT_KEY] : [];
}

function changesUse(change: Change): boolean {
  if (change.kind !== "service") return false;
  const isUpdate = change.action === "update";
  if (isUpdate && change.previous.spec === change.object.spec) return false;
  const { spec, previousSpec } = change.object;
  const specs = [spec, previousSpec, isUpdate ? change.previous.previousSpec : undefined];
  return specs.some((each) => imageKeyOf(each?.task) !== undefined);
}
