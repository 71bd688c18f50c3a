import type { InitRequest } from "../../api/node-control.ts";
import { NodeRole, makeRootCA } from "../../model/generated/types.ts";
import { durationMs } from "../../model/time.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import { newRootRecord, type CertificateInfo } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import { newId } from "../../system/entropy.ts";
import { newManagerUnlockKey } from "../../system/unlock-key.ts";
import { initAddresses } from "../addresses.ts";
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

/** Generates the root CA, the first certificate and the initial objects. Writes nothing to disk. */
export async function createCluster(
  request: InitRequest,
  { certificates, entropy }: Pick<Context, "certificates" | "entropy">,
): Promise<CreatedCluster> {
  const [clusterId, nodeId] = [newId(entropy), newId(entropy)];
  const root = await certificates.createRoot();
  const { csr, key } = await certificates.createRequest();
  const subject = { nodeId, role: NodeRole.MANAGER, organization: clusterId };
  const expiryMs = durationMs(request.spec.caConfig?.nodeCertExpiry, DEFAULT_EXPIRY_MS);
  const certificate = await certificates.sign(root, csr, subject, expiryMs);
  const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
  const initialObjects = makeInitialObjects({
    ...request,
    clusterId,
    nodeId,
    certificate: bytes(certificate),
    vxlanUdpPort: request.dataPathPort,
    networks: initialNetworks(entropy),
    unlockKeys:
      request.spec.encryptionConfig?.autoLockManagers === true
        ? [newManagerUnlockKey(entropy)]
        : [],
    rootCa: makeRootCA(newRootRecord(root, certificates, entropy)),
  });
  const facts = await certificates.inspect(certificate, root.certificate);
  const credentials = { root: root.certificate, certificate, key };
  return { nodeId, clusterId, credentials, facts, initialObjects };
}

/** Resolves the node's addresses and creates a cluster in memory. */
export async function prepareInit(request: InitRequest, context: Context): Promise<MemberOptions> {
  const { listen, advertise } = initAddresses(request.listenAddress, request.advertiseAddress);
  const dataPath = resolveDataPath(request.dataPathAddress, advertise);
  const { nodeId, clusterId, ...cluster } = await createCluster(
    { ...request, advertiseAddress: advertise },
    context,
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
