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
  { ports, directBackends }: Pick<MeshService, "ports" | "directBackends">,
  address: string,
  gateways: readonly string[],
): readonly string[] {
  const gateway = gateways.find((each) => isIpv6(each) === isIpv6(address));
  if (gateway === undefined) return [];
  const byPort = ports.flatMap(({ protocol, target }) => {
    if (protocol === "udp") return `ipproto 17 sport ${target}`;
    // A project's task may answer from another address: see `ownNameRules`.
    return protocol === "tcp" && directBackends ? `ipproto 6 sport ${target}` : [];
  });
  const replies = [`from ${address}`, ...new Set(byPort)];
  return [
    `route add default via ${gateway} table ${TABLE}`,
    // The container's own networks stay direct.
    `rule add priority ${PRIORITY} lookup main suppress_prefixlength 0`,
    ...replies.map((match) => `rule add priority ${PRIORITY + 1} ${match} lookup ${TABLE}`),
  ];
}
