/** Defaults for arguments that released callers omit. */
import type { NodeNetworks } from "../../src/worker/network/sync/node-networks.ts";
import { mapArguments, withDefaults, withMembers } from "../wrap.ts";
import type { LinkSync } from "../../src/worker/network/sync/link-sync.ts";
import type { ContainerWaits } from "../../src/worker/network/sync/container-waits.ts";

export function wrapProxiedMesh(current: typeof NodeNetworks): typeof NodeNetworks {
  return mapArguments(current, (deps) => {
    const { proxied } = deps;
    const members = proxied && { proxied: withDefaults(proxied, { reset: () => undefined }) };
    return [withMembers(deps, { ...members })];
  });
}

export function wrapLinkSyncEngine(current: typeof LinkSync): typeof LinkSync {
  return mapArguments(current, (deps) => {
    const engine = withDefaults(deps.engine, { disconnectAll: () => Promise.resolve() });
    return [withMembers(withDefaults(deps, { hasIpv6: () => false }), { engine })];
  });
}

export function wrapContainerWaits(current: typeof ContainerWaits): typeof ContainerWaits {
  return mapArguments(current, (deps) => {
    const { endpoints } = deps.engine;
    const engine = withMembers(
      withDefaults(deps.engine, { localNames: { resolve: () => Promise.resolve(undefined) } }),
      {
        ...(endpoints && {
          endpoints: withDefaults(endpoints, { assignsRandomMacs: () => Promise.resolve(false) }),
        }),
      },
    );
    return [withMembers(deps, { engine })];
  });
}
