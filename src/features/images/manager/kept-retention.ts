import { deepEqual } from "../../../base/object/deep-equal.ts";
import {
  KEPT_IMAGES,
  MISSING_IMAGES,
  keptImages,
  keptView,
} from "../../../manager/replicated-store/records/kept-images.ts";
import type { ReadTx, WriteTx } from "../../../manager/store/store.ts";
import { volumeView } from "../../../manager/volumes/volume-records.ts";
import { NodeRole, type KeptImage } from "../../../model/generated/types.ts";
import { keptKey, platformOf } from "../../../model/images/kept.ts";
import { retainImage } from "../../../model/images/retention.ts";
import { beyondLimit, limitRefusal } from "../core/kept-space.ts";
import { imageUses, useKey } from "../core/uses.ts";

/** Returns true if `maxWrites` did not suffice. Each manager then deletes the files of removed copies. */
export function retainKept(tx: WriteTx, nowMs: number, maxWrites: number): boolean {
  for (const id of MISSING_IMAGES.keys(tx)) if (!tx.nodes.get(id)) MISSING_IMAGES.remove(tx, id);
  const records = keptImages(tx);
  if (records.length === 0) return false;
  const next = new Map(nextRecords(tx, records, nowMs).map((each) => [keptKey(each), each]));
  const changed = records.filter((each) => !deepEqual(next.get(keptKey(each)), each)).map(keptKey);
  for (const key of changed.slice(0, maxWrites)) {
    const record = next.get(key);
    if (record) KEPT_IMAGES.put(tx, key, record);
    else KEPT_IMAGES.remove(tx, key);
  }
  return changed.length > maxWrites;
}

function nextRecords(
  tx: ReadTx,
  records: readonly KeptImage[],
  nowMs: number,
): readonly KeptImage[] {
  const { limitBytes } = keptView(tx);
  if (limitBytes === 0) return [];
  const uses = imageUses(volumeView(tx));
  const isManager = (id: string): boolean => tx.nodes.get(id)?.role === NodeRole.MANAGER;
  const facts = { nowMs, isManager, isInRevision: false, isInTask: () => false };
  const retained = records.map((each) => ({
    ...each,
    copy: each.copy && retainImage(each.copy, { ...facts, isInSpec: uses.has(useKey(each)) }),
    failedIds: each.failedIds.filter(isManager),
  }));
  const beyond = beyondLimit(retained, limitBytes);
  const dropped = { copy: undefined, error: limitRefusal(limitBytes) };
  // A copy outlasts the nodes of its platform, because a restore may bring them back.
  const platforms = new Set(tx.nodes.all().map(platformOf));
  return retained
    .map((each) => (beyond.has(each) ? { ...each, ...dropped } : each))
    .filter((each) => each.copy ?? (uses.has(useKey(each)) && platforms.has(each.platform)));
}
