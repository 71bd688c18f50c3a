import { err } from "../../base/result.ts";
import { isIngress, networksOf } from "../../manager/allocator/attachments.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import type { Network, Service } from "../../model/generated/types.ts";
import { derivedSubnetOf } from "../../model/labels/derived-ipv6.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isIpv6Only } from "../../model/overlay-options.ts";
import { MAX_PROTECTION_ENTRIES, entryCount, protectionOf } from "../../model/proxy/protection.ts";
import { MAX_ROUTES, redirectOf, routeKey, routesOf } from "../../model/proxy/routes.ts";
import { timestampMs } from "../../model/time.ts";
import type { ConfigContents } from "./config-contents.ts";
import { NetworkChoice } from "./network-choice.ts";
import { routePorts } from "./route-ports.ts";
import type { RouteSettings, ServedRoute, Upstream } from "./site.ts";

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
  readonly joinedSubnets: readonly string[];
  readonly meshSubnets: readonly string[];
}

/**
 * Plans every route on its own, so that a broken one leaves the others alone. Validation refuses
 * most such routes, but a rollback, an older manager or a later change can still cause them.
 */
export function planRoutes(
  tx: ReadTx,
  constraints: readonly string[],
  current: ConfigContents | undefined,
): RouteTable {
  const choice = new NetworkChoice(tx, constraints);
  const owners = new Map<string, Service>();
  const routes: PlannedRoute[] = [];
  const services = tx.services.all().filter(({ spec }) => routesOf(spec).length > 0);
  let freeEntries = MAX_PROTECTION_ENTRIES;
  for (const service of services.toSorted((left, right) => ageOrder(left) - ageOrder(right))) {
    const network = choice.choose(service);
    const upstream = network.ok ? upstreamOf(tx, service, network.value) : undefined;
    const reachProblem = network.ok ? (upstream ? undefined : AMBIGUOUS) : network.error;
    const requested = protectionOf(service.spec, tx.secrets);
    const entries = entryCount(requested) * routesOf(service.spec).length;
    const protection = entries > freeEntries ? err(TOO_MANY_ENTRIES) : requested;
    if (protection.ok) freeEntries -= entries;
    const problem = protection.ok ? reachProblem : `It is closed: ${protection.error}.`;
    for (const route of routesOf(service.spec)) {
      const exclusion = exclusionOf(owners.get(routeKey(route)), owners.size);
      if (exclusion === undefined) owners.set(routeKey(route), service);
      const redirect = redirectOf(service.spec, route.host);
      routes.push({
        ...route,
        ...routePorts(tx, service, route.port, current?.portsOf({ ...route, upstream })),
        ...settingsOf(service),
        redirect,
        protection,
        service,
        network: network.ok ? network.value : undefined,
        upstream,
        isIncluded: exclusion === undefined,
        problem: exclusion ?? (redirect === undefined ? problem : undefined),
      });
    }
  }
  const networkIds = choice.networkIds();
  return {
    routes,
    networkIds,
    joinedSubnets: networkIds.flatMap((id) => subnetsOf(tx.networks.get(id))),
    meshSubnets: subnetsOf(tx.networks.all().find(isIngress)),
  };
}

function settingsOf({ spec }: Service): RouteSettings {
  const { name, labels } = spec.annotations;
  return {
    http: LABELS.routeHttp.read(labels),
    stripsPrefix: LABELS.routeStripPrefix.read(labels),
    // Services that share a host name must not overwrite each other's cookie.
    stickyCookie: LABELS.routeSticky.read(labels) ? `skein-${name}` : undefined,
    hasGrpc: LABELS.routeGrpc.read(labels),
    compresses: LABELS.routeCompress.read(labels),
  };
}

function subnetsOf(network: Network | undefined): readonly string[] {
  const subnets = network?.ipam?.configs.map(({ subnet }) => subnet) ?? [];
  return subnets.concat(derivedSubnetOf(network?.driverState) ?? []);
}

const TOO_MANY_ENTRIES = `all routes together can have ${MAX_PROTECTION_ENTRIES} users and allowed addresses. Remove some`;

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
