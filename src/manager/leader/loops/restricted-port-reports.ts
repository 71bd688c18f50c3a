import {
  ignoresAddresses,
  isRestricted,
  restrictionWarning,
} from "../../../model/labels/restricted-ports.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";

const KEY = "cluster";

/** Logs nodes that do not support the cluster's restricted ports. Repeats only when the text changes. */
export function restrictedPortReports({ log }: LoopDeps): Reconciler {
  let reported: string | undefined;
  return {
    name: "restricted ports",

    allKeys: () => [KEY],

    keysFor(change) {
      if (change.kind === "service") {
        const isNew = change.action !== "update" || change.previous.spec !== change.object.spec;
        return isNew && isRestricted(change.object) ? [KEY] : [];
      }
      if (change.kind !== "node") return [];
      const before = change.action === "update" && ignoresAddresses(change.previous);
      return ignoresAddresses(change.object) === before ? [] : [KEY];
    },

    reconcile(tx) {
      const reason = restrictionWarning(tx.services.all(), () => tx.nodes.all());
      if (reason !== undefined && reason !== reported) {
        log.warn("a node does not support restricted ports", { reason });
      }
      reported = reason;
      return undefined;
    },
  };
}
