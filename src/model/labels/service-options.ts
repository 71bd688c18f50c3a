import { UpdateConfig_UpdateOrder, type Cluster, type Service } from "../generated/types.ts";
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
 * Without its own label, a service with several replicas and no writable volume or bind mount has
 * no patience: it loses nothing by a replacement.
 */
export function patienceMs({ spec }: Service, cluster: Cluster | undefined): number {
  const ownMs = LABELS.patience.find(spec.annotations.labels);
  if (ownMs !== undefined) return ownMs;
  const isDisposable =
    (spec.replicated?.replicas ?? 0) > 1 &&
    !writesStorage(spec.task) &&
    !LABELS.atMostOne.read(spec.annotations.labels);
  return isDisposable ? 0 : LABELS.patience.read(cluster?.spec.annotations.labels);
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
