import { TOKEN_KIND } from "../../../model/access/api-token.ts";
import { conflictOf, featureUses, gatedNode } from "../../../model/node/feature-gate.ts";
import { storedFeatureUses } from "../../../model/node/stored-feature-uses.ts";
import {
  featuresInUse,
  recordFeaturesInUse,
  recordedName,
} from "../../replicated-store/features-in-use.ts";
import type { Change, ReadTx } from "../../store/store.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { BACKUP_SETTINGS_KIND } from "../../../model/status/backup-status.ts";
import { STANDBY_KIND } from "../../../model/status/standby-status.ts";
import { PREVIEW_KIND } from "../../../model/access/rules/patterns.ts";

const KEY = "cluster";
/** Many nodes register at once after an election, and each pass reads all services. */
const BATCH_DELAY_MS = 100;

/** Records the gated features in use, and logs each new conflict with a node that lacks one. */
export function featureUse({ log }: LoopDeps): Reconciler {
  let reported: readonly string[] = [];
  return {
    name: "feature use",
    batchDelayMs: BATCH_DELAY_MS,

    allKeys: () => [KEY],

    keysFor: (change, tx) => (isRelevant(change, tx) ? [KEY] : []),

    reconcile(tx) {
      const uses = storedFeatureUses(tx);
      recordFeaturesInUse(
        tx,
        uses.map(({ gate }) => gate.feature),
      );
      const warnings = uses.flatMap(
        (use) => conflictOf(use, tx.nodes.all().map(gatedNode))?.warning ?? [],
      );
      for (const reason of warnings.filter((each) => !reported.includes(each))) {
        log.warn("a node does not support a feature in use", { reason });
      }
      reported = warnings;
      return undefined;
    },
  };
}

function isRelevant(change: Change, tx: ReadTx): boolean {
  if (change.kind === "node") {
    return change.action !== "update" || change.previous.description !== change.object.description;
  }
  if (change.kind === "resource" && change.object.kind === STANDBY_KIND)
    return change.action !== "update";
  if (change.kind === "resource")
    return [TOKEN_KIND, PREVIEW_KIND, BACKUP_SETTINGS_KIND].includes(change.object.kind);
  if (change.kind !== "service") return change.kind === "cluster";
  const isUpdate = change.action === "update";
  if (isUpdate && change.previous.spec === change.object.spec) return false;
  const versions = isUpdate ? [change.object, change.previous] : [change.object];
  // Another user of a recorded feature changes nothing, and every service of a deployer is one.
  return featureUses(versions, tx.clusters.all()[0]).some(
    ({ gate }) =>
      change.action !== "create" || !featuresInUse(tx).includes(recordedName(gate.feature)),
  );
}
