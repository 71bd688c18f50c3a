import { bareAddress, isIpv6 } from "../../overlay/addresses.ts";
import type { NetworkPlan } from "../../overlay/network-plan.ts";
import type { BridgeSpec, Link } from "../kernel/kernel.ts";

/** Returns the settings to apply to a bridge after the engine has created it. */
export function bridgeSpec(plan: NetworkPlan, mtu: number): BridgeSpec {
  const { bridge: name, bridgeMac: mac, gateways, subnets } = plan;
  const addresses = gateways.map((gateway, at) => {
    const [, length = isIpv6(gateway) ? "128" : "32"] = subnets[at]?.split("/") ?? [];
    return `${bareAddress(gateway)}/${length}`;
  });
  return { name, mac, mtu, addresses };
}

/** Describes each difference from `spec` that blocks traffic. */
export function bridgeFaults(spec: BridgeSpec, link: Link | undefined): readonly string[] {
  const { name, mac, mtu, addresses } = spec;
  if (link?.kind !== "bridge") return [`bridge ${name} does not exist`];
  const missing = addresses.filter((each) => link.addresses?.includes(bareAddress(each)) === false);
  return [
    ...(link.up ? [] : [`bridge ${name} is down`]),
    ...(link.mac === mac || mac === undefined ? [] : [`bridge ${name} has another MAC address`]),
    ...(link.mtu === mtu ? [] : [`bridge ${name} has MTU ${link.mtu} instead of ${mtu}`]),
    ...missing.map((each) => `bridge ${name} has no address ${each}`),
    ...(link.admitsMesh === false ? [`bridge ${name} drops packets of the routing mesh`] : []),
  ];
}
