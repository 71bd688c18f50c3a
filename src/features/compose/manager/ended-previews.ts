import { previewNameOf } from "../../../model/access/rules/patterns.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { VOLUME_OWNERS } from "../../../manager/access/deployer-facts.ts";
import { hasHadPreviews, usesByStack } from "../../../manager/access/previews.ts";
import { PREVIEWS } from "../../../manager/access/token-records.ts";
import {
  PROJECTS,
  STACK_DEPLOYERS,
} from "../../../manager/replicated-store/records/project-records.ts";
import type { Change } from "../../../manager/store/store.ts";
import { VOLUME_INVENTORIES } from "../../../manager/volumes/volume-records.ts";
import type { Reconciler } from "../../../manager/leader/reconciler.ts";

const KEY = "previews";
/** Each pass reads all tasks. */
const BATCH_DELAY_MS = 500;

/** Frees the name of a preview of which nothing is left, and removes its remaining records. */
export function endedPreviews(): Reconciler {
  return {
    name: "ended previews",
    batchDelayMs: BATCH_DELAY_MS,

    allKeys: (tx) => (PREVIEWS.keys(tx).length > 0 ? [KEY] : []),

    keysFor: (change, tx) => (mayEnd(change) && hasHadPreviews(tx) ? [KEY] : []),

    reconcile(tx) {
      const previews = PREVIEWS.keys(tx);
      if (previews.length === 0) return undefined;
      const uses = usesByStack(tx);
      const ended = previews.find((name) => !uses.has(name));
      if (ended === undefined) return undefined;
      for (const family of VOLUME_OWNERS.keys(tx)) {
        if (previewNameOf(family) === ended && VOLUME_OWNERS.get(tx, family)?.stack === ended)
          VOLUME_OWNERS.remove(tx, family);
      }
      STACK_DEPLOYERS.remove(tx, ended);
      PREVIEWS.remove(tx, ended);
      return 0;
    },
  };
}

/** The last steps of `down -v`. The resync finds the other ends. */
function mayEnd(change: Change): boolean {
  if (VOLUME_INVENTORIES.isChangedBy(change)) return true;
  if (change.action !== "remove") return false;
  return change.kind === "task"
    ? LABELS.preview.isSet(change.object.serviceAnnotations.labels)
    : PROJECTS.isChangedBy(change);
}
