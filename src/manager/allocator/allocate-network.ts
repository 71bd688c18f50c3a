import { itemAt } from "../../base/assert.ts";
import { err, ok, type Result } from "../../base/result.ts";
import {
  IPAMConfig_AddressFamily,
  makeDriver,
  makeIPAMConfig,
  makeIPAMOptions,
  type Cluster,
  type IPAMConfig,
  type Network,
  type Node,
} from "../../model/generated/types.ts";
import {
  baseOf,
  containsIp,
  formatIp,
  formatSubnet,
  isIpv4,
  overlap,
  parseIpAddress,
  parseIpSubnet,
  plusIp,
  type IpSubnet,
  isReservedIpv6,
} from "../../model/ip-address.ts";
import { dataPathAddressOf } from "../../model/labels/data-path.ts";
import { vxlanIdsOf, VXLAN_IDS_OPTION } from "../../model/overlay-options.ts";
import { isNodeLocal } from "./attachments.ts";
import { derivedSubnetOf } from "../../model/labels/derived-ipv6.ts";
import { LABELS } from "../../model/labels/table.ts";
import { disablesIpv4, ipv6OnlyRefusal } from "./ipv6-only.ts";
import { withEncryption } from "../../model/labels/encryption.ts";

/** Docker's default for `--default-addr-pool`. Source: swarmkit. */
const DEFAULT_POOLS = ["10.0.0.0/8"];
const DEFAULT_SUBNET_SIZE = 24;
const IPV6_SUBNET_SIZE = 64;

/** Lower ids are reserved for manual assignment. Source: moby libnetwork overlay. */
const FIRST_VXLAN_ID = 4096;
const LAST_VXLAN_ID = 2 ** 24 - 1;

/** A subnet needs room for its gateway, a node and a task. */
const MIN_HOST_BITS = 3;

type PoolSettings = Pick<Cluster, "id" | "defaultAddressPool" | "subnetSize"> &
  Partial<Pick<Cluster, "spec">>;

/**
 * Allocates subnets, gateways and VXLAN ids, as requested in the spec or else from the free ranges.
 * Subnets must not overlap other networks or contain a node's address, which would make that node
 * unreachable. The error names the invalid field or the exhausted resource.
 */
export function allocateNetwork(
  network: Network,
  others: readonly Network[],
  cluster: PoolSettings | undefined,
  nodes: readonly Node[],
): Result<Network, string> {
  const refusal = disablesIpv4(network) ? ipv6OnlyRefusal(network, nodes) : undefined;
  // The text before the colon is Docker's.
  if (refusal !== undefined)
    return err(`IPv4 cannot be disabled in a Swarm scoped network: ${refusal}`);
  if (isNodeLocal(network)) {
    const driverState = makeDriver({ name: network.spec.driverConfig?.name ?? "" });
    return ok({ ...network, driverState });
  }
  const usedSubnets = [
    ...others.flatMap((other) => (other.id === network.id ? [] : subnetsOf(other))),
    ...nodes.flatMap(addressesOfNode),
  ];
  const configs = chooseConfigs(network, usedSubnets, cluster);
  if (!configs.ok) return configs;
  const ids = chooseVxlanIds(network, others, Math.max(1, configs.value.filter(isVersion4).length));
  if (!ids.ok) return ids;
  const derived = chooseDerivedSubnet(network, configs.value, usedSubnets, cluster);
  if (!derived.ok) return derived;
  const { spec } = network;
  const allocated = {
    ...network,
    ipam: makeIPAMOptions({
      driver: makeDriver({
        ...spec.ipam?.driver,
        name: nonEmpty(spec.ipam?.driver?.name) ?? "default",
      }),
      configs: configs.value,
    }),
    driverState: makeDriver({
      name: "overlay",
      options: {
        ...spec.driverConfig?.options,
        ...derived.value,
        [VXLAN_IDS_OPTION]: ids.value.join(","),
      },
    }),
  };
  return ok(withEncryption(allocated, cluster));
}

interface UsedSubnet {
  readonly subnet: IpSubnet;
  readonly owner: string;
  /** Set if the owner is a node. The subnet is then the node's single address. */
  readonly isNode?: true;
}

function addressesOfNode(node: Node): readonly UsedSubnet[] {
  const owner = nonEmpty(node.description?.hostname) ?? node.id;
  return [...new Set([node.status.addr, dataPathAddressOf(node)])].flatMap((text) => {
    const address = parseIpAddress(text);
    return address ? [{ subnet: { address, prefixBits: 128 }, owner, isNode: true }] : [];
  });
}

function subnetsOf({ spec, ipam, driverState }: Network): readonly UsedSubnet[] {
  const owner = spec.annotations.name;
  const allocated = ipam?.configs.map(({ subnet }) => subnet) ?? [];
  return [...allocated, derivedSubnetOf(driverState) ?? ""].flatMap((text) => {
    const subnet = parseIpSubnet(text);
    return subnet ? [{ subnet, owner }] : [];
  });
}

