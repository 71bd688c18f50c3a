import { err, ok, type Result } from "../../base/result.ts";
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
} from "../ip-address.ts";

/**
 * Service label with the host addresses and subnets on which ports are published. With a suffix, it
 * applies to some ports and overrides the plain label: `.5432`, `.8000-8010/udp`, or `.target-80/tcp`
 * for a port whose number the cluster chooses.
 */
export const PUBLISH_LABEL = "skein.publish";

/** Both limits bound the size of each node's nftables rules. */
export const MAX_PORT_ADDRESSES = 32;
export const MAX_PUBLISH_LABELS = 256;

type Labels = Readonly<Record<string, string>>;

/** A port as a spec requests it. */
export interface RequestedPort {
  /** tcp, udp or sctp */
  readonly protocol: string;
  /** Zero if the cluster or the engine chooses the number. */
  readonly published: number;
  readonly target: number;
}

interface PortSelector {
  readonly byTarget: boolean;
  readonly first: number;
  readonly last: number;
  /** Undefined selects all protocols. */
  readonly protocol: string | undefined;
}

export interface PublishRule {
  readonly label: string;
  readonly value: string;
  /** Undefined for the plain label. */
  readonly selector: PortSelector | undefined;
  /** Sorted canonical CIDRs; undefined for all addresses. Empty for an invalid value, which closes the port. */
  readonly subnets: readonly string[] | undefined;
}

const KEY = /^skein\.publish(?:\.(target-)?([1-9]\d*)(?:-([1-9]\d*))?(?:\/(tcp|udp|sctp))?)?$/;
const MAX_PORT = 65_535;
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

/** Thousands of tasks share one labels object. */
const cachedRules = new WeakMap<Labels, readonly PublishRule[]>();

/** Returns the rules of the labels with a valid key, sorted by key. */
export function publishRules(labels: Labels | undefined): readonly PublishRule[] {
  if (!labels) return [];
  const cached = cachedRules.get(labels);
  if (cached) return cached;
  const rules = Object.keys(labels)
    .filter((label) => label.startsWith(PUBLISH_LABEL))
    .sort()
    .flatMap((label) => ruleOf(label, labels[label] ?? "") ?? []);
  cachedRules.set(labels, rules);
  return rules;
}

export function isPublishLabel(label: string): boolean {
  return ruleOf(label, "") !== undefined;
}

function ruleOf(label: string, value: string): PublishRule | undefined {
  const match = KEY.exec(label);
  if (!match) return undefined;
  const [, target, from, to = from, protocol] = match;
  const [first, last] = [Number(from), Number(to)];
  if (last < first || last > MAX_PORT) return undefined;
  const selector =
    from === undefined ? undefined : { byTarget: target !== undefined, first, last, protocol };
  const parsed = parseHostSubnets(value);
  const subnets = parsed.ok ? parsed.value : [];
  const isAll = subnets.includes(ALL_IPV4) && subnets.includes(ALL_IPV6);
  return { label, value, selector, subnets: isAll ? undefined : subnets };
}

/** False for the plain label. */
export function selects({ selector }: PublishRule, port: RequestedPort): boolean {
  if (selector?.byTarget !== (port.published === 0)) return false;
  const number = selector.byTarget ? port.target : port.published;
  const isInRange = selector.first <= number && number <= selector.last;
  return isInRange && (selector.protocol ?? port.protocol) === port.protocol;
}

/** Returns the subnets of a port, or undefined if it is published on all addresses. */
export function hostSubnetsOf(
  labels: Labels | undefined,
  port: RequestedPort,
): readonly string[] | undefined {
  const rules = publishRules(labels);
  const rule = rules.find((each) => selects(each, port)) ?? rules.find((each) => !each.selector);
  return rule?.subnets;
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
