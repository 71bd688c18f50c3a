import { deepEqual } from "../../base/object/deep-equal.ts";
import { memoize } from "../../base/object/memoize.ts";
import { makeRootCA, type Cluster } from "../../model/generated/types.ts";
import { forEachInTurns } from "../../system/async/pacing.ts";
import { isPremature, newRootRecord, type Certificates } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import type { Store } from "../store/store.ts";
import { canRenew, requestRenewal, requireCluster } from "./admission.ts";

export interface PrematureDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Store;
  readonly certificates: Pick<Certificates, "validityOf" | "backdate" | "rootDigest">;
}

/** Nothing reports a step of the wall clock. A worker that restarts before the next check is locked out. */
const CHECK_MS = 10_000;
/** Limits the renewals that one check requests. */
const BATCH_SIZE = 100;
/** The first check parses every certificate. */
const NODES_PER_TURN = 50;

/**
 * Leader loop that replaces certificates that are dated in the future, as after a clock was set back.
 * Open connections outlast such a step, so nodes can still renew.
 */
export async function replacePrematureCertificates(
  deps: PrematureDeps,
  signal: AbortSignal,
): Promise<void> {
  const { store, certificates, clock, log } = deps;
  const periodOf = memoize((pem: Uint8Array) => certificates.validityOf(textOf(pem)));
  const isDue = (pem: Uint8Array | undefined): boolean =>
    pem !== undefined && isPremature(periodOf(pem), clock.wallMs());
  while (!signal.aborted) {
    try {
      const cluster = store.view((tx) => tx.clusters.all()[0]);
      if (cluster && isDue(cluster.rootCa?.caCert)) await backdateRoot(deps, cluster);
      await requestRenewals(deps, isDue, signal);
    } catch (error) {
      if (!signal.aborted) log.warn("certificates dated in the future not replaced", { error });
    }
    await clock.sleep(CHECK_MS, signal);
  }
}

/** Keeps the root's key and name, so that its certificates stay valid. Join tokens contain its digest. */
async function backdateRoot(
  { store, certificates, entropy, log }: PrematureDeps,
  { rootCa, spec }: Cluster,
): Promise<void> {
  // External CAs are assigned to a root by its certificate.
  if (!rootCa?.caKey.length || spec.caConfig?.externalCas.length) return;
  const root = { certificate: textOf(rootCa.caCert), key: textOf(rootCa.caKey) };
  const certificate = await certificates.backdate(root, root.certificate);
  if (certificate === undefined) return;
  const record = newRootRecord({ ...root, certificate }, certificates, entropy);
  const isReplaced = await store.update((tx) => {
    const cluster = requireCluster(tx);
    if (!deepEqual(cluster.rootCa, rootCa)) return false;
    tx.update("cluster", { ...cluster, rootCa: makeRootCA({ ...rootCa, ...record }) });
    return true;
  });
  if (isReplaced)
    log.warn("root was dated in the future, signed it again and changed the join tokens");
}

async function requestRenewals(
  { store, clock, log }: PrematureDeps,
  isDue: (pem: Uint8Array | undefined) => boolean,
  signal: AbortSignal,
): Promise<void> {
  const nodeIds: string[] = [];
  await forEachInTurns(
    clock,
    store.view((tx) => tx.nodes.all()),
    NODES_PER_TURN,
    (node) => {
      if (nodeIds.length === BATCH_SIZE || !canRenew(node)) return;
      if (isDue(node.certificate?.certificate)) nodeIds.push(node.id);
    },
    signal,
  );
  if (nodeIds.length === 0 || signal.aborted) return;
  await store.update((tx) => {
    for (const nodeId of nodeIds) requestRenewal(tx, nodeId);
  });
  log.warn("certificates are dated in the future, requested renewals", { count: nodeIds.length });
}

function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
