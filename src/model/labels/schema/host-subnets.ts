import { err, ok, type Result } from "../../../base/result.ts";
import {
  baseOf,
  containsIp,
  formatIp,
  formatSubnet,
  isIpv4,
  parseIpAddress,
  parseIpSubnet,
  type IpAddress,
  type IpSubnet,
} from "../../ip-address.ts";

/** Bounds the size of each node's nftables rules. */
export const MAX_PORT_ADDRESSES = 32;

const [ALL_IPV4, ALL_IPV6] = ["0.0.0.0/0", "::/0"];
const subnetsOf = (...texts: string[]): readonly IpSubnet[] =>
  texts.flatMap((text) => parseIpSubnet(text) ?? []);
/** A socket cannot listen on a link-local address without an interface name. */
const UNUSABLE = subnetsOf("224.0.0.0/4", "255.255.255.255/32", "fe80::/10", "ff00::/8");
const LOOPBACK = subnetsOf("127.0.0.0/8");

/** Converts an address or subnet to canonical CIDR notation. */
export function parseHostSubnet(text: string): Result<string, string> {
  const bits = text.includes(":") ? 128 : 32;
  const subnet = parseIpSubnet(text.includes("/") ? text : `${text}/${bits}`);
  if (!subnet || isIpv4(subnet.address) !== (bits === 32)) {
    return err(`"${text}" is not an address or a subnet: write 127.0.0.1, ::1 or 10.1.0.0/16`);
  }
  const canonical = formatSubnet(subnet);
  if (canonical === "0.0.0.0/32" || canonical === "::/128") {
    return err(`for all IPv4 addresses write ${ALL_IPV4}, and for all IPv6 addresses ${ALL_IPV6}`);
  }
  const isUnusable = UNUSABLE.some(
    (each) => each.prefixBits <= subnet.prefixBits && containsIp(each, subnet.address),
  );
  if (!isUnusable) return ok(canonical);
  return err(`${text} is multicast, broadcast or IPv6 link-local: use another address of the node`);
}

/** Parses the comma-separated value of a label. */
export function parseHostSubnets(value: string): Result<readonly string[], string> {
  const texts = value.split(",", MAX_PORT_ADDRESSES + 1);
  if (texts.length > MAX_PORT_ADDRESSES) {
    return err(`a port can have at most ${MAX_PORT_ADDRESSES} addresses: use a subnet`);
  }
  const subnets = new Set<string>();
  for (const text of texts) {
    const subnet = parseHostSubnet(text.trim());
    if (!subnet.ok) return subnet;
    subnets.add(subnet.value);
  }
  return ok([...subnets].sort());
}

export function isAllAddresses(subnets: readonly string[]): boolean {
  return subnets.includes(ALL_IPV4) && subnets.includes(ALL_IPV6);
}

/** Undefined stands for all addresses. */
export function areDisjoint(
  left: readonly string[] | undefined,
  right: readonly string[] | undefined,
): boolean {
  if (!left || !right) return false;
  const covers = (outer: IpSubnet, { address }: IpSubnet): boolean =>
    isIpv4(outer.address) === isIpv4(address) && containsIp(outer, address);
  const others = subnetsOf(...right);
  return !subnetsOf(...left).some((one) =>
    others.some((other) => covers(one, other) || covers(other, one)),
  );
}

/** Omits the prefix length of a single address. */
export function subnetText(subnet: string): string {
  return subnet.replace(subnet.includes(":") ? /\/128$/ : /\/32$/, "");
}

/** Returns the addresses on which a node with the addresses `own` listens for these subnets. */
export function listenAddresses(
  subnets: readonly string[],
  own: readonly string[],
): readonly string[] {
  const usable = own
    .flatMap((text): IpAddress[] => {
      const address = parseIpAddress(text);
      return address ? [address] : [];
    })
    .filter((address) => !UNUSABLE.some((each) => containsIp(each, address)));
  const found = subnetsOf(...subnets).flatMap((subnet) => {
    const base = baseOf(subnet);
    // Every address of 127.0.0.0/8 is local, although the interface lists only one.
    if (subnet.prefixBits === 128 && LOOPBACK.some((each) => containsIp(each, base))) return [base];
    return usable.filter((each) => isIpv4(each) === isIpv4(base) && containsIp(subnet, each));
  });
  const texts = [...new Set(found.map(formatIp))].sort();
  // A socket on the unspecified address conflicts with every other socket of its IP version.
  return [
    ...(subnets.includes(ALL_IPV4) ? ["0.0.0.0"] : texts.filter((each) => !each.includes(":"))),
    ...(subnets.includes(ALL_IPV6) ? ["::"] : texts.filter((each) => each.includes(":"))),
  ];
}
