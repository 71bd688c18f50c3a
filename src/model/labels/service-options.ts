import { UpdateConfig_UpdateOrder, type Cluster, type Service } from "../generated/types.ts";
import { failsOverAlone } from "../node/leases.ts";
import { FAILOVER_PATIENCE_MS, SINGLE_REPLICA_PATIENCE_MS } from "../node/timers.ts";
import { writesStorage } from "../task/shared-storage.ts";
import { LABELS } from "./table.ts";

/** True if a task on a drained node keeps running until its replacement is running. */
export function drainsStartFirst({ spec }: Service): boolean {
  const order = LABELS.drain.read(spec.annotations.labels);
  if (order !== undefined) return order === "start-first";
  return spec.update?.order === UpdateConfig_UpdateOrder.START_FIRST;
}

export function drainLimitMs({ spec }: Service): number {
  return LABELS.drainLimit.read(spec.annotations.labels);
}

export function updateLimitMs({ spec }: Service): number {
  return LABELS.updateLimit.read(spec.annotations.labels);
}

/**
 * Returns the service's label, else the cluster's, else the default for its kind of task.
 * Several replicas without data ignore the cluster's label, because a replacement loses nothing.
 */
export function patienceMs({ spec }: Service, cluster: Cluster | undefined): number {
  const ownMs = LABELS.patience.find(spec.annotations.labels);
  if (ownMs !== undefined) return ownMs;
  const clusterLabels = cluster?.spec.annotations.labels;
  if (failsOverAlone(spec.annotations.labels))
    return LABELS.patience.find(clusterLabels) ?? FAILOVER_PATIENCE_MS;
  const hasData = writesStorage(spec.task) || LABELS.atMostOne.read(spec.annotations.labels);
  if (hasData || !spec.replicated) return LABELS.patience.read(clusterLabels);
  if (spec.replicated.replicas > 1) return 0;
  const mayRunTwice = spec.update?.order === UpdateConfig_UpdateOrder.START_FIRST;
  return LABELS.patience.find(clusterLabels) ?? (mayRunTwice ? 0 : SINGLE_REPLICA_PATIENCE_MS);
}

/** About three years. nft rejects a longer timeout, and with it the rules of all other services. */
const MAX_AFFINITY_SECONDS = 99_999_999;

/** Returns 0 if session affinity is disabled. */
export function affinitySeconds({ spec }: Service): number {
  const seconds = Math.ceil(LABELS.affinity.read(spec.annotations.labels) / 1000);
  return Math.min(seconds, MAX_AFFINITY_SECONDS);
}

export function servesLocalFirst({ spec }: Service): boolean {
  return LABELS.mesh.read(spec.annotations.labels) === "local-first";
}

/** Returns the PROXY protocol version, or 0 if it is disabled. */
export function proxyProtocol({ spec }: Service): 0 | 1 | 2 {
  const version = LABELS.proxyProtocol.read(spec.annotations.labels);
  return version === "v1" ? 1 : version === "v2" ? 2 : 0;
}
