import { containsIp, parseIpAddress, parseIpSubnet } from "../ip-address.ts";

/** Ranges of LANs, VPNs and sandboxes. Source: RFC 6890. */
const LOCAL_SUBNETS = [
  ...["0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16"],
  ...["172.16.0.0/12", "192.0.2.0/24", "192.168.0.0/16", "198.18.0.0/15"],
  ...["::/127", "fc00::/7", "fe80::/10"],
].flatMap((text) => parseIpSubnet(text) ?? []);

/** False for text that is not an IP address. */
export function isPublicAddress(text: string): boolean {
  const address = parseIpAddress(text);
  return address !== undefined && !LOCAL_SUBNETS.some((subnet) => containsIp(subnet, address));
}
