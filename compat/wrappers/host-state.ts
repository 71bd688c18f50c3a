/** Defaults for arguments that released callers omit. */
import type { syncNetwork, prefersDualStack } from "../../src/worker/network/sync/network-sync.ts";
import { mapArguments, renamed } from "../wrap.ts";
import type { MtuSync } from "../../src/worker/network/links/mtu-sync.ts";
import type { SubnetGuard } from "../../src/worker/network/sync/subnet-guard.ts";

export function wrapSyncNetworkHost(current: typeof syncNetwork): typeof syncNetwork {
  return mapArguments(current, (deps, plan, entries, host, ...rest) => [
    deps,
    plan,
    entries,
    renamed(host, "held", "engineNetworks"),
    ...rest,
  ]);
}

export function wrapPrefersDualStack(current: typeof prefersDualStack): typeof prefersDualStack {
  return mapArguments(current, (plan, host, ...rest) => [
    plan,
    renamed(host, "held", "engineNetworks"),
    ...rest,
  ]);
}

export function wrapMtuSyncObserve(current: MtuSync["observe"]): MtuSync["observe"] {
  return mapArguments(current, (plan, host, ...rest) => [
    plan,
    renamed(host, "held", "engineNetworks"),
    ...rest,
  ]);
}

export function wrapSubnetGuardCheck(current: SubnetGuard["check"]): SubnetGuard["check"] {
  return mapArguments(current, (plan, host, ...rest) => [
    plan,
    renamed(host, "held", "engineNetworks"),
    ...rest,
  ]);
}
