import { OperationalError } from "../../base/errors.ts";
import {
  IssuanceStatus_State,
  NodeRole,
  NodeSpec_Membership,
  makeAnnotations,
  makeCertificate,
  makeIssuanceStatus,
  makeNode,
  makeNodeSpec,
  makeNodeStatus,
} from "../../model/generated/types.ts";
import type {
  Cluster,
  JoinTokens,
  Node,
  NodeSpec_Availability,
} from "../../model/generated/types.ts";
import type { ReadTx, WriteTx } from "../store/store.ts";

/** Returns the role that a join token grants. Throws if the token is invalid. */
export function roleOfToken(tokens: JoinTokens | undefined, token: string): NodeRole {
  // Always compare both tokens, to prevent timing attacks.
  const isManager = sameSecret(tokens?.manager ?? "", token);
  const isWorker = sameSecret(tokens?.worker ?? "", token);
  if (isManager) return NodeRole.MANAGER;
  if (isWorker) return NodeRole.WORKER;
  // Docker's tools look for this text. Source: swarmkit ca/server.go.
  throw new OperationalError(
    "invalidArgument",
    "A valid join token is necessary to join this cluster",
  );
}

/** Constant-time comparison. An empty secret never matches. */
function sameSecret(secret: string, guess: string): boolean {
  let difference = secret.length ^ guess.length;
  for (let index = 0; index < secret.length; index++) {
    difference |= secret.charCodeAt(index) ^ (guess.charCodeAt(index) || 0);
  }
  return difference === 0 && secret.length > 0;
}

export interface JoinRequest {
  /** Newly generated id for the joining node. */
  readonly nodeId: string;
  readonly csr: Uint8Array;
  readonly token: string;
  readonly availability: NodeSpec_Availability;
}

/** Validates the join token and creates the node with a pending certificate request. */
export function admit(tx: WriteTx, request: JoinRequest): void {
  const cluster = requireCluster(tx);
  const role = roleOfToken(cluster.rootCa?.joinTokens, request.token);
  const { nodeId, csr, availability } = request;
  tx.create(
    "node",
    makeNode({
      id: nodeId,
      role,
      spec: makeNodeSpec({
        annotations: makeAnnotations(),
        desiredRole: role,
        membership: NodeSpec_Membership.ACCEPTED,
        availability,
      }),
      status: makeNodeStatus(),
      certificate: makeCertificate({
        csr,
        cn: nodeId,
        role,
        status: makeIssuanceStatus({ state: IssuanceStatus_State.PENDING }),
      }),
      vxlanUdpPort: cluster.vxlanUdpPort,
    }),
  );
}

/** Records a node's certificate renewal request, for its current role. */
export function renew(tx: WriteTx, nodeId: string, csr: Uint8Array): NodeSpec_Membership {
  const node = tx.nodes.get(nodeId);
  if (node === undefined) {
    throw new OperationalError(
      "notFound",
      `node ${nodeId} not found when attempting to renew certificate`,
    );
  }
  const certificate = makeCertificate({
    csr,
    cn: nodeId,
    role: node.role,
    status: makeIssuanceStatus({ state: IssuanceStatus_State.RENEW }),
    // Keep the current certificate: the next one may need its cross-signed root.
    certificate: node.certificate?.certificate ?? new Uint8Array(0),
  });
  tx.update("node", { ...node, certificate });
  return node.spec.membership;
}

/** True if no renewal is requested or in progress. */
export function canRenew({ certificate }: Node): boolean {
  const state = certificate?.status?.state;
  return state === IssuanceStatus_State.ISSUED || state === IssuanceStatus_State.FAILED;
}

/** Asks a node, through its session, to renew its certificate. */
export function requestRenewal(tx: WriteTx, nodeId: string): void {
  const node = tx.nodes.get(nodeId);
  if (node?.certificate === undefined || !canRenew(node)) return;
  const status = makeIssuanceStatus({ state: IssuanceStatus_State.ROTATE });
  tx.update("node", { ...node, certificate: { ...node.certificate, status } });
}

/** Returns the cluster object. Throws `unavailable` until the first leader has created it. */
export function requireCluster(tx: ReadTx): Cluster {
  const cluster = tx.clusters.all()[0];
  if (cluster !== undefined) return cluster;
  throw new OperationalError("unavailable", "The cluster is not set up yet: try again");
}
