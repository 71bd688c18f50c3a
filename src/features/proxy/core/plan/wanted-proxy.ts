import { memoize } from "../../../../base/object/memoize.ts";
import { utf8Bytes } from "../../../../base/text.ts";
import {
  formatSubnet,
  isIpv4,
  parseIpSubnet,
  subtractSubnets,
  type IpSubnet,
  overlap,
} from "../../../../model/ip-address.ts";
import type { RoutePage } from "../../../../model/proxy/route-page.ts";
import type { ProxySettings } from "../../../../model/proxy/settings.ts";
import { renderCaddyConfig } from "./caddy-config.ts";
import { hasHeaderRules } from "./caddy-headers.ts";
import { ownPage, pageHandlers } from "./caddy-pages.ts";
import type { Revision } from "./proxy-spec.ts";
import type { RouteTable, PlannedRoute } from "./route-table.ts";
import { isProtected, type Certificate } from "./site.ts";

/** Keeps the secret below the 1.5 MiB of a transaction. */
const MAX_CONFIG_BYTES = 1_500_000;
const MAX_CERTIFICATE_BYTES = 1_200_000;
/** Every reload of every proxy parses them. */
const MAX_PAGE_BYTES = 300_000;
/** Field names, the id, and escaped line breaks. */
const BYTES_PER_ENTRY = 300;

export interface WantedProxy extends Revision, RouteTable {
  readonly config: string;
  /** The certificates that do not fit into the configuration. */
  readonly omitted: readonly Certificate[];
  /** The routes whose own page does not fit. */
  readonly pageless: readonly PlannedRoute[];
}

export function wantedProxy(
  {
    image,
    constraints,
    trustedProxies,
    proxyProtocolSenders,
    healthPath,
    keptHeaders,
    accessLog,
  }: ProxySettings,
  table: RouteTable,
  certificates: readonly Certificate[],
  thumbprint: string | undefined,
): WantedProxy {
  const routes = table.routes
    .filter(({ isIncluded }) => isIncluded)
    .map((route) => ({ ...route, excluded: excludedSubnets(route, table) }));
  const site = {
    routes: routes.map((route) => ({ ...route, page: undefined, isStopped: false })),
    thumbprint,
    healthPath,
    accessLog,
    keptHeaders,
    hasHeaderRules: hasHeaderRules(image),
    meshSubnets: table.meshSubnets,
    trustedProxies: trustedProxies && withoutOverlays(trustedProxies, table),
    proxyProtocolSenders: proxyProtocolSenders && withoutOverlays(proxyProtocolSenders, table),
  };
  const freeBytes = MAX_CONFIG_BYTES - renderCaddyConfig({ ...site, certificates: [] }).length;
  const fitting = fittingCertificates(certificates, Math.min(freeBytes, MAX_CERTIFICATE_BYTES));
  const plain = { ...site, certificates: certificates.filter((each) => fitting.has(each)) };
  const plainConfig = renderCaddyConfig(plain);
  const { paged, pageless } = fittingPages(routes, MAX_CONFIG_BYTES - plainConfig.length);
  const config = paged.some(({ page, isStopped }) => page ?? isStopped)
    ? renderCaddyConfig({ ...plain, routes: paged })
    : plainConfig;
  const omitted = certificates.filter((each) => !fitting.has(each));
  const hasProtectedRoutes = site.routes.some(isProtected);
  return {
    ...table,
    hasProtectedRoutes,
    image,
    constraints,
    thumbprint,
    config,
    omitted,
    pageless,
  };
}

