import { deepEqual } from "../../base/object/deep-equal.ts";
import type { OverlayEndpoint, OverlayPort, OverlayService } from "../../model/generated/types.ts";
import { bareAddress, endpointAddresses, isIpv6, preferIpv4 } from "./addresses.ts";
import type { NetworkPlan } from "./network-plan.ts";

/** The flags of an endpoint that can get connections. */
export type EndpointState = "serving" | "starting";

/** A service's virtual addresses and backends on one network. */
export interface Balancer {
  readonly networkId: string;
  readonly serviceId: string;
  readonly chain: string;
  readonly addresses: readonly string[];
  /** Sorted addresses of the serving tasks, or else of the starting ones. */
  readonly backends: readonly string[];
  /** Set if the backends have not passed their health checks yet. */
  readonly isStarting?: true;
  /** Sorted addresses of the tasks whose connections seem to come from the virtual addresses. */
  readonly sources?: readonly string[];
  /** A virtual address that leads only to one of several replicas, which has it on its interface. */
  readonly pinned?: { readonly address: string; readonly backend: string };
  readonly affinitySeconds: number;
}

/** A service published through this node's routing mesh. */
export interface MeshService {
  readonly serviceId: string;
  readonly ports: readonly OverlayPort[];
  readonly backends: readonly string[];
  readonly affinitySeconds: number;
  /** True if all backends are local, so that the client's source address is preserved. */
  readonly keepsClient: boolean;
  /** For a project's service: the backends on this node, which see the client's address too. */
  readonly directBackends?: readonly string[];
  /** PROXY protocol version for TCP ports, or zero if disabled. */
  readonly proxyProtocol: number;
}

export function backendsGone(
  before: { readonly backends: readonly string[] } | undefined,
  after: { readonly backends: readonly string[] } | undefined,
): readonly string[] {
  const left = new Set(after?.backends);
  return before?.backends.filter((each) => !left.has(each)) ?? [];
}

/** Returns the task addresses that the rules for `before` translate, and those for `after` do not. */
export function translationsGone(before: Balancer, after: Balancer | undefined): readonly string[] {
  const sources = before.sources?.filter((each) => after?.sources?.includes(each) !== true) ?? [];
  return [...backendsGone(before, after), ...sources];
}

/** True if the rules for `before` still lead every client of `after` to a serving task. */
export function onlyAddsBackends(before: Balancer, after: Balancer): boolean {
  const families = new Set(before.backends.map(isIpv6));
  return (
    backendsGone(before, after).length === 0 &&
    after.backends.every((each) => families.has(isIpv6(each))) &&
    deepEqual({ ...before, backends: [] }, { ...after, backends: [] })
  );
}

/** True if `after` differs only by lacking some of the sources. */
export function onlyRemovesSources(before: Balancer, after: Balancer): boolean {
  return (
    (after.sources ?? []).every((each) => before.sources?.includes(each)) &&
    deepEqual({ ...before, sources: [] }, { ...after, sources: [] })
  );
}

interface BalancerClient {
  readonly isProxy?: boolean;
  readonly places?: readonly { readonly replica?: { readonly address: string } }[];
}

/**
 * Returns the balancer that a container gets. The proxy's routes wait for a healthy task, and a
 * container's own replica address is not translated.
 */
export function balancerFor(
  { isProxy = false, places = [] }: BalancerClient,
  { isStarting, ...balancer }: Balancer,
): Balancer {
  if (isStarting && isProxy) return { ...balancer, backends: [] };
  const addresses = balancer.addresses.filter((each) =>
    places.every(({ replica }) => replica?.address !== each),
  );
  if (addresses.length === balancer.addresses.length) return balancer;
  return { ...balancer, addresses, sources: [] };
}

/** A TCP port that the daemon proxies to the tasks itself. */
export interface ProxiedPort {
  readonly published: number;
  readonly target: number;
  /** Version of the PROXY header, or zero for none. */
  readonly version: 0 | 1 | 2;
  readonly backends: readonly string[];
  readonly affinitySeconds: number;
  /** Subnets of the host addresses to listen on. Absent for all addresses. */
  readonly addresses?: readonly string[];
}

/**
 * Returns the ports with a PROXY header, and the IPv6 side of restricted ports, which the relay
 * cannot serve through 127.0.0.1. Omits services without backends, so that connections to them are
 * refused.
 */
