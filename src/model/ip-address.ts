import { itemAt } from "../base/assert.ts";
import { equalBytes } from "../base/bytes/bytes.ts";
import { textBefore } from "../base/text.ts";

/**
 * Always 16 bytes. IPv4 is stored in mapped form (`::ffff:…`), so that both notations compare
 * equal.
 */
export type IpAddress = readonly number[];

const MAPPED_IPV4 = [0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff];

/** Parses an address without port or zone. Returns undefined if it is invalid. */
export function parseIpAddress(text: string): IpAddress | undefined {
  if (!text.includes(":")) {
    const bytes = parseIpv4(text);
    return bytes && [...MAPPED_IPV4, ...bytes];
  }
  return parseIpv6(text);
}

export interface IpSubnet {
  readonly address: IpAddress;
  /** Prefix length out of 128 bits: add 96 to an IPv4 prefix length. */
  readonly prefixBits: number;
}

/** Parses the address of `10.0.0.5/24`. The prefix length is optional. */
export function parseIpOfCidr(text: string): IpAddress | undefined {
  return parseIpAddress(textBefore(text, "/"));
}

/** Parses CIDR notation such as `10.0.0.0/8`. Returns undefined if it is invalid. */
export function parseIpSubnet(text: string): IpSubnet | undefined {
  const slash = text.indexOf("/");
  const prefix = text.slice(slash + 1);
  if (slash < 0 || !/^\d{1,3}$/.test(prefix)) return undefined;
  const address = parseIpAddress(text.slice(0, slash));
  const offset = text.includes(":") ? 0 : 96;
  const prefixBits = offset + Number(prefix);
  return address === undefined || prefixBits > 128 ? undefined : { address, prefixBits };
}

/** Returns the network address, with all host bits cleared. */
export function baseOf({ address, prefixBits }: IpSubnet): IpAddress {
  return address.map((byte, at) => byte & maskAt(prefixBits, at));
}

/** Returns the subnet's highest address. */
export function lastOf({ address, prefixBits }: IpSubnet): IpAddress {
  return address.map((byte, at) => byte | (0xff & ~maskAt(prefixBits, at)));
}

/** Returns undefined on overflow. */
export function plusIp(address: IpAddress, count: number): IpAddress | undefined {
  const sum = [...address];
  let rest = count;
  for (let at = sum.length - 1; at >= 0 && rest > 0; at--) {
    rest += itemAt(sum, at);
    sum[at] = rest % 256;
    rest = Math.floor(rest / 256);
  }
  return rest > 0 ? undefined : sum;
}

/** Returns `address - base`, or undefined if the result is outside [0, 2^31). */
export function distanceIp(base: IpAddress, address: IpAddress): number | undefined {
  let distance = 0;
  for (const [at, byte] of address.entries()) {
    distance = distance * 256 + byte - itemAt(base, at);
    if (Math.abs(distance) >= 2 ** 31) return undefined;
  }
  return distance < 0 ? undefined : distance;
}

export function isIpv4(address: IpAddress): boolean {
  return MAPPED_IPV4.every((byte, at) => byte === address[at]);
}

/** True if an IPv6 subnet overlaps the loopback, link-local or multicast addresses. */
export function isReservedIpv6(subnet: IpSubnet): boolean {
  if (isIpv4(baseOf(subnet))) return false;
  return ["::/127", "fe80::/10", "ff00::/8"]
    .flatMap((text) => parseIpSubnet(text) ?? [])
    .some((reserved) => overlap(reserved, subnet));
}

/** Uses dotted decimal for IPv4 and the RFC 5952 form for IPv6. */
export function formatIp(address: IpAddress): string {
  if (isIpv4(address)) return address.slice(12).join(".");
  const groups = Array.from(
    { length: 8 },
    (_, at) => (address[2 * at] ?? 0) * 256 + (address[2 * at + 1] ?? 0),
  );
  const [start, length] = longestZeros(groups);
  const hex = (part: readonly number[]): string =>
    part.map((group) => group.toString(16)).join(":");
  if (length < 2) return hex(groups);
  return `${hex(groups.slice(0, start))}::${hex(groups.slice(start + length))}`;
}

