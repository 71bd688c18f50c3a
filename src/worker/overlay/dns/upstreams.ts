import { bareAddress, isIpv6 } from "../addresses.ts";

/** A sole nameserver gets as long as the engine's resolver would give it. */
const TIMEOUT_MS = { min: 1_000, max: 2_500, sole: 4_000 };
/** The engine's resolver gives up after 4 s, which leaves the last nameserver a second. */
const LAST_QUERY_AFTER_MS = 3_000;

/** Returns how long to wait for the nameserver at `index` in a list of `count`. */
export function upstreamTimeoutMs(index: number, count: number): number {
  if (count === 1) return TIMEOUT_MS.sole;
  if (index === count - 1) return TIMEOUT_MS.max;
  return Math.min(TIMEOUT_MS.max, Math.max(TIMEOUT_MS.min, LAST_QUERY_AFTER_MS / (count - 1)));
}

/**
 * Returns the network namespace from which a container's nameserver is queried. `routed` is the
 * container's if that has a route, which it may lack for IPv6. A zone names an interface of the host.
 */
export function upstreamOrigin(
  server: string,
  isInternal: boolean,
): "container" | "host" | "routed" {
  if (isInternal || !isIpv6(server) || bareAddress(server) === "::1") return "container";
  return server.includes("%") ? "host" : "routed";
}

/** True for a service's short name, also once a resolver has appended a search domain to it. */
export function mayBeClusterName(name: string, searchDomains: readonly string[]): boolean {
  return (
    !name.includes(".") ||
    name.startsWith("tasks.") ||
    searchDomains.some((domain) => name.endsWith(`.${domain}`))
  );
}
