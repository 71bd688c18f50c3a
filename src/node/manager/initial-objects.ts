import { hostOf } from "../../base/notation/host-port.ts";
import { allocateNetwork } from "../../manager/allocator/allocate-network.ts";
import type { Store } from "../../manager/store/store.ts";
import {
  IssuanceStatus_State,
  NodeRole,
  NodeSpec_Membership,
  NodeStatus_State,
  makeAnnotations,
  makeCAConfig,
  makeCertificate,
  makeCluster,
  makeClusterSpec,
  makeDispatcherConfig,
  makeEncryptionConfig,
  makeIssuanceStatus,
  makeNode,
  makeNodeSpec,
  makeNodeStatus,
  makeOrchestrationConfig,
  makeRaftConfig,
  makeTaskDefaults,
  type Cluster,
  type ClusterSpec,
  type EncryptionKey,
  type Network,
  type Node,
  type NodeSpec_Availability,
  type RootCA,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { durationOf } from "../../model/time.ts";
import { ORIGIN } from "../../manager/replicated-store/records/origin-record.ts";
import { PROTOCOL_LEVELS } from "../../model/node/protocol-level.ts";

/** Objects of a new cluster, created by `init` and written by the first leader. */
export interface InitialObjects {
  readonly cluster: Cluster;
  readonly node: Node;
  readonly networks: readonly Network[];
}

const HOUR_MS = 3_600_000;

/**
 * Swarm's defaults, except for a heartbeat period of 1 s instead of 5 s. A node is down after three
 * missed heartbeats, so its tasks are replaced sooner. Unlike in older clusters, volumes get homes,
 * nodes clean up, and rebalancing is automatic.
 * Source: swarmkit manager/state/raft DefaultRaftConfig, ca/certificates.go.
 */
export const DEFAULT_CLUSTER_SPEC: ClusterSpec = makeClusterSpec({
  annotations: makeAnnotations({
    name: "default",
    labels: {
      [LABELS.volumes.key]: "home",
      [LABELS.cleanup.key]: "on",
      [LABELS.rebalance.key]: "auto",
    },
  }),
  orchestration: makeOrchestrationConfig({ taskHistoryRetentionLimit: 5 }),
  raft: makeRaftConfig({
    snapshotInterval: 10_000,
    logEntriesForSlowFollowers: 500,
    heartbeatTick: 1,
    electionTick: 10,
  }),
  dispatcher: makeDispatcherConfig({ heartbeatPeriod: durationOf(1000) }),
  caConfig: makeCAConfig({ nodeCertExpiry: durationOf(2160 * HOUR_MS) }),
  taskDefaults: makeTaskDefaults(),
  encryptionConfig: makeEncryptionConfig(),
});

export function makeInitialObjects(options: {
  readonly clusterId: string;
  readonly nodeId: string;
  readonly spec: ClusterSpec;
  readonly rootCa: RootCA;
  readonly certificate: Uint8Array;
  readonly availability: NodeSpec_Availability;
  readonly defaultAddressPool: readonly string[];
  readonly subnetSize: number;
  readonly vxlanUdpPort: number;
  readonly networks: readonly Network[];
  readonly unlockKeys?: readonly EncryptionKey[];
  /** Address of the first manager, as `host:port`. */
  readonly advertiseAddress?: string;
}): InitialObjects {
  const { clusterId, spec, rootCa } = options;
  const { defaultAddressPool, subnetSize, vxlanUdpPort, unlockKeys = [] } = options;
  return {
    networks: options.networks,
    cluster: makeCluster({
      id: clusterId,
      spec,
      rootCa,
      defaultAddressPool,
      subnetSize,
      vxlanUdpPort,
      unlockKeys,
    }),
    node: makeFirstNode(options),
  };
}

/** Returns the node object of a cluster's first manager. */
export function makeFirstNode(options: {
  readonly nodeId: string;
  readonly certificate: Uint8Array;
  readonly availability: NodeSpec_Availability;
  readonly advertiseAddress?: string;
  readonly labels?: Readonly<Record<string, string>>;
}): Node {
  const { nodeId, certificate, availability, labels = {} } = options;
  return makeNode({
    id: nodeId,
    role: NodeRole.MANAGER,
    spec: makeNodeSpec({
      annotations: makeAnnotations({ labels }),
      desiredRole: NodeRole.MANAGER,
      membership: NodeSpec_Membership.ACCEPTED,
      availability,
    }),
    status: makeNodeStatus({
      state: NodeStatus_State.UNKNOWN,
      addr: hostOf(options.advertiseAddress ?? ""),
    }),
    certificate: makeCertificate({
      cn: nodeId,
      role: NodeRole.MANAGER,
      status: makeIssuanceStatus({ state: IssuanceStatus_State.ISSUED }),
      certificate,
    }),
  });
}

/** Does nothing if the store already has a cluster, so every leader may call it. */
export async function writeInitialObjects(store: Store, objects: InitialObjects): Promise<void> {
  if (store.view((tx) => tx.clusters.size > 0)) return;
  await store.update((tx) => {
    if (tx.clusters.size > 0) return;
    tx.create("cluster", objects.cluster);
    ORIGIN.put(tx, "", { protocolLevel: Math.max(...PROTOCOL_LEVELS) });
    if (!tx.nodes.get(objects.node.id)) tx.create("node", objects.node);
    for (const network of objects.networks) {
      const allocation = allocateNetwork(network, tx.networks.all(), objects.cluster, [
        objects.node,
      ]);
      // If allocation fails, store the network without a subnet. The allocator retries later.
      tx.create("network", allocation.ok ? allocation.value : network);
    }
  });
}
