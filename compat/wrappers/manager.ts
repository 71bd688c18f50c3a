/** Defaults for arguments that released callers omit. */
import type { runReconciler } from "../../src/manager/leader/reconciler.ts";
import { mapArguments } from "../wrap.ts";
import type { rootFor } from "../../src/manager/control-api/root-change.ts";
import type { loadAddresses } from "../../src/manager/leader/watch-addresses.ts";
import type { GenericPool } from "../../src/scheduler/generic-resources.ts";
import type { allocateNetwork } from "../../src/manager/allocator/allocate-network.ts";

export function wrapRunReconciler(current: typeof runReconciler): typeof runReconciler {
  return mapArguments(current, (reconciler, deps, signal, resyncOffsetMs = 0) => [
    reconciler,
    deps,
    signal,
    resyncOffsetMs,
  ]);
}

export function wrapRootFor(current: typeof rootFor): typeof rootFor {
  return mapArguments(current, (deps, cluster, config, signal = new AbortController().signal) => [
    deps,
    cluster,
    config,
    signal,
  ]);
}

export function wrapLoadAddresses(current: typeof loadAddresses): typeof loadAddresses {
  return mapArguments(current, (store, clock, signal = new AbortController().signal) => [
    store,
    clock,
    signal,
  ]);
}

export function wrapGenericPoolFreeCount(
  current: GenericPool["freeCount"],
): GenericPool["freeCount"] {
  return mapArguments(current, (kind, requested = []) => [kind, requested]);
}

export function wrapAllocateNetwork(current: typeof allocateNetwork): typeof allocateNetwork {
  return mapArguments(current, (network, others, cluster, nodes = []) => [
    network,
    others,
    cluster,
    nodes,
  ]);
}
