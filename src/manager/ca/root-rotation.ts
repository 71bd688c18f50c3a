import { deepEqual } from "../../base/object/deep-equal.ts";
import { makeRootCA } from "../../model/generated/types.ts";
import type { Cluster, Node, RootRotation } from "../../model/generated/types.ts";
import { isUp } from "../../model/node/condition.ts";
import { newRootRecord, type Certificates, type RootInfo } from "../../system/certificates.ts";
import { watchStore } from "../../system/async/watch-store.ts";
import type { Context } from "../../system/context.ts";
import type { Change, Store } from "../store/store.ts";
import { canRenew, requestRenewal, requireCluster } from "./admission.ts";

export interface RootRotationDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Store;
  readonly certificates: Pick<Certificates, "inspectRoot" | "rootDigest">;
}

/** Rate limit for certificate renewals: `BATCH_SIZE` nodes per `PERIOD_MS`. Source: swarmkit. */
const BATCH_SIZE = 30;
const PERIOD_MS = 3_000;
/** Time for a busy node to report its new certificate before another renewal is requested. */
const REPORT_TIMEOUT_MS = 30_000;
/** Delay that lets one pass handle reports from several nodes. */
const BATCH_DELAY_MS = 200;

/**
 * Leader loop that drives a root CA rotation. It asks nodes in batches to renew their certificates,
 * which the new root signs. When all nodes report such a certificate, it switches to the new root
 * and generates new join tokens. An offline node blocks the rotation until it returns or is
 * removed, because it could not reconnect afterwards.
 * Source: swarmkit ca/reconciler.go.
 */
export async function runRootRotation(deps: RootRotationDeps, signal: AbortSignal): Promise<void> {
  const { store, clock, log } = deps;
  using changed = watchStore(store, affectsRotation);
  let nextBatchAtMs = -Infinity;
  const unreported: UnreportedNodes = new Map();
  while (!signal.aborted) {
    let isRotating = false;
    try {
      const rotation = store.view((tx) => tx.clusters.all()[0]?.rootCa?.rootRotation);
      if (rotation !== undefined) {
        isRotating = true;
        const isBatchDue = clock.monotonicMs() >= nextBatchAtMs;
        if (await step(deps, rotation, isBatchDue, unreported)) continue;
        if (isBatchDue) nextBatchAtMs = clock.monotonicMs() + PERIOD_MS;
      }
    } catch (error) {
      if (!signal.aborted) log.warn("root rotation step failed, retrying", { error });
    }
    if (isRotating) await clock.sleep(BATCH_DELAY_MS, signal);
    await changed.wait(signal, isRotating ? { clock, ms: PERIOD_MS } : undefined);
  }
}

function affectsRotation(change: Change): boolean {
  if (change.kind === "cluster") return true;
  if (change.kind !== "node") return false;
  return change.action !== "update" || change.previous.description !== change.object.description;
}

/**
 * Nodes that have not reported their new certificate yet, with the monotonic time when the wait
 * began.
 */
type UnreportedNodes = Map<string, number>;

/** Advances the rotation. Returns true when it is complete. */
async function step(
  deps: RootRotationDeps,
  rotation: RootRotation,
  isBatchDue: boolean,
  unreported: UnreportedNodes,
): Promise<boolean> {
  const { store, certificates, log, clock } = deps;
  const next = await certificates.inspectRoot(textOf(rotation.caCert));
  const outdatedNodes = store
    .view((tx) => tx.nodes.all())
    .filter((node) => !isCertifiedBy(node, next));
  if (outdatedNodes.length === 0) return finish(deps, rotation, next);
  const nowMs = clock.monotonicMs();
  const idle = outdatedNodes
    .filter((node) => canRenew(node) && !isReportPending(node, rotation, unreported, nowMs))
    .slice(0, BATCH_SIZE);
  if (!isBatchDue || idle.length === 0) return false;
  await store.update((tx) => {
    for (const { id } of idle) requestRenewal(tx, id);
  });
  log.info("requested certificate renewals for the new root", { count: idle.length });
  return false;
}

/** True if the node reports that `root` issued its certificate. */
function isCertifiedBy({ description }: Node, root: RootInfo): boolean {
  const { certIssuerSubject, certIssuerPublicKey } = description?.tlsInfo ?? {};
  return (
    deepEqual(certIssuerSubject, root.subject) && deepEqual(certIssuerPublicKey, root.publicKey)
  );
}

/**
 * True if the node has a certificate from the new root and is offline or still within the report
 * timeout.
 */
function isReportPending(
  node: Node,
  { crossSignedCaCert }: RootRotation,
  unreported: UnreportedNodes,
  nowMs: number,
): boolean {
  const { id, certificate } = node;
  // Every certificate of this rotation contains the cross-signed root.
  const isIssued = textOf(certificate?.certificate).includes(textOf(crossSignedCaCert));
  if (!isIssued || !isUp(node)) {
    unreported.delete(id);
    return isIssued;
  }
  const sinceMs = unreported.get(id) ?? nowMs;
  unreported.set(id, sinceMs);
  if (nowMs - sinceMs < REPORT_TIMEOUT_MS) return true;
  unreported.delete(id);
  return false;
}

/** Switches to the new root, after rechecking the conditions inside the transaction. */
async function finish(
  { store, entropy, certificates, log }: RootRotationDeps,
  rotation: RootRotation,
  next: RootInfo,
): Promise<boolean> {
  const { caCert, caKey } = rotation;
  const root = { certificate: textOf(caCert), key: textOf(caKey) };
  const rootRecord = newRootRecord(root, certificates, entropy);
  const done = await store.update((tx) => {
    const cluster: Cluster = requireCluster(tx);
    if (!deepEqual(cluster.rootCa?.rootRotation, rotation)) return false;
    if (!tx.nodes.all().every((node) => isCertifiedBy(node, next))) return false;
    const rootCa = makeRootCA({ ...cluster.rootCa, ...rootRecord, rootRotation: undefined });
    tx.update("cluster", { ...cluster, rootCa });
    return true;
  });
  if (done) log.info("the cluster has a new root, and new join tokens");
  return done;
}

function textOf(bytes: Uint8Array | undefined): string {
  return new TextDecoder().decode(bytes);
}