/** Pages get the room that certificates leave: first the plain ones of stopped routes, then the services' own. */
function fittingPages<Route extends PlannedRoute>(
  routes: readonly Route[],
  freeBytes: number,
): { readonly paged: readonly Route[]; readonly pageless: readonly PlannedRoute[] } {
  const stopBytes = JSON.stringify(pageHandlers(true, undefined)).length;
  const stops = routes
    .filter((each) => each.isStopped)
    .slice(0, Math.max(0, freeBytes / stopBytes));
  const served = routes.map((each) => ({ ...each, isStopped: stops.includes(each) }));
  const pageless = routesWithoutRoom(served, freeBytes - stops.length * stopBytes);
  const paged = served.map((each) =>
    pageless.includes(each) ? { ...each, page: undefined } : each,
  );
  return { paged, pageless };
}

/** The oldest services keep their pages. Each stopped route has a copy, and the others share one. */
function routesWithoutRoom(
  routes: readonly PlannedRoute[],
  freeBytes: number,
): readonly PlannedRoute[] {
  const shared = new Set<RoutePage>();
  let leftBytes = Math.min(freeBytes, MAX_PAGE_BYTES);
  return routes.filter(({ page, isStopped }) => {
    if (!page) return false;
    const bytes = BYTES_PER_ENTRY + (!isStopped && shared.has(page) ? 0 : renderedBytesOf(page));
    if (bytes > leftBytes) return true;
    leftBytes -= bytes;
    if (!isStopped) shared.add(page);
    return false;
  });
}

const renderedBytesOf = memoize(
  (page: RoutePage): number => utf8Bytes(JSON.stringify(ownPage(503, page))).length,
);

/**
 * A range such as 10.0.0.0/8 would also trust other stacks' containers, and every client that the mesh
 * forwards. A range within a routed network stays, for a tunnel that runs as a service.
 */
function withoutOverlays(ranges: readonly string[], table: RouteTable): readonly string[] {
  const [mesh, joined] = [parse(table.meshSubnets), parse(table.joinedSubnets)];
  return parse(ranges).flatMap((range) => {
    const holes = [...mesh, ...joined.filter(({ prefixBits }) => prefixBits > range.prefixBits)];
    const ofFamily = holes.filter(({ address }) => isIpv4(address) === isIpv4(range.address));
    return subtractSubnets(range, ofFamily).map(formatSubnet);
  });
}

/** An allowed range such as 10.0.0.0/8 means the user's own network, and not other stacks' containers. */
function excludedSubnets(
  { protection, network }: PlannedRoute,
  table: RouteTable,
): readonly string[] {
  const allowed = parse((protection?.ok ? protection.value.allowed : undefined) ?? []);
  if (allowed.length === 0) return [];
  const own = network?.ipam?.configs.map(({ subnet }) => subnet) ?? [];
  const holes = parse(table.joinedSubnets.filter((each) => !own.includes(each))).flatMap(
    (joined) => {
      const ranges = allowed.filter((each) => overlap(each, joined));
      const explicit = ranges.filter(({ prefixBits }) => prefixBits >= joined.prefixBits);
      return explicit.length < ranges.length ? subtractSubnets(joined, explicit) : [];
    },
  );
  // Subtracting twice merges adjacent networks, which keeps the configuration small.
  const merged = allowed.flatMap((range) => {
    const inside = holes.filter((each) => overlap(each, range));
    return inside.length === 0 ? [] : subtractSubnets(range, subtractSubnets(range, inside));
  });
  return [...new Set(merged.map(formatSubnet))];
}

function parse(texts: readonly string[]): readonly IpSubnet[] {
  return texts.flatMap((text) => parseIpSubnet(text) ?? []);
}

/** Leaves out the largest certificates until the others fit. */
function fittingCertificates(
  certificates: readonly Certificate[],
  maxBytes: number,
): ReadonlySet<Certificate> {
  const sizeOf = ({ chain, key }: Certificate): number =>
    chain.length + key.length + BYTES_PER_ENTRY;
  const fitting = new Set<Certificate>();
  let bytes = 0;
  for (const certificate of certificates.toSorted((left, right) => sizeOf(left) - sizeOf(right))) {
    bytes += sizeOf(certificate);
    if (bytes <= maxBytes) fitting.add(certificate);
  }
  return fitting;
}
