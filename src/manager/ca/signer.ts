import { deepEqual } from "../../base/object/deep-equal.ts";
import { errorCodeOf, messageOf } from "../../base/errors.ts";
import {
  IssuanceStatus_State,
  NodeSpec_Membership,
  makeCertificate,
  makeIssuanceStatus,
  makeRootCA,
} from "../../model/generated/types.ts";
import type { Certificate, Cluster, Node } from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import {
  type CertificateSubject,
  type Certificates,
  type ExternalSigner,
  type SigningRoot,
  externalCaUrls,
  isPremature,
} from "../../system/certificates.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import { followStore } from "../../system/async/watch-store.ts";
import type { Change, Store } from "../store/store.ts";
import { crossSignedRoot } from "./cross-signed-root.ts";

export interface SignerDeps extends Pick<Context, "clock" | "log"> {
  readonly store: Store;
  readonly certificates: Pick<Certificates, "sign" | "inspect" | "validityOf">;
  readonly externalSigner?: ExternalSigner | undefined;
}

/** Used if the cluster spec sets no certificate expiry. Source: swarmkit ca. */
const DEFAULT_VALIDITY_MS = 2160 * 3_600_000;
const MIN_VALIDITY_MS = 3_600_000;

/** Maximum number of certificates written in one transaction. */
const BATCH_SIZE = 32;

/** Delay after a failed signing attempt. Source: swarmkit ca/server.go. */
const RETRY_MS = 10_000;

/** Leader loop that signs pending certificate requests. */
export async function runSigner(deps: SignerDeps, signal: AbortSignal): Promise<void> {
  const { store, clock, log } = deps;
  const wake = new Wake();
  const waiting = new Set<string>();
  const add = (node: Node): void => {
    if (!isWaiting(node)) return;
    waiting.add(node.id);
    wake.set();
  };
  const addAll = (): void => store.view((tx) => tx.nodes.all()).forEach(add);
  const onChange = (change: Change): void => {
    if (change.kind === "node" && change.action !== "remove") add(change.object);
    if (change.kind === "cluster" && authorityChanged(change)) addAll();
  };
  using _commits = followStore(store, (changes) => changes.forEach(onChange));
  let cancelRetry = (): void => undefined;
  try {
    addAll();
    for (;;) {
      await wake.wait(signal);
      if (signal.aborted) return;
      while (waiting.size > 0 && !signal.aborted) {
        const nodeIds = [...waiting].slice(0, BATCH_SIZE);
        for (const nodeId of nodeIds) waiting.delete(nodeId);
        try {
          await signBatch(deps, nodeIds, signal);
        } catch (error) {
          if (signal.aborted) return;
          log.warn("certificates not issued", { retryInMs: RETRY_MS, error });
          cancelRetry();
          cancelRetry = clock.after(RETRY_MS, addAll);
        }
      }
    }
  } finally {
    cancelRetry();
  }
}

function authorityChanged(change: Extract<Change, { kind: "cluster" }>): boolean {
  if (change.action !== "update") return true;
  const { previous, object } = change;
  return (
    !deepEqual(previous.rootCa, object.rootCa) ||
    !deepEqual(previous.spec.caConfig, object.spec.caConfig)
  );
}

function isWaiting({ certificate, spec }: Node): boolean {
  const state = certificate?.status?.state;
  // Every node update through Docker resets the membership. A renewal proves an earlier acceptance.
  if (state === IssuanceStatus_State.RENEW) return true;
  return state === IssuanceStatus_State.PENDING && spec.membership === NodeSpec_Membership.ACCEPTED;
}

async function signBatch(
  deps: SignerDeps,
  nodeIds: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  const { store, log } = deps;
  const { cluster, nodes, all } = store.view((tx) => ({
    cluster: tx.clusters.all()[0],
    nodes: nodeIds.flatMap((id) => tx.nodes.get(id) ?? []).filter(isWaiting),
    all: tx.nodes.all(),
  }));
  if (cluster === undefined || nodes.length === 0) return;
  const authority = await signingRoot(deps, cluster, all);
  const issue = issuer(deps, cluster, authority, signal);
  // An external CA may refuse one node and certify the others.
  const results = await Promise.allSettled(
    nodes.map((node) => sign(issue, cluster, node, minValidityMs(deps, node))),
  );
  const signed = results.flatMap((result) => (result.status === "fulfilled" ? result.value : []));
  await store.update((tx) => {
    for (const certificate of signed) {
      const node = tx.nodes.get(certificate.cn);
      // Skip the node if its request or role changed during signing. A later batch handles it.
      if (node?.certificate === undefined || node.role !== certificate.role) continue;
      if (!deepEqual(node.certificate.csr, certificate.csr)) continue;
      tx.update("node", { ...node, certificate });
    }
  });
  for (const { cn, status } of signed) {
    if (status?.state === IssuanceStatus_State.ISSUED)
      log.info("certificate issued", { nodeId: cn });
    else log.warn("certificate refused", { nodeId: cn, reason: status?.err });
  }
  for (const result of results) if (result.status === "rejected") throw result.reason;
}

