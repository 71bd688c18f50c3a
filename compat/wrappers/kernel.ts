/** Defaults for arguments that released callers omit. */
import type { NodeNetworks } from "../../src/worker/network/sync/node-networks.ts";
import { mapArguments, withDefaults, withMembers } from "../wrap.ts";
import type { LinkSync } from "../../src/worker/network/sync/link-sync.ts";
import type { syncNetwork } from "../../src/worker/network/sync/network-sync.ts";
import type { RulesSync } from "../../src/worker/network/sync/rules-sync.ts";
import type { MtuSync } from "../../src/worker/network/links/mtu-sync.ts";
import type { Kernel } from "../../src/worker/network/kernel/kernel.ts";
import type { checkNetwork } from "../../src/worker/network/network-check.ts";

export function wrapNodeNetworks(current: typeof NodeNetworks): typeof NodeNetworks {
  return mapArguments(current, (deps, ...rest) => [withKernel(deps), ...rest]);
}

export function wrapLinkSync(current: typeof LinkSync): typeof LinkSync {
  return mapArguments(current, (deps, ...rest) => [withKernel(deps), ...rest]);
}

export function wrapSyncNetwork(current: typeof syncNetwork): typeof syncNetwork {
  return mapArguments(current, (deps, ...rest) => [withKernel(deps), ...rest]);
}

export function wrapRulesSync(current: typeof RulesSync): typeof RulesSync {
  return mapArguments(current, (kernel, ...rest) => [completeKernel(kernel), ...rest]);
}

export function wrapMtuSync(current: typeof MtuSync): typeof MtuSync {
  return mapArguments(current, (kernel, ...rest) => [completeKernel(kernel), ...rest]);
}

/** A released kernel does without the operations that were added since. */
function completeKernel(kernel: Kernel): Kernel {
  const skip = (): Promise<void> => Promise.resolve();
  const complete = withDefaults(kernel, {
    adoptTunnel: () => Promise.resolve(false),
    isReachable: () => Promise.resolve(true),
    probeFrom: () => Promise.resolve([]),
    watch: skip,
    disableLearning: skip,
    replaceMac: skip,
    setMtu: skip,
    redirectResolver: skip,
    keepAdvertisedRoutes: skip,
    resetConnections: skip,
    enableHairpin: skip,
    addRoutes: () => Promise.resolve(0),
    admitOverlays: () => Promise.resolve(undefined),
  });
  if (complete === kernel) return kernel;
  return withMembers(complete, {
    runRules: (namespace, lines, signal) => kernel.runRules(namespace, lines.map(spaced), signal),
  });
}

/** In released rules, `@name` always meant a set. nft also reads `@ th` as the transport header. */
function spaced(rule: string): string {
  return rule.replaceAll("@th,", "@ th,");
}

function withKernel<T extends { readonly kernel: Kernel }>(deps: T): T {
  return withMembers(deps, { kernel: completeKernel(deps.kernel) } as Partial<T>);
}

export function wrapCheckNetwork(current: typeof checkNetwork): typeof checkNetwork {
  return mapArguments(current, (deps, ...rest) => [withKernel(deps), ...rest]);
}

/** A released plan knows no task's service, so its containers get no rules for engines' ports. */
export function wrapRulesSyncApply(current: RulesSync["apply"]): RulesSync["apply"] {
  return mapArguments(current, (plan, ...rest) => [
    withDefaults(plan, { serviceAt: () => undefined }),
    ...rest,
  ]);
}
