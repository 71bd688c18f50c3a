import { err } from "../../../../base/result.ts";
import { isIngress } from "../../../../manager/allocator/attachments.ts";
import type { ReadTx } from "../../../../manager/store/store.ts";
import type { Network, Service, ServiceSpec } from "../../../../model/generated/types.ts";
import { derivedSubnetOf } from "../../../../model/labels/derived-ipv6.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import {
  MAX_PROTECTION_ENTRIES,
  entryCount,
  intersectProtections,
  protectionOf,
} from "../../../../model/proxy/protection.ts";
import { routePageOf } from "../../../../model/proxy/route-page.ts";
import {
  MAX_ROUTES,
  redirectOf,
  routeKey,
  routeKeysOf,
  routesOf,
} from "../../../../model/proxy/routes.ts";
import type { ConfigContents } from "./config-contents.ts";
import { NetworkChoice } from "./network-choice.ts";
import { routeBackends, upstreamOf, type Backends } from "./route-backends.ts";
import { routeClaims, type Claim, type MoveRecords, outgoingSpecOf } from "./route-claims.ts";
import type { RouteSettings, ServedRoute } from "./site.ts";
import { FEATURES, hasFeature } from "../../../../model/node/features.ts";

export interface PlannedRoute extends ServedRoute, Backends, Omit<Claim, "route"> {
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
  records: MoveRecords & { readonly isStopped: (service: Service) => boolean },
): RouteTable {
  const choice = new NetworkChoice(tx, constraints);
  const protect = protectionBudget(tx);
  const isUpgraded = allProxiesWait(tx);
  let count = 0;
  const routes = routeClaims(tx, current, records).map(({ route, ...claim }): PlannedRoute => {
    const { service, spec } = claim;
    const chosen = choice.choose(service);
    const network = chosen.ok ? chosen.value : undefined;
    const wanted = {
      network,
      upstream: network && upstreamOf(tx, service, network),
      port: route.port,
    };
    const backends = routeBackends(tx, choice, service, wanted, current?.backendsOf(route) ?? []);
    const reachProblem = backends.upstream ? undefined : chosen.ok ? AMBIGUOUS : chosen.error;
    const protection = protectingSpecs(tx, { route, ...claim })
      .map(protect)
      .reduce(intersectProtections);
    const problem = protection.ok ? reachProblem : `It is closed: ${protection.error}.`;
    const exclusion = exclusionOf(claim.owner, count);
    if (exclusion === undefined) count++;
    const redirect = redirectOf(spec, route.host);
    const confirms = LABELS.confirm.read(spec.annotations.labels);
    const page = routePageOf(spec, tx.configs);
    return {
      ...route,
      ...claim,
      ...backends,
      ...settingsOf(spec),
      waits: isUpgraded || confirms ? { serviceId: service.id, confirms } : undefined,
      isStopped: records.isStopped(service),
      page: page.ok ? page.value : undefined,
      redirect,
      protection,
      isIncluded: exclusion === undefined,
      problem: exclusion ?? (redirect === undefined ? problem : undefined),
    };
  });
  const networkIds = choice.networkIds();
  return {
    routes,
    networkIds,
    joinedSubnets: networkIds.flatMap((id) => subnetsOf(tx.networks.get(id))),
    meshSubnets: subnetsOf(tx.networks.all().find(isIngress)),
  };
}

/** A node adds the rules for waiting only when it loads a configuration, so the marks follow the last upgrade. */
export function allProxiesWait(tx: ReadTx): boolean {
  return tx.nodes
    .all()
    .every((node) => !hasFeature(node, FEATURES.proxy) || hasFeature(node, FEATURES.waits));
}

/** A moving route keeps its protection, and bypasses neither its service's new one nor its successor's. */
function protectingSpecs(
  tx: ReadTx,
  { route, service, spec, successor }: Claim,
): readonly ServiceSpec[] {
  if (successor === undefined) return [spec, ...droppedProtection(tx, service)];
  const next = tx.services.byName(successor)?.spec;
  const hasRoute = next && routeKeysOf(next.annotations.labels).includes(routeKey(route));
  return [spec, service.spec, ...(hasRoute ? [next] : [])];
}

/** A new version may have its own login. The old one must not lose its protection meanwhile. */
function droppedProtection(tx: ReadTx, service: Service): readonly ServiceSpec[] {
  const isDropped = ({ key }: { readonly key: string }): boolean =>
    key in (service.previousSpec?.annotations.labels ?? {}) &&
    !(key in service.spec.annotations.labels);
  if (![LABELS.routeAuth, LABELS.routeAllow].some(isDropped)) return [];
  return [outgoingSpecOf(tx, service) ?? []].flat();
}

type CheckedProtection = NonNullable<RouteSettings["protection"]>;

/** Returns a function that reads each spec's protection once, and counts it against the limit. */
function protectionBudget(tx: ReadTx): (spec: ServiceSpec) => CheckedProtection {
  const granted = new Map<ServiceSpec, CheckedProtection>();
  let freeEntries = MAX_PROTECTION_ENTRIES;
  return (spec) => {
    const known = granted.get(spec);
    if (known) return known;
    const requested = protectionOf(spec, tx.secrets);
    const entries = entryCount(requested) * routesOf(spec).length;
    const protection = entries > freeEntries ? err(TOO_MANY_ENTRIES) : requested;
    if (protection.ok) freeEntries -= entries;
    granted.set(spec, protection);
    return protection;
  };
}

function settingsOf(spec: ServiceSpec): RouteSettings {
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

function exclusionOf(owner: Service | undefined, count: number): string | undefined {
  if (owner) {
    return `The service ${owner.spec.annotations.name} has the same route, and gets its requests. To move the route, remove it there.`;
  }
  return count < MAX_ROUTES ? undefined : `The cluster has ${MAX_ROUTES} other routes. Remove one.`;
}
