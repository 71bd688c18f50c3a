import { deepEqual } from "../../base/object/deep-equal.ts";
import {
  makeCluster,
  makeGetClusterResponse,
  makeListClustersResponse,
  makeRootCA,
  makeUpdateClusterResponse,
  type Cluster,
  type ClusterSpec,
  type EncryptionKey,
  type JoinTokens,
  type KeyRotation,
  type RootCA,
} from "../../model/generated/types.ts";
import { labelsSetBy, findLabelError } from "../../model/labels/schema/checks.ts";
import { clusterGatesFor } from "../../model/node/feature-gate.ts";
import { durationMs } from "../../model/time.ts";
import { MANAGER_SUBSYSTEM } from "../../model/unlock-key.ts";
import type { Entropy } from "../../system/entropy.ts";
import { newJoinToken, parseJoinToken } from "../../system/join-token.ts";
import { newManagerUnlockKey } from "../../system/unlock-key.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { ControlService } from "../../wire/generated/services.ts";
import { onBehalfOf, type ControlDeps } from "./control-deps.ts";
import { rootFor } from "./root-change.ts";
import { labelsOf, matchesCommon, nameOf } from "../store/filters.ts";
import { invalid, notFound } from "../validation/refuse.ts";
import { checkGates } from "../validation/validate-features.ts";
import { SpecVersions } from "./spec-versions.ts";
import type { ReadTx } from "../store/store.ts";
import { checkProxySettings } from "../validation/validate-proxy.ts";
import { checkProxyImage } from "../images/image-use.ts";
import { encryptsOverlays } from "../../model/labels/encryption.ts";
import { LABELS } from "../../model/labels/table.ts";
import { displayName } from "../../model/node/node-name.ts";
import { listNames } from "../../base/text.ts";

const HOUR_MS = 3_600_000;
const NO_KEY = new Uint8Array(0);

/** Routes for the cluster object. Responses never contain private keys. */
export function clusterCalls(deps: ControlDeps): readonly Route[] {
  const { store, entropy } = deps;
  const specVersions = new SpecVersions(store, "cluster");
  const getCluster = (id: string): Cluster =>
    store.view((tx) => tx.clusters.get(id)) ?? notFound("cluster", id);
  return [
    serve(ControlService.GetCluster, async ({ clusterId }) =>
      makeGetClusterResponse({ cluster: redacted(getCluster(clusterId)) }),
    ),
    serve(ControlService.ListClusters, async ({ filters }) => {
      const clusters = store
        .view((tx) => tx.clusters.all())
        .filter(({ id, spec }) =>
          matchesCommon(filters, id, nameOf(spec.annotations), labelsOf(spec.annotations)),
        )
        .map(redacted);
      return makeListClustersResponse({ clusters });
    }),
    serve(ControlService.UpdateCluster, async (request, context) => {
      const { clusterId, clusterVersion, spec, rotation } = request;
      const stored = store.view((tx) => tx.clusters.get(clusterId));
      validateClusterSpec(spec, labelsOf(stored?.spec.annotations));
      let isWritten = false;
      while (!isWritten) {
        const before = getCluster(clusterId);
        specVersions.check(clusterVersion, before);
        if (nameOf(spec.annotations) !== nameOf(before.spec.annotations)) {
          invalid("modification of cluster name is not allowed");
        }
        const nodes = store.view((tx) => tx.nodes.all());
        const rootCa = await rootFor(
          deps,
          { rootCa: before.rootCa, nodes },
          spec.caConfig,
          context.signal,
        );
        isWritten = await store.update((tx) => {
          const cluster = tx.clusters.get(clusterId) ?? notFound("cluster", clusterId);
          specVersions.check(clusterVersion, cluster);
          checkClusterChange(tx, cluster, spec);
          // Retry if the root changed while the new keys were being generated.
          if (!deepEqual(cluster.rootCa, before.rootCa)) return false;
          const unlockKeys = unlockKeysOf(cluster, spec, rotation, entropy);
          const next = withRotatedTokens({ ...cluster, rootCa }, rotation, entropy);
          tx.update("cluster", {
            ...next,
            spec: withoutRoot(withPinnedCas(withKeptEncryption(spec, cluster), rootCa)),
            unlockKeys,
          });
          return true;
        }, onBehalfOf(context));
      }
      return makeUpdateClusterResponse({ cluster: redacted(getCluster(clusterId)) });
    }),
  ];
}

/** Checks a new spec against the other objects. */
export function checkClusterChange(tx: ReadTx, cluster: Cluster, spec: ClusterSpec): void {
  checkGates(tx, clusterGatesFor(spec.annotations.labels, cluster.spec.annotations.labels));
  if (encryptsOverlays({ spec }) && !encryptsOverlays(cluster)) checkWireGuard(tx);
  checkProxySettings(tx, { ...cluster, spec }, cluster);
  checkProxyImage(tx, { ...cluster, spec }, cluster);
}