export function proxiedPorts(services: readonly MeshService[]): readonly ProxiedPort[] {
  return services.flatMap(({ proxyProtocol, ports, backends, affinitySeconds }) => {
    if (backends.length === 0) return [];
    const version = proxyProtocol === 0 || proxyProtocol === 1 ? proxyProtocol : 2;
    return ports.flatMap(({ protocol, published, target, addresses: all }): ProxiedPort[] => {
      const addresses = version === 0 ? all.filter((each) => each.includes(":")) : all;
      if (protocol !== "tcp" || (version === 0 && addresses.length === 0)) return [];
      const port = { published, target, backends: preferIpv4(backends), affinitySeconds };
      return [{ ...port, version, ...(addresses.length > 0 && { addresses }) }];
    });
  });
}

/** Published TCP ports on which the daemon relays the IPv6 connections that no rule translates. */
export function relayedPorts(services: readonly MeshService[]): readonly number[] {
  return services
    .flatMap(({ proxyProtocol, ports }) => (proxyProtocol === 0 ? ports : []))
    .filter(({ protocol, addresses }) => protocol === "tcp" && addresses.length === 0)
    .map(({ published }) => published);
}

/** Undefined for a service without a virtual address. `isShared` finds an address with two owners. */
export function balancerOf(
  { id, vxlanId }: NetworkPlan,
  service: OverlayService,
  endpoints: readonly OverlayEndpoint[],
  isShared: (address: string) => boolean,
): Balancer | undefined {
  const { serviceId, virtualAddresses, affinitySeconds } = service;
  if (virtualAddresses.length === 0) return undefined;
  const isStarting =
    endpoints.some(({ starting }) => starting) && !endpoints.some(({ serving }) => serving);
  const pinned = pinnedOf(service, endpoints);
  return {
    networkId: id,
    serviceId,
    chain: `service_${vxlanId}_${serviceId}`,
    addresses: virtualAddresses.map(bareAddress),
    backends: backendsOf(endpoints, isStarting ? "starting" : "serving"),
    ...(isStarting && { isStarting }),
    ...(pinned && !isShared(pinned.backend) && { pinned, sources: [pinned.backend] }),
    ...(service.hasOneAddress && {
      sources: sourcesOf(endpoints).filter((each) => !isShared(each)),
    }),
    affinitySeconds,
  };
}

/** Undefined until the service has a second virtual IP for all its replicas. */
function pinnedOf(
  { hasOneAddress, virtualAddresses }: OverlayService,
  endpoints: readonly OverlayEndpoint[],
): Balancer["pinned"] {
  if (hasOneAddress || preferIpv4(virtualAddresses).length < 2) return undefined;
  const holder = endpoints.find((each) => each.replicaAddress && each.serving);
  const [backend = ""] = preferIpv4(holder?.addresses ?? []);
  return holder && { address: holder.replicaAddress, backend: bareAddress(backend) };
}

/** Undefined for a service that publishes nothing through the mesh. */
export function meshServiceOf(
  service: OverlayService,
  endpoints: readonly OverlayEndpoint[],
  nodeId: string,
): MeshService | undefined {
  const { serviceId, ports, affinitySeconds, localFirst, proxyProtocol } = service;
  if (ports.length === 0) return undefined;
  const local = endpoints.filter((each) => each.serving && each.nodeId === nodeId);
  const keepsClient = localFirst && local.length > 0;
  const backends = backendsOf(keepsClient ? local : endpoints);
  const direct = service.ofProject && { directBackends: backendsOf(local) };
  return { serviceId, ports, backends, affinitySeconds, keepsClient, proxyProtocol, ...direct };
}

/** A task that was given up may still run behind a partition. It must not pass for its replacement. */
function sourcesOf(endpoints: readonly OverlayEndpoint[]): readonly string[] {
  const current = endpoints.filter(({ givenUp }) => !givenUp);
  return current.flatMap(({ addresses }) => addresses.map(bareAddress)).toSorted();
}

function backendsOf(
  endpoints: readonly OverlayEndpoint[],
  state: EndpointState = "serving",
): readonly string[] {
  const chosen = endpoints.filter((each) => each[state]);
  return [...new Set(chosen.flatMap(endpointAddresses).map(bareAddress))].toSorted();
}
