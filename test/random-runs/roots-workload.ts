import { assert, must } from "../../src/base/assert.ts";
import {
  makeCAConfig,
  makeClusterSpec,
  makeListClustersRequest,
  makeUpdateClusterRequest,
} from "../../src/model/generated/types.ts";
import { digestText, parseJoinToken } from "../../src/system/join-token.ts";
import { ControlService } from "../../src/wire/generated/services.ts";
import { SimCertificates } from "../simulator/certificates.ts";
import type { SimCluster } from "../simulator/cluster.ts";
import { MIXED, type Action, type Workload } from "./workloads.ts";

/** Requests a root rotation, even if one is in progress. */
export const rotateRoot: Action["act"] = async (operator) => {
  const { clusters } = await operator.call(ControlService.ListClusters, makeListClustersRequest());
  const cluster = must(clusters[0], "there is a cluster");
  const last = Number(cluster.rootCa?.lastForcedRotation ?? 0);
  const caConfig = makeCAConfig({ ...cluster.spec?.caConfig, forceRotate: last + 1 });
  await operator.call(
    ControlService.UpdateCluster,
    makeUpdateClusterRequest({
      clusterId: cluster.id,
      clusterVersion: cluster.meta?.version,
      spec: makeClusterSpec({ ...cluster.spec, caConfig }),
    }),
  );
};

/** The mixed workload plus frequent root rotations. */
export const ROOTS: Workload = [...MIXED, { name: "rotate the root", weight: 4, act: rotateRoot }];

/** Returns a final check that the join tokens match the current root. */
export function watchRoots(cluster: SimCluster): () => void {
  return () => {
    const { rootCa } = must(
      cluster.view((tx) => tx.clusters.all()[0]),
      "there is a cluster",
    );
    const { clock, entropy } = cluster.sim.process("reader");
    const text = new TextDecoder().decode(rootCa?.caCert);
    const digest = digestText(new SimCertificates(clock, entropy).rootDigest(text));
    for (const token of [rootCa?.joinTokens?.worker, rootCa?.joinTokens?.manager]) {
      assert(parseJoinToken(token ?? "").digest === digest, "A join token names another root");
    }
  };
}