/** The tasks of a node without WireGuard would lose their networks. */
function checkWireGuard(tx: ReadTx): void {
  const reasons = tx.nodes.all().flatMap((node) => {
    const reason = LABELS.encryptionMissing.read(node.description?.engine?.labels);
    return reason === undefined ? [] : `${displayName(node)} (${reason})`;
  });
  if (reasons.length > 0)
    invalid(`${LABELS.encrypt.key}: cannot encrypt on ${listNames(reasons.sort())}`);
}

/** Some clients send a spec without its labels, which must not turn encryption off. */
function withKeptEncryption(spec: ClusterSpec, stored: Cluster): ClusterSpec {
  if (!encryptsOverlays(stored)) return spec;
  const labels = { [LABELS.encrypt.key]: "true", ...spec.annotations.labels };
  return { ...spec, annotations: { ...spec.annotations, labels } };
}

/** `storedLabels` are the cluster's labels before an update. */
export function validateClusterSpec(
  spec: ClusterSpec | undefined,
  storedLabels: Readonly<Record<string, string>> = {},
): asserts spec is ClusterSpec {
  if (!spec) invalid("spec: a cluster spec must be provided");
  const expiryMs = durationMs(spec.caConfig?.nodeCertExpiry, HOUR_MS);
  if (expiryMs < HOUR_MS) invalid("minimum certificate expiry time is: 1h0m0s");
  if (durationMs(spec.dispatcher?.heartbeatPeriod, 0) < 0) {
    invalid("heartbeat time period cannot be a negative duration");
  }
  const labelError = findLabelError(
    "cluster",
    labelsSetBy(labelsOf(spec.annotations), storedLabels),
  );
  if (labelError !== undefined) invalid(labelError);
}

/**
 * Removes, keeps or rotates the manager unlock key, according to the autolock setting.
 * Source: swarmkit manager/controlapi/cluster.go.
 */
function unlockKeysOf(
  { unlockKeys }: Cluster,
  spec: ClusterSpec,
  rotation: KeyRotation | undefined,
  entropy: Entropy,
): readonly EncryptionKey[] {
  const others = unlockKeys.filter(({ subsystem }) => subsystem !== MANAGER_SUBSYSTEM);
  if (spec.encryptionConfig?.autoLockManagers !== true) return others;
  if (others.length < unlockKeys.length && rotation?.managerUnlockKey !== true) return unlockKeys;
  return [...others, newManagerUnlockKey(entropy)];
}

/** An external CA without a certificate signs for the current root, and must not inherit the next one. */
function withPinnedCas(spec: ClusterSpec, rootCa: RootCA | undefined): ClusterSpec {
  if (!spec.caConfig || !rootCa?.rootRotation) return spec;
  const externalCas = spec.caConfig.externalCas.map((ca) =>
    ca.caCert.length > 0 ? ca : { ...ca, caCert: rootCa.caCert },
  );
  return { ...spec, caConfig: { ...spec.caConfig, externalCas } };
}

/** The root certificate and key are stored only in `Cluster.rootCa`. */
export function withoutRoot(spec: ClusterSpec): ClusterSpec {
  const { caConfig } = spec;
  return {
    ...spec,
    caConfig: caConfig && { ...caConfig, signingCaCert: NO_KEY, signingCaKey: NO_KEY },
  };
}

function withRotatedTokens(
  cluster: Cluster,
  rotation: KeyRotation | undefined,
  entropy: Entropy,
): Cluster {
  const { rootCa } = cluster;
  if (!rootCa?.joinTokens || !rotation) return cluster;
  const { worker, manager } = rootCa.joinTokens;
  const newToken = (old: string): string => newJoinToken(parseJoinToken(old).digest, entropy);
  const joinTokens: JoinTokens = {
    worker: rotation.workerJoinToken ? newToken(worker) : worker,
    manager: rotation.managerJoinToken ? newToken(manager) : manager,
  };
  return { ...cluster, rootCa: { ...rootCa, joinTokens } };
}

/**
 * Returns the cluster without any keys. Uses an allowlist, so that new fields cannot leak by
 * accident. Source: swarmkit manager/controlapi redactClusters.
 */
function redacted(cluster: Cluster): Cluster {
  const { rootCa, spec } = cluster;
  return makeCluster({
    id: cluster.id,
    meta: cluster.meta,
    spec: {
      ...spec,
      caConfig: spec.caConfig && { ...spec.caConfig, signingCaKey: NO_KEY },
    },
    rootCa:
      rootCa &&
      makeRootCA({
        caCert: rootCa.caCert,
        caCertHash: rootCa.caCertHash,
        joinTokens: rootCa.joinTokens,
        rootRotation: rootCa.rootRotation && { ...rootCa.rootRotation, caKey: NO_KEY },
        lastForcedRotation: rootCa.lastForcedRotation,
      }),
    blacklistedCertificates: cluster.blacklistedCertificates,
    fips: cluster.fips,
    defaultAddressPool: cluster.defaultAddressPool,
    subnetSize: cluster.subnetSize,
    vxlanUdpPort: cluster.vxlanUdpPort,
  });
}
