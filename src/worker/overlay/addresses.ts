import type { OverlayEndpoint } from "../../model/generated/types.ts";
import { parseIpAddress, type IpAddress } from "../../model/ip-address.ts";

const MAPPED_PREFIX_BYTES = 12;

/** Strips the prefix length and returns the address in the kernel's canonical form. */
export function bareAddress(text: string): string {
  const [address = ""] = text.split("/");
  const parsed = parseIpAddress(address);
  return parsed === undefined ? address : formatIpAddress(parsed);
}

export function isIpv6(address: string): boolean {
  return address.includes(":");
}

/** Returns the IPv4 addresses, or all addresses if none is IPv4. */
export function preferIpv4(addresses: readonly string[]): readonly string[] {
  const ipv4 = addresses.filter((each) => !isIpv6(each));
  return ipv4.length > 0 ? ipv4 : addresses;
}

export function endpointAddresses({
  addresses,
  derivedAddress,
}: OverlayEndpoint): readonly string[] {
  return derivedAddress ? [...addresses, derivedAddress] : addresses;
}

/** Formats IPv6 addresses according to RFC 5952. */
export function formatIpAddress(address: IpAddress): string {
  if (isMapped(address)) return address.slice(MAPPED_PREFIX_BYTES).join(".");
  const groups = Array.from(
    { length: 8 },
    (_, at) => byteAt(address, 2 * at) * 256 + byteAt(address, 2 * at + 1),
  );
  const { start, length } = longestZeros(groups);
  const hex = groups.map((group) => group.toString(16));
  if (length < 2) return hex.join(":");
  return `${hex.slice(0, start).join(":")}::${hex.slice(start + length).join(":")}`;
}

/**
 * Derives an endpoint's MAC address from its IP address, so that it need not be distributed. Uses
 * Docker's scheme: 02:42 followed by the IPv4 address, or else by the last four bytes of the IPv6
 * address. Returns undefined without a valid address.
 */
export function hardwareAddress(addresses: readonly string[]): string | undefined {
  const bare = addresses.map(bareAddress);
  const chosen = bare.find((address) => !isIpv6(address)) ?? bare[0];
  const parsed = chosen === undefined ? undefined : parseIpAddress(chosen);
  if (parsed === undefined) return undefined;
  const bytes = [0x02, 0x42, ...parsed.slice(-4)];
  return bytes.map((byte) => byte.toString(16).padStart(2, "0")).join(":");
}

function isMapped(address: IpAddress): boolean {
  return (
    address.slice(0, 10).every((byte) => byte === 0) && address[10] === 0xff && address[11] === 0xff
  );
}

function byteAt(address: IpAddress, at: number): number {
  return address[at] ?? 0;
}

/** On a tie, returns the first run. */
function longestZeros(groups: readonly number[]): { start: number; length: number } {
  let best = { start: 0, length: 0 };
  let start = 0;
  for (const [at, group] of [...groups, 1].entries()) {
    if (group === 0) continue;
    if (at - start > best.length) best = { start, length: at - start };
    start = at + 1;
  }
  return best;
}
