import type { OverlayPort, OverlayService } from "../../../model/generated/types.ts";
import { isIpv6 } from "../addresses.ts";
import { CONTAINER_TABLE } from "../container-rules.ts";

// A Docker Engine's routing mesh keeps the published port, and leaves it to the task's network
// namespace to translate it. Skein's mesh sends to the target port. Source: moby libnetwork,
// addRedirectRules.

/**
 * Returns the ports that a Docker Engine may lead to the service's tasks on Skein nodes. An engine
 * can neither restrict a port to some addresses nor send a PROXY header. A task cannot tell a
 * published port from another port's target with the same number.
 */
export function enginePorts(service: OverlayService): readonly OverlayPort[] {
  if (service.proxyProtocol !== 0) return [];
  const all = [...service.ports, ...service.restrictedPorts];
  const isAmbiguous = ({ protocol, published, target }: OverlayPort): boolean =>
    published !== target &&
    all.some((other) => other.protocol === protocol && other.target === published);
  return service.ports.filter((port) => port.addresses.length === 0 && !isAmbiguous(port));
}

/** Returns rules for `containerScript`. `addresses` are the task's own on `ingress`. */
export function enginePortRules(
  service: OverlayService,
  addresses: readonly string[],
): readonly string[] {
  const address = addresses.find((each) => !isIpv6(each));
  const translated = enginePorts(service).filter(({ published, target }) => published !== target);
  if (address === undefined || translated.length === 0) return [];
  return [
    `add chain ${CONTAINER_TABLE} published { type nat hook prerouting priority -110; }`,
    ...translated.map(
      ({ protocol, published, target }) =>
        `add rule ${CONTAINER_TABLE} published ip daddr ${address} ${protocol} dport ${published} dnat ip to ${address}:${target}`,
    ),
  ];
}