/** The proxy would believe a container there about its clients. It removes networks from wider ranges itself. */
function trustedSubnets(cluster: PoolSettings | undefined): readonly UsedSubnet[] {
  const labels = cluster?.spec?.annotations.labels;
  const isNarrow = ({ address, prefixBits }: IpSubnet): boolean =>
    prefixBits >= (isIpv4(address) ? 96 + sizeOf(cluster) : IPV6_SUBNET_SIZE);
  return [LABELS.trustedProxies, LABELS.proxyProtocolSenders]
    .flatMap((row) => row.read(labels) ?? [])
    .flatMap((text) => parseIpSubnet(text) ?? [])
    .flatMap((subnet) => (isNarrow(subnet) ? { subnet, owner: "a trusted proxy" } : []));
}

function chooseConfigs(
  network: Network,
  usedSubnets: readonly UsedSubnet[],
  cluster: PoolSettings | undefined,
): Result<readonly IPAMConfig[], string> {
  const { spec } = network;
  const chosen: IPAMConfig[] = [];
  const inUse = [...usedSubnets];
  for (const requested of spec.ipam?.configs ?? []) {
    const config =
      requested.subnet === ""
        ? fromPools(requested, inUse, cluster)
        : checkRequestedSubnet(requested, inUse);
    if (!config.ok) return config;
    chosen.push(config.value);
    const subnet = parseIpSubnet(config.value.subnet);
    if (subnet) inUse.push({ subnet, owner: "the network itself" });
  }
  if (!chosen.some(isVersion4) && !disablesIpv4(network)) {
    const config = fromPools(makeIPAMConfig(), inUse, cluster);
    if (!config.ok) return config;
    chosen.unshift(config.value);
  }
  if (spec.ipv6Enabled && chosen.every(isVersion4)) {
    const config = fromIpv6Pools(inUse, cluster);
    if (!config.ok) return config;
    chosen.push(config.value);
  }
  return ok(chosen);
}

/** Returns the driver option that records the subnet, if the spec requests one. */
function chooseDerivedSubnet(
  { spec }: Network,
  configs: readonly IPAMConfig[],
  inUse: readonly UsedSubnet[],
  cluster: PoolSettings | undefined,
): Result<Readonly<Record<string, string>>, string> {
  const requested = spec.driverConfig?.options[LABELS.ipv6.key];
  if (requested === undefined) return ok({});
  if (requested !== "auto" || !spec.ingress || !configs.every(isVersion4)) {
    return err(
      `option ${LABELS.ipv6.key}: use the value "auto", with --ingress and without --ipv6 or an IPv6 subnet`,
    );
  }
  const pooled = fromIpv6Pools(inUse, cluster);
  const subnet = pooled.ok ? parseIpSubnet(pooled.value.subnet) : undefined;
  // The last /64 of the pools is left for the user's networks.
  const hasSpare =
    subnet !== undefined && fromIpv6Pools([...inUse, { subnet, owner: "ingress" }], cluster).ok;
  const config = hasSpare
    ? pooled
    : fromIpv6Pools(inUse, cluster && { ...cluster, defaultAddressPool: [] });
  return config.ok ? ok({ [LABELS.ipv6.key]: config.value.subnet }) : config;
}

function checkRequestedSubnet(
  requested: IPAMConfig,
  inUse: readonly UsedSubnet[],
): Result<IPAMConfig, string> {
  const subnet = parseIpSubnet(requested.subnet);
  if (!subnet) return err(`ipam configuration: invalid subnet ${requested.subnet}`);
  if (subnet.prefixBits > 128 - MIN_HOST_BITS) {
    return err(`ipam configuration: subnet ${requested.subnet} is too small for a network`);
  }
  if (isReservedIpv6(subnet)) {
    return err(
      `ipam configuration: subnet ${requested.subnet} has link-local, multicast or loopback addresses: choose one in fd00::/8`,
    );
  }
  const conflict = inUse.find((other) => overlap(other.subnet, subnet));
  if (conflict?.isNode) {
    return err(
      `ipam configuration: subnet ${requested.subnet} contains the address ${formatIp(conflict.subnet.address)} of node ` +
        `${conflict.owner}, which would be cut off: choose another subnet`,
    );
  }
  if (conflict) {
    const text = formatSubnet(conflict.subnet);
    return err(
      `ipam configuration: subnet ${requested.subnet} overlaps with ${text} of ${conflict.owner}`,
    );
  }
  const range = requested.range === "" ? undefined : parseIpSubnet(requested.range);
  if (requested.range !== "" && (!range || !containsIp(subnet, range.address))) {
    return err(`ipam configuration: range ${requested.range} is not in subnet ${requested.subnet}`);
  }
  for (const text of [requested.gateway, ...Object.values(requested.reserved)]) {
    const address = parseIpAddress(text);
    if (text === "" || (address && containsIp(subnet, address))) continue;
    return err(`ipam configuration: address ${text} is not in subnet ${requested.subnet}`);
  }
  return withGateway(requested, subnet);
}

/** The gateway defaults to the first host address of the subnet. */
function withGateway(requested: IPAMConfig, subnet: IpSubnet): Result<IPAMConfig, string> {
  const gateway = plusIp(baseOf(subnet), 1);
  if (!gateway) return err(`ipam configuration: invalid subnet ${requested.subnet}`);
  return ok({
    ...requested,
    family: familyOf(subnet),
    subnet: formatSubnet(subnet),
    gateway: requested.gateway === "" ? formatIp(gateway) : requested.gateway,
  });
}

