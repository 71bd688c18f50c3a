import type { InitRequest } from "../../api/node-control.ts";
import { OperationalError } from "../../base/errors.ts";
import { withoutRoot } from "../../manager/control-api/clusters.ts";
import { missingExternal, suppliedRoot } from "../../manager/control-api/root-change.ts";
import { NodeRole, makeRootCA, makeCAConfig, type CAConfig } from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { CfsslSigner } from "../../security/cfssl-signer.ts";
import {
  newRootRecord,
  type CertificateInfo,
  type ExternalAuthority,
  externalCaUrls,
} from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import { newId } from "../../system/entropy.ts";
import { newManagerUnlockKey } from "../../system/unlock-key.ts";
import { initAddresses } from "../addresses/resolve.ts";
import { resolveDataPath } from "../addresses/data-path.ts";
import { makeInitialObjects, type InitialObjects } from "../manager/initial-objects.ts";
import type { NodeState } from "../state/state-file.ts";
import { initialNetworks } from "./initial-networks.ts";
import type { MemberOptions } from "./member-deps.ts";
import type { Member } from "./member.ts";

/** Initial objects of a new cluster and the credentials of its first manager. */
export interface CreatedCluster {
  readonly nodeId: string;
  readonly clusterId: string;
  readonly credentials: NodeCredentials;
  readonly facts: CertificateInfo;
  readonly initialObjects: InitialObjects;
}

const DEFAULT_EXPIRY_MS = 2160 * 3_600_000;

/** Generates the root CA (unless the request supplies one), the first certificate and the initial objects. Writes nothing to disk. */
export async function createCluster(
  request: InitRequest,
  { certificates, entropy, clock }: Pick<Context, "certificates" | "entropy" | "clock">,
  signal: AbortSignal,
): Promise<CreatedCluster> {
  const [clusterId, nodeId] = [newId(entropy), newId(entropy)];
  const config = makeCAConfig(request.spec.caConfig);
  const root =
    (await suppliedRoot({ certificates, clock }, config)) ?? (await certificates.createRoot());
  const { csr, key } = await certificates.createRequest();
  const subject = { nodeId, role: NodeRole.MANAGER, organization: clusterId };
  const expiryMs = durationMs(config.nodeCertExpiry, DEFAULT_EXPIRY_MS);
  const certificate =
    root.key === ""
      ? await new CfsslSigner(clock).sign(
          externalAuthority(config, root.certificate),
          csr,
          subject,
          signal,
        )
      : await certificates.sign(root, csr, subject, expiryMs);
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  const initialObjects = makeInitialObjects({
    ...request,
    spec: withoutRoot(request.spec),
    clusterId,
    nodeId,
    certificate: bytes(certificate),
    vxlanUdpPort: request.dataPathPort,
    networks: initialNetworks(entropy),
    unlockKeys:
      request.spec.encryptionConfig?.autoLockManagers === true
        ? [newManagerUnlockKey(entropy)]
        : [],
    rootCa: makeRootCA({
      ...newRootRecord(root, certificates, entropy),
      lastForcedRotation: config.forceRotate,
    }),
  });
  const facts = await certificates.inspect(certificate, root.certificate);
  const credentials = { root: root.certificate, certificate, key };
  return { nodeId, clusterId, credentials, facts, initialObjects };
}

function externalAuthority(config: CAConfig, root: string): ExternalAuthority {
  const urls = externalCaUrls(config, config.signingCaCert, config.signingCaCert);
  if (urls.length === 0) throw new OperationalError("invalidArgument", missingExternal("desired"));
  return { root, urls };
}

/** Resolves the node's addresses and creates a cluster in memory. */
export async function prepareInit(
  request: InitRequest,
  context: Context,
  signal: AbortSignal,
): Promise<MemberOptions> {
  const { listen, advertise } = initAddresses(request.listenAddress, request.advertiseAddress);
  const dataPath = resolveDataPath(request.dataPathAddress, advertise);
  const { nodeId, clusterId, ...cluster } = await createCluster(
    { ...request, advertiseAddress: advertise },
    context,
    signal,
  );
  const state: NodeState = {
    version: 1,
    phase: "joining",
    nodeId,
    clusterId,
    listenAddress: listen,
    advertiseAddress: advertise,
    dataPath,
    managers: [advertise],
  };
  return { ...cluster, state };
}

export function leadsNewCluster({ manager }: Member): boolean {
  return manager?.isNewClusterReady() === true;
}