/**
 * A certificate that is not valid yet may be right, and this clock behind. Its successor keeps the
 * expiry, so that it is valid by either clock.
 */
function minValidityMs({ certificates, clock }: SignerDeps, { certificate }: Node): number {
  if (!certificate?.certificate.length) return 0;
  const period = certificates.validityOf(new TextDecoder().decode(certificate.certificate));
  const nowMs = clock.wallMs();
  return period && isPremature(period, nowMs) ? period.notAfterMs - nowMs : 0;
}

/** Returns a certificate followed by its intermediates. An external CA ignores `minMs`. */
type Issue = (csr: Uint8Array, subject: CertificateSubject, minMs?: number) => Promise<string>;

/** As in Docker, external CAs of the signing root take precedence over its key. */
export function issuer(
  { certificates, externalSigner }: Pick<SignerDeps, "certificates" | "externalSigner">,
  cluster: Cluster,
  { root, urls, intermediates }: Authority,
  signal: AbortSignal,
): Issue {
  if (externalSigner && urls.length > 0) {
    const external = { root: root.certificate, urls };
    return async (csr, subject) =>
      (await externalSigner.sign(external, csr, subject, signal)) + intermediates;
  }
  if (root.key === "") throw new Error("The cluster holds no key to sign certificates with");
  return async (csr, subject, minMs = 0) =>
    (await certificates.sign(root, csr, subject, Math.max(minMs, validityMs(cluster)))) +
    intermediates;
}

/**
 * Returns the certificate as ISSUED, or as FAILED if the request is invalid. Throws on errors that
 * are worth a retry.
 */
async function sign(
  issue: Issue,
  cluster: Cluster,
  node: Node,
  minMs: number,
): Promise<Certificate> {
  const request = node.certificate ?? makeCertificate();
  // Use the current role: the node may have been demoted since its request.
  const { id: nodeId, role } = node;
  const subject = { nodeId, role, organization: cluster.id };
  const base = { ...request, cn: nodeId, role };
  try {
    const pem = await issue(request.csr, subject, minMs);
    const status = makeIssuanceStatus({ state: IssuanceStatus_State.ISSUED });
    return { ...base, status, certificate: new TextEncoder().encode(pem) };
  } catch (error) {
    // A renewal can wait for an external CA. The user of `join` needs the reason instead of a timeout.
    const failsJoin = errorCodeOf(error) === "unavailable" && request.certificate.length === 0;
    if (errorCodeOf(error) !== "invalidArgument" && !failsJoin) throw error;
    const status = makeIssuanceStatus({
      state: IssuanceStatus_State.FAILED,
      err: messageOf(error),
    });
    return { ...base, status };
  }
}

/** The signing root and the intermediates that peers need to verify its certificates. */
interface Authority {
  /** The key is empty if only the external CAs at `urls` have it. */
  readonly root: SigningRoot;
  readonly urls: readonly string[];
  readonly intermediates: string;
}

/**
 * During a rotation, signs with the new root and appends the cross-signed root, so that nodes
 * trusting either root can verify the certificate. After the rotation, the cross-signed root is
 * appended while any node trusts only the old root. Source: swarmkit ca/certificates.go.
 */
export async function signingRoot(
  { certificates }: Pick<SignerDeps, "certificates">,
  { rootCa = makeRootCA(), spec }: Cluster,
  nodes: readonly Node[],
): Promise<Authority> {
  const text = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);
  const rotation = rootCa.rootRotation;
  const { caCert, caKey } = rotation ?? rootCa;
  return {
    root: { certificate: text(caCert), key: text(caKey) },
    urls: externalCaUrls(spec.caConfig, caCert, rootCa.caCert),
    intermediates: rotation
      ? text(rotation.crossSignedCaCert)
      : await crossSignedRoot(certificates, rootCa, nodes),
  };
}

function validityMs({ spec }: Cluster): number {
  return Math.max(MIN_VALIDITY_MS, durationMs(spec.caConfig?.nodeCertExpiry, DEFAULT_VALIDITY_MS));
}
