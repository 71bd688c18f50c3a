import { deepEqual } from "../../src/base/object/deep-equal.ts";
import type { ReadTx } from "../../src/manager/store/store.ts";

/**
 * Checks that no root rotation is in progress and that all surviving nodes trust the current root.
 */
export function complainOfRoot(tx: ReadTx, present: ReadonlySet<string>): readonly string[] {
  const rootCa = tx.clusters.all()[0]?.rootCa;
  if (rootCa === undefined) return [];
  if (rootCa.rootRotation !== undefined) return ["a root rotation is in progress"];
  return [...present].flatMap((nodeId) => {
    const { trustRoot } = tx.nodes.get(nodeId)?.description?.tlsInfo ?? {};
    return deepEqual(trustRoot, rootCa.caCert) ? [] : [`${nodeId} trusts a different root`];
  });
}