/** Picks the first unused subnet from the cluster's address pools. */
function fromPools(
  requested: IPAMConfig,
  inUse: readonly UsedSubnet[],
  cluster: PoolSettings | undefined,
): Result<IPAMConfig, string> {
  const declared = cluster?.defaultAddressPool.filter((pool) => !pool.includes(":")) ?? [];
  const pools = declared.length > 0 ? declared : DEFAULT_POOLS;
  const prefixBits = 96 + sizeOf(cluster);
  const avoided = [...inUse, ...trustedSubnets(cluster)];
  for (const text of pools) {
    const pool = parseIpSubnet(text);
    const subnet = pool && firstFree(pool, Math.max(prefixBits, pool.prefixBits), avoided);
    if (subnet) return withGateway(requested, subnet);
  }
  return err(
    `no subnet is free in the cluster's address pools (${pools.join(", ")}): ` +
      "remove networks, or specify a subnet",
  );
}

function sizeOf(cluster: PoolSettings | undefined): number {
  const size = cluster?.subnetSize ?? 0;
  return size > 0 ? size : DEFAULT_SUBNET_SIZE;
}

function nonEmpty(text: string | undefined): string | undefined {
  return text === "" ? undefined : text;
}

/**
 * Skips whole used subnets, so the number of steps depends on the networks, not on the pool size.
 */
function firstFree(
  pool: IpSubnet,
  prefixBits: number,
  inUse: readonly UsedSubnet[],
): IpSubnet | undefined {
  let address = baseOf(pool);
  for (;;) {
    const candidate: IpSubnet = { address, prefixBits };
    if (!containsIp(pool, address)) return undefined;
    const conflict = inUse.find(({ subnet }) => overlap(subnet, candidate));
    if (!conflict) return candidate;
    // Subnets are aligned to their size, so continue after the larger of the two.
    const bits = Math.min(prefixBits, conflict.subnet.prefixBits);
    const next = plusIp(baseOf({ address, prefixBits: bits }), 2 ** (128 - bits));
    if (!next) return undefined;
    address = next;
  }
}

/** Picks a /64 from the cluster's IPv6 pools, or else from its unique local prefix. Source: RFC 4193. */
function fromIpv6Pools(
  inUse: readonly UsedSubnet[],
  cluster: PoolSettings | undefined,
): Result<IPAMConfig, string> {
  const global = globalIdOf(cluster?.id ?? "");
  const uniqueLocal: IpSubnet = {
    address: [0xfd, ...global, ...new Array<number>(10).fill(0)],
    prefixBits: 48,
  };
  const declared = (cluster?.defaultAddressPool ?? []).flatMap((text) =>
    text.includes(":") ? (parseIpSubnet(text) ?? []) : [],
  );
  const pools = declared.length > 0 ? declared : [uniqueLocal];
  const avoided = [...inUse, ...trustedSubnets(cluster)];
  for (const pool of pools) {
    const subnet = firstFree(pool, IPV6_SUBNET_SIZE, avoided);
    if (subnet) return withGateway(makeIPAMConfig(), subnet);
  }
  return err(
    `no IPv6 subnet is free in the cluster's address pools (${pools.map(formatSubnet).join(", ")}): remove networks, or specify a subnet`,
  );
}

/** Derives the 40-bit global id of the prefix from the random cluster id. */
function globalIdOf(clusterId: string): readonly number[] {
  const bytes = [0, 0, 0, 0, 0];
  for (let at = 0; at < clusterId.length; at++) {
    const slot = at % bytes.length;
    bytes[slot] = (itemAt(bytes, slot) * 36 + clusterId.charCodeAt(at)) % 256;
  }
  return bytes;
}

function chooseVxlanIds(
  network: Network,
  others: readonly Network[],
  count: number,
): Result<readonly number[], string> {
  const owners = new Map<number, string>();
  for (const other of others) {
    if (other.id === network.id) continue;
    for (const id of vxlanIdsOf(other.driverState)) {
      owners.set(id, other.spec.annotations.name);
    }
  }
  const ids = [...vxlanIdsOf(network.spec.driverConfig)];
  for (const id of ids) {
    const owner = owners.get(id);
    if (owner !== undefined) return err(`VXLAN id ${id} is in use by network ${owner}`);
  }
  for (let id = FIRST_VXLAN_ID; ids.length < count && id <= LAST_VXLAN_ID; id++) {
    if (!owners.has(id) && !ids.includes(id)) ids.push(id);
  }
  return ids.length < count ? err("no VXLAN id is free: remove networks") : ok(ids);
}

function familyOf(subnet: IpSubnet): IPAMConfig_AddressFamily {
  return isIpv4(baseOf(subnet)) ? IPAMConfig_AddressFamily.IPV4 : IPAMConfig_AddressFamily.IPV6;
}

function isVersion4({ subnet }: IPAMConfig): boolean {
  return !subnet.includes(":");
}
