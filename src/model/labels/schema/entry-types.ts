import { err, ok } from "../../../base/result.ts";
import { containsIp, formatIp, parseIpAddress, parseIpSubnet } from "../../ip-address.ts";
import type { ValueType } from "./value-types.ts";

const OFF = "off";
const MAX_ADDRESSES = 4;

/** Unspecified, loopback, link-local, multicast and reserved addresses. */
const UNREACHABLE_SUBNETS = [
  ...["0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3"],
  ...["::/127", "fe80::/10", "ff00::/8"],
].flatMap((text) => parseIpSubnet(text) ?? []);

/** Returns the canonical spelling, or undefined unless another machine could connect to the address. */
export function entryAddress(text: string): string | undefined {
  const address = parseIpAddress(text);
  if (!address || UNREACHABLE_SUBNETS.some((subnet) => containsIp(subnet, address)))
    return undefined;
  return formatIp(address);
}

/** `off` is read as no address. */
export const ENTRY_ADDRESSES: ValueType<readonly string[]> = {
  name: "addresses",
  parse: (text) => {
    if (text === OFF) return ok([]);
    const items = text.split(",", MAX_ADDRESSES + 1);
    const addresses = items.flatMap((each) => entryAddress(each.trim()) ?? []);
    return addresses.length === items.length && items.length <= MAX_ADDRESSES
      ? ok([...new Set(addresses)])
      : err(
          `it must be ${OFF}, or up to ${MAX_ADDRESSES} IP addresses that visitors can reach, such as 203.0.113.7,2001:db8::7`,
        );
  },
  format: (addresses) => (addresses.length === 0 ? OFF : addresses.join(",")),
};
