import { isIpv6 } from "../addresses.ts";
import type { MeshService } from "../balancers.ts";

/** In a container's own namespace. */
const TABLE = 7564;
const PRIORITY = 32_000;

/**
 * Returns `ip` commands that make a task answer the mesh's clients through `ingress`, or none if
 * `gateways` has no address of the same IP version.
 *
 * A task that sees client addresses would answer by its default route, which may be another
 * overlay. Strict reverse-path filtering then drops the requests, and an unconnected UDP socket
 * answers from an address that the client never called.
 */
export function replyRouteCommands(
  { ports }: Pick<MeshService, "ports">,
  address: string,
  gateways: readonly string[],
): readonly string[] {
  const gateway = gateways.find((each) => isIpv6(each) === isIpv6(address));
  if (gateway === undefined) return [];
  const udp = ports.filter(({ protocol }) => protocol === "udp");
  const replies = [`from ${address}`, ...udp.map(({ target }) => `ipproto 17 sport ${target}`)];
  return [
    `route add default via ${gateway} table ${TABLE}`,
    // The container's own networks stay direct.
    `rule add priority ${PRIORITY} lookup main suppress_prefixlength 0`,
    ...replies.map((match) => `rule add priority ${PRIORITY + 1} ${match} lookup ${TABLE}`),
  ];
}
