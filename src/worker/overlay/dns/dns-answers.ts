import { containsIp, formatIp, parseIpAddress, parseIpSubnet } from "../../../model/ip-address.ts";
import { bareAddress, isIpv6 } from "../addresses.ts";
import { RecordType, type DnsRecord, type Query } from "./dns-message.ts";
import type { NameResolution, OverlayNames } from "./overlay-names.ts";

/**
 * Resolves a query on the client's networks. Returns undefined if the query must be forwarded, and
 * no records if the name exists but has none of this type. `rotation` selects the first record, for
 * round robin. `stack` and `ownTaskId` are the client's.
 */
export function answerFrom(
  names: OverlayNames,
  networkIds: readonly string[],
  { name, type }: Pick<Query, "name" | "type">,
  rotation: number,
  stack?: string,
  ownTaskId?: string,
): readonly DnsRecord[] | undefined {
  const find = (each: string): NameResolution | undefined =>
    names.find(networkIds, each, stack, ownTaskId);
  if (type === RecordType.PTR) return pointers(names, networkIds, name);
  if (type === RecordType.SRV) return services(find, name, rotation);
  const resolution = find(name);
  if (resolution === undefined) return undefined;
  return addressRecords(resolution.addresses, { name, type }, rotation);
}

/** Returns a record for each address of the requested family. */
export function addressRecords(
  all: readonly string[],
  { name, type }: Pick<Query, "name" | "type">,
  rotation: number,
): readonly DnsRecord[] {
  const addresses = all.filter((address) => {
    if (type === RecordType.ANY) return true;
    return isIpv6(address) ? type === RecordType.AAAA : type === RecordType.A;
  });
  return rotated(addresses, rotation).map((address) => ({ type: "address", name, address }));
}

/** True for a PTR query of an address on the client's networks, which no other nameserver knows. */
export function isOverlayPointer(
  names: OverlayNames,
  networkIds: readonly string[],
  { name, type }: Pick<Query, "name" | "type">,
): boolean {
  const address = type === RecordType.PTR ? parseIpAddress(reversedAddress(name) ?? "") : undefined;
  if (address === undefined) return false;
  return networkIds
    .flatMap((id) => names.subnetsOf(id))
    .flatMap((each) => parseIpSubnet(each) ?? [])
    .some((subnet) => containsIp(subnet, address));
}

function pointers(
  names: OverlayNames,
  networkIds: readonly string[],
  name: string,
): readonly DnsRecord[] | undefined {
  const address = reversedAddress(name);
  const found = address === undefined ? [] : names.reverse(networkIds, address);
  return found.length === 0
    ? undefined
    : found.map((target) => ({ type: "pointer", name, target }));
}

/** Resolves SRV names: `_80._tcp.web` for one port, or `web` for all known ports. */
function services(
  find: (name: string) => NameResolution | undefined,
  name: string,
  rotation: number,
): readonly DnsRecord[] | undefined {
  const [, port, rest] = /^_([^.]+)\._(?:tcp|udp|sctp)\.(.+)$/.exec(name) ?? [];
  const resolution = find(rest ?? name);
  if (resolution === undefined) return undefined;
  const ports = portsOf(resolution, port);
  return rotated(resolution.targets, rotation).flatMap((target) =>
    ports.map((each): DnsRecord => ({ type: "service", name, target: target.name, port: each })),
  );
}

function portsOf({ ports }: NameResolution, portLabel: string | undefined): readonly number[] {
  const number = /^\d{1,5}$/.test(portLabel ?? "") ? Number(portLabel) : 0;
  if (number > 0 && number < 65_536) return [number];
  return [...new Set(ports.map(({ target }) => target))];
}

function rotated<T>(items: readonly T[], rotation: number): readonly T[] {
  const at = items.length === 0 ? 0 : rotation % items.length;
  return [...items.slice(at), ...items.slice(0, at)];
}

/** Parses the address in an in-addr.arpa or ip6.arpa name. */
function reversedAddress(name: string): string | undefined {
  const ipv4 = name.endsWith(".in-addr.arpa") ? name.slice(0, -".in-addr.arpa".length) : undefined;
  if (ipv4 !== undefined) {
    const text = ipv4.split(".").reverse().join(".");
    return parseIpAddress(text) && bareAddress(text);
  }
  if (!name.endsWith(".ip6.arpa")) return undefined;
  const digits = name.slice(0, -".ip6.arpa".length).split(".").reverse();
  if (digits.length !== 32 || !digits.every((digit) => /^[0-9a-f]$/.test(digit))) return undefined;
  const bytes = Array.from({ length: 16 }, (_, at) =>
    Number.parseInt(digits.slice(2 * at, 2 * at + 2).join(""), 16),
  );
  return formatIp(bytes);
}
