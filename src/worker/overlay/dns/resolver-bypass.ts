import { containsIp, parseIpAddress, parseIpSubnet } from "../../../model/ip-address.ts";
import { isIpv6 } from "../addresses.ts";
import { CONTAINER_TABLE } from "../container-rules.ts";
import { DNS_PORT, ENGINE_RESOLVER } from "./dns-redirect.ts";

/**
 * Sends a task's queries for 127.0.0.11 straight to the node's DNS server. The engine's resolver would
 * open a socket to forward each one, which takes several times as long as the answer.
 */
export interface ResolverBypass {
  /** The task's address on the gateway's network. */
  readonly source: string;
  readonly gateway: string;
}

/**
 * `gateway` is the engine's first nameserver for the task, and `addresses` are the task's, with prefix
 * lengths. Returns undefined for IPv6, to which the kernel cannot translate 127.0.0.11.
 */
export function planBypass(
  gateway: string,
  addresses: readonly string[],
): ResolverBypass | undefined {
  const target = isIpv6(gateway) ? undefined : parseIpAddress(gateway);
  const [source] =
    addresses
      .find((each) => {
        const subnet = parseIpSubnet(each);
        return subnet && target && containsIp(subnet, target);
      })
      ?.split("/") ?? [];
  return source === undefined ? undefined : { source, gateway };
}

/**
 * Returns the `ip` command that gives queries the task's address. From 127.0.0.1 they could leave only
 * with `route_localnet`, which would expose the task's loopback ports whenever its rules are missing.
 */
export function bypassRoute({ source }: ResolverBypass): string {
  return `route replace local ${ENGINE_RESOLVER} dev lo src ${source} table local`;
}

/** Returns a rule for `containerScript`. Without it or without the route, queries reach the engine. */
export function bypassRule({ source, gateway }: ResolverBypass): string {
  const query = `ip daddr ${ENGINE_RESOLVER} meta l4proto { tcp, udp } th dport ${DNS_PORT}`;
  return `add rule ${CONTAINER_TABLE} output ip saddr ${source} ${query} dnat ip to ${gateway}`;
}
