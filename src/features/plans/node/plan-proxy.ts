import { checkClusterChange, validateClusterSpec } from "../../../manager/control-api/clusters.ts";
import type { WriteTx } from "../../../manager/store/store.ts";
import { notFound } from "../../../manager/validation/refuse.ts";
import type { ClusterChange, ObjectChange } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { findProxy } from "../../../model/proxy/proxy-service.ts";
import type { ChangeDeps } from "./change-deps.ts";
import { describeCluster } from "./describe-plan.ts";

/** The proxy's settings are labels of the cluster. */
export function changeCluster(tx: WriteTx, { labels }: ClusterChange): readonly ObjectChange[] {
  const before = tx.clusters.all()[0] ?? notFound("cluster", "default");
  const spec = { ...before.spec, annotations: { ...before.spec.annotations, labels } };
  validateClusterSpec(spec, before.spec.annotations.labels);
  checkClusterChange(tx, before, spec);
  tx.update("cluster", { ...before, spec });
  return describeCluster(tx, before, labels);
}

/**
 * Returns a function that makes the proxy follow the planned settings and routes. Loads the proxy's
 * code only if the proxy runs or would run.
 */
export async function loadProxyPlanner(
  deps: ChangeDeps,
  cluster: ClusterChange | undefined,
): Promise<(tx: WriteTx) => readonly ObjectChange[]> {
  const exists = deps.store.view((tx) => findProxy(tx.services)) !== undefined;
  if (!exists && LABELS.proxy.find(cluster?.labels) === undefined) return () => [];
  const { reconcileProxy } = await import("../../proxy/manager/rollout/rollout.ts");
  return (tx) => {
    const before = findProxy(tx.services);
    while (reconcileProxy(tx, deps) === 0);
    const after = findProxy(tx.services);
    if (before?.spec === after?.spec) return [];
    const name = (after ?? before)?.spec.annotations.name ?? "";
    const action = before ? (after ? "update" : "remove") : "create";
    return [{ kind: "service", name, action, fields: [] }];
  };
}