/** Returns the spelling that the kernel prints, or undefined if the address is invalid. */
export function canonicalIp(text: string): string | undefined {
  const address = parseIpAddress(text);
  return address && formatIp(address);
}

/** Formats CIDR notation with the host bits cleared, such as `10.0.0.0/24`. */
export function formatSubnet(subnet: IpSubnet): string {
  const base = baseOf(subnet);
  return `${formatIp(base)}/${subnet.prefixBits - (isIpv4(base) ? 96 : 0)}`;
}

export function overlap(left: IpSubnet, right: IpSubnet): boolean {
  return left.prefixBits <= right.prefixBits
    ? containsIp(left, right.address)
    : containsIp(right, left.address);
}

/** Returns the subnets that cover `subnet` except for `holes`. */
export function subtractSubnets(subnet: IpSubnet, holes: readonly IpSubnet[]): readonly IpSubnet[] {
  const inside = holes.filter((hole) => overlap(hole, subnet));
  if (inside.length === 0) return [subnet];
  if (inside.some(({ prefixBits }) => prefixBits <= subnet.prefixBits)) return [];
  return [baseOf(subnet), lastOf(subnet)].flatMap((address) =>
    subtractSubnets({ address, prefixBits: subnet.prefixBits + 1 }, inside),
  );
}

/** Finds the longest run of zero groups. The first run wins a tie. */
function longestZeros(groups: readonly number[]): readonly [start: number, length: number] {
  let best: readonly [number, number] = [0, 0];
  let start = 0;
  for (const [at, group] of groups.entries()) {
    if (group !== 0) start = at + 1;
    else if (at + 1 - start > best[1]) best = [start, at + 1 - start];
  }
  return best;
}

function maskAt(prefixBits: number, at: number): number {
  const bits = Math.min(8, Math.max(0, prefixBits - at * 8));
  return (0xff << (8 - bits)) & 0xff;
}

export function equalIp(left: IpAddress, right: IpAddress): boolean {
  return equalBytes(left, right);
}

export function containsIp({ address, prefixBits }: IpSubnet, candidate: IpAddress): boolean {
  return address.every((byte, at) => {
    const mask = maskAt(prefixBits, at);
    return (byte & mask) === ((candidate[at] ?? 0) & mask);
  });
}

function parseIpv4(text: string): readonly number[] | undefined {
  const parts = text.split(".");
  if (parts.length !== 4) return undefined;
  // Like Go, reject leading zeros, which could mean octal.
  if (!parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256)) {
    return undefined;
  }
  return parts.map(Number);
}

function parseIpv6(text: string): IpAddress | undefined {
  const halves = text.split("::");
  if (halves.length > 2) return undefined;
  const [head, tail] = halves.map((half, at) =>
    half === "" ? [] : parseGroups(half, at === halves.length - 1),
  );
  if (head === undefined) return undefined;
  if (halves.length === 1) return head.length === 16 ? head : undefined;
  if (tail === undefined || head.length + tail.length > 14) return undefined;
  return [...head, ...new Array<number>(16 - head.length - tail.length).fill(0), ...tail];
}

/** Parses 16-bit groups. An IPv6 address may end with an embedded IPv4 address. */
function parseGroups(text: string, isEnd: boolean): number[] | undefined {
  const bytes: number[] = [];
  const groups = text.split(":");
  for (const [at, group] of groups.entries()) {
    const ipv4 = isEnd && at === groups.length - 1 ? parseIpv4(group) : undefined;
    if (ipv4) {
      bytes.push(...ipv4);
      continue;
    }
    if (!/^[0-9a-fA-F]{1,4}$/.test(group)) return undefined;
    const value = Number.parseInt(group, 16);
    bytes.push(value >> 8, value & 0xff);
  }
  return bytes;
}
