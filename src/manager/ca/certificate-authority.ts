import { errorCodeOf, OperationalError, notLeading } from "../../base/errors.ts";
import {
  NodeRole,
  NodeSpec_Membership,
  makeGetRootCACertificateResponse,
  makeGetUnlockKeyResponse,
  makeIssueNodeCertificateResponse,
  makeNodeCertificateStatusResponse,
} from "../../model/generated/types.ts";
import type {
  IssueNodeCertificateRequest,
  IssueNodeCertificateResponse,
} from "../../model/generated/types.ts";
import { managerUnlockKey } from "../../model/unlock-key.ts";
import { newId, type Entropy } from "../../system/entropy.ts";
import { serve, type Route } from "../../system/rpc.ts";
import { followStore } from "../../system/async/watch-store.ts";
import { CAService, NodeCAService } from "../../wire/generated/services.ts";
import { admit, renew, roleOfToken, requireCluster } from "./admission.ts";
import { Issuances } from "./issuance.ts";
import { runSigner, type SignerDeps } from "./signer.ts";

export interface CertificateAuthorityDeps extends SignerDeps {
  readonly entropy: Entropy;
}

/** The CA's RPC routes and its signing loop, both active only on the leader. */
export interface CertificateAuthority {
  /** Calls fail with `unavailable` unless `run` is active. */
  readonly routes: readonly Route[];
  /** Runs until `signal` aborts. Must not be called concurrently. */
  run(signal: AbortSignal): Promise<void>;
}

const NO_BYTES = new Uint8Array(0);

/** Source of the protocol: swarmkit ca/server.go. */
export function createCertificateAuthority(deps: CertificateAuthorityDeps): CertificateAuthority {
  const { store } = deps;
  const issuances = new Issuances(store);
  let leadership: AbortSignal | undefined;
  const requireLeadership = (): AbortSignal => {
    if (leadership !== undefined) return leadership;
    throw notLeading();
  };
  return {
    routes: [
      serve(CAService.GetRootCACertificate, async () => {
        requireLeadership();
        const { rootCa } = store.view(requireCluster);
        return makeGetRootCACertificateResponse({ certificate: rootCa?.caCert ?? NO_BYTES });
      }),
      serve(CAService.GetUnlockKey, async () => {
        requireLeadership();
        const cluster = store.view(requireCluster);
        return makeGetUnlockKeyResponse({
          unlockKey: managerUnlockKey(cluster) ?? NO_BYTES,
          version: cluster.meta.version,
        });
      }),
      serve(NodeCAService.IssueNodeCertificate, async (request, { caller }) => {
        requireLeadership();
        if (caller === undefined) return issueFirst(deps, request);
        const { nodeId } = caller;
        const nodeMembership = await store.update((tx) => renew(tx, nodeId, request.csr));
        return makeIssueNodeCertificateResponse({ nodeId, nodeMembership });
      }),
      serve(NodeCAService.NodeCertificateStatus, async ({ nodeId }, { signal }) => {
        if (nodeId === "") throw new OperationalError("invalidArgument", "node_id is required");
        const certificate = await issuances.settled(nodeId, signal, requireLeadership());
        return makeNodeCertificateStatusResponse({ status: certificate?.status, certificate });
      }),
    ],
    run: async (signal) => {
      using _commits = followStore(store, (changes) => {
        for (const change of changes) issuances.onChange(change);
      });
      leadership = signal;
      try {
        await runSigner(deps, signal);
      } finally {
        leadership = undefined;
      }
    },
  };
}

/** Limits retries after a node id collision. Repeated collisions indicate a bug. */
const MAX_ID_ATTEMPTS = 3;

async function issueFirst(
  { store, entropy, log }: CertificateAuthorityDeps,
  { csr, token, availability }: IssueNodeCertificateRequest,
): Promise<IssueNodeCertificateResponse> {
  // Check the token first, so that unauthorized callers cannot start transactions.
  const role = roleOfToken(store.view(requireCluster).rootCa?.joinTokens, token);
  for (let attempt = 1; ; attempt++) {
    const nodeId = newId(entropy);
    try {
      await store.update((tx) => admit(tx, { nodeId, csr, token, availability }));
      log.info("node admitted", { nodeId, role: role === NodeRole.MANAGER ? "manager" : "worker" });
      return makeIssueNodeCertificateResponse({
        nodeId,
        nodeMembership: NodeSpec_Membership.ACCEPTED,
      });
    } catch (error) {
      if (errorCodeOf(error) !== "alreadyExists" || attempt === MAX_ID_ATTEMPTS) throw error;
    }
  }
}
