import { networksOf } from "../../../../manager/allocator/attachments.ts";
import { isDirty } from "../../../../manager/orchestrator/dirty.ts";
import { isWanted } from "../../../../manager/orchestrator/task-order.ts";
import { isHalted } from "../../../../manager/orchestrator/update/canary-specs.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import type { Network, Service, Task } from "../../../../model/generated/types.ts";
import { isIpv6Only } from "../../../../model/overlay-options.ts";
import type { Backend } from "./config-contents.ts";
import type { NetworkChoice } from "./network-choice.ts";
import { servingTasks } from "./proxy-state.ts";
import type { ServedRoute, Upstream } from "./site.ts";

export interface Destination {
  readonly network: Network | undefined;
  readonly upstream: Upstream | undefined;
  readonly port: number;
}

export interface Backends
  extends Destination, Pick<ServedRoute, "earlierPort" | "earlierUpstream"> {
  readonly earlierNetwork?: Network;
}

/**
 * Keeps a route's earlier port and network while outdated tasks serve there. `loaded` comes from the proxy's
 * configuration: a task's own labels miss later changes, and a second update replaces the previous spec.
 */
export function routeBackends(
  tx: ReadTx,
  choice: NetworkChoice,
  service: Service,
  wanted: Destination,
  loaded: readonly Backend[],
): Backends {
  const others = loaded.filter(
    ({ dnsName, port }) => port !== wanted.port || dnsName !== wanted.upstream?.dnsName,
  );
  if (others.length === 0) return wanted;
  const serving = servingTasks(tx, service);
  const isOutdated = (task: Task): boolean => isDirty(service, task, tx.nodes.get(task.nodeId));
  // In a halted update, tasks return with their old spec after a crash, a drain or a reboot.
  const expected = isHalted(service)
    ? tx.tasks.ofService(service.id).filter((task) => isWanted(task) || serving.length === 0)
    : serving;
  const ids = new Set(
    expected
      .filter(isOutdated)
      .flatMap(({ spec, networks }) => [
        ...spec.networks.map(({ target }) => target),
        ...networks.map(({ network }) => network.id),
      ]),
  );
  const reachable = [...ids]
    .flatMap((id) => tx.networks.get(id) ?? [])
    .map((network) => ({ network, upstream: upstreamOf(tx, service, network) }));
  const earlier = others
    .flatMap(({ dnsName, port }) =>
      reachable
        .filter(({ upstream }) => upstream?.dnsName === dnsName)
        .map((each) => ({ ...each, port })),
    )
    .at(-1);
  if (!earlier || !choice.keep(earlier.network)) return wanted;
  // Once added, the new backend stays, or a crashing canary would change the proxy again and again.
  const isUnproven =
    isHalted(service) && serving.every(isOutdated) && others.length === loaded.length;
  if (isUnproven || wanted.upstream?.dnsName === undefined) return earlier;
  const { port: earlierPort, upstream: earlierUpstream, network: earlierNetwork } = earlier;
  return { ...wanted, earlierPort, earlierUpstream, earlierNetwork };
}

export function upstreamOf(tx: ReadTx, service: Service, network: Network): Upstream | undefined {
  // With the network's name, because a service on another of the proxy's networks may have this alias.
  const name = `tasks.${service.spec.annotations.name}.${network.spec.annotations.name}.`;
  const dnsName = isAmbiguous(tx, service, network) ? undefined : name.toLowerCase();
  const virtualAddress = service.endpoint?.virtualIps
    .find(({ networkId, addr }) => networkId === network.id && !addr.includes(":"))
    ?.addr.split("/")[0];
  if (dnsName === undefined && virtualAddress === undefined) return undefined;
  const hasIpv6 = network.ipam?.configs.some(({ subnet }) => subnet.includes(":")) === true;
  return { dnsName, virtualAddress, isDualStack: hasIpv6 && !isIpv6Only(network) };
}

/** True if DNS would also list another service's tasks, as for `web` and a stack's `shop_web`. */
function isAmbiguous(tx: ReadTx, service: Service, network: Network): boolean {
  const name = service.spec.annotations.name.toLowerCase();
  return tx.services
    .using("network", network.id)
    .filter(({ id }) => id !== service.id)
    .flatMap(({ spec }) => networksOf(spec).filter(({ target }) => target === network.id))
    .some(({ aliases }) => aliases.some((alias) => alias.toLowerCase() === name));
}
