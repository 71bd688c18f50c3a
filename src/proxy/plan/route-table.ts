import { networksOf } from "../../manager/allocator/attachments.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import type { Network, Service } from "../../model/generated/types.ts";
import { isIpv6Only } from "../../model/overlay-options.ts";
import { MAX_ROUTES, routeKey, routesOf } from "../../model/proxy/routes.ts";
import { timestampMs } from "../../model/time.ts";
import type { ServedRoute, Upstream } from "./caddy-config.ts";
import { NetworkChoice } from "./network-choice.ts";

export interface PlannedRoute extends ServedRoute {
  readonly service: Service;
  /** The network on which the proxy reaches the service. */
  readonly network: Network | undefined;
  /** False if the route is left out of the configuration. */
  readonly isIncluded: boolean;
  /** A sentence with the cause and one with the fix. */
  readonly problem: string | undefined;
}

export interface RouteTable {
  readonly routes: readonly PlannedRoute[];
  /** The networks that the proxy must join, sorted. */
  readonly networkIds: readonly string[];
}

/**
 * Plans every route on its own, so that a broken one leaves the others alone. Validation refuses
 * most such routes, but a rollback, an older manager or a later change can still cause them.
 */
export function planRoutes(tx: ReadTx, constraints: readonly string[]): RouteTable {
  const choice = new NetworkChoice(tx, constraints);
  const owners = new Map<string, Service>();
  const routes: PlannedRoute[] = [];
  const services = tx.services.all().filter(({ spec }) => routesOf(spec).length > 0);
  for (const service of services.toSorted((left, right) => ageOrder(left) - ageOrder(right))) {
    const network = choice.choose(service);
    const upstream = network.ok ? upstreamOf(tx, service, network.value) : undefined;
    const reachProblem = network.ok ? undefined : network.error;
    for (const route of routesOf(service.spec)) {
      const exclusion = exclusionOf(owners.get(routeKey(route)), owners.size);
      if (exclusion === undefined) owners.set(routeKey(route), service);
      const problem = exclusion ?? reachProblem ?? (upstream ? undefined : AMBIGUOUS);
      routes.push({
        ...route,
        service,
        network: network.ok ? network.value : undefined,
        upstream,
        isIncluded: exclusion === undefined,
        problem,
      });
    }
  }
  return { routes, networkIds: choice.networkIds() };
}

const AMBIGUOUS =
  "Another service on its network has its name as an alias, and it has no virtual IP. " +
  "Remove that alias, or use --endpoint-mode vip.";

function ageOrder({ meta }: Service): number {
  return timestampMs(meta.createdAt);
}

function exclusionOf(owner: Service | undefined, count: number): string | undefined {
  if (owner) {
    return `The service ${owner.spec.annotations.name} has the same route, and is older. Remove one of the two.`;
  }
  return count < MAX_ROUTES ? undefined : `The cluster has ${MAX_ROUTES} other routes. Remove one.`;
}

function upstreamOf(tx: ReadTx, service: Service, network: Network): Upstream | undefined {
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
