import { createSocket } from "node:dgram";
import { once } from "node:events";
import { BlockList, isIP, isIPv6 } from "node:net";
import { hostOf, isUnspecified } from "../../base/notation/host-port.ts";
import { machineAddresses, type MachineAddress } from "./machine.ts";
import {
  CLUSTER_PORT,
  formatAddress,
  isLinkLocal,
  parseNodeIp,
  refuse,
  splitOptionalPort,
  withoutScheme,
} from "./notation.ts";

export { CLUSTER_PORT, type MachineAddress };

export interface ClusterAddresses {
  /** Listen address of the cluster port, as `host:port`. */
  readonly listen: string;
  /**
   * Address for other nodes to dial, as `host:port`. Undefined if only the peer can determine it.
   */
  readonly advertise: string | undefined;
}

/**
 * Resolves the listen and advertise addresses. `towardManager` is the source address of a joining
 * node's route to the cluster. The error texts are Docker's; its CLI appends the remedy.
 */
export function resolveAddresses(
  listenText: string,
  advertiseText: string,
  machine: readonly MachineAddress[],
  towardManager?: string,
): ClusterAddresses {
  if (listenText === "") refuse('invalid ListenAddr "": invalid empty address');
  const bare = withoutScheme(listenText);
  if (!/^[\w.:%[\]-]+$/.test(bare)) refuse(`could not parse listen address ${listenText}`);
  const { host, port } = splitOptionalPort(bare);
  const wanted = splitOptionalPort(advertiseText);
  // An interface with several addresses must listen on the advertised one.
  const preferred = parseNodeIp(wanted.host) ?? towardManager;
  const listenHost = host === "" ? "0.0.0.0" : resolveHost(host, machine, "listen", preferred);
  const listen = formatAddress(listenHost, port);
  if (advertiseText !== "") {
    const advertiseHost = resolveHost(wanted.host, machine, "advertise", towardManager);
    return { listen, advertise: formatAddress(advertiseHost, wanted.port ?? port) };
  }
  if (!isUnspecified(listenHost)) return { listen, advertise: listen };
  return { listen, advertise: formatAddress(defaultAddress(machine, towardManager), port) };
}

/** Interfaces of Docker and Skein, which other machines cannot reach. */
const CONTAINER_INTERFACE = /^(docker0|docker_gwbridge|br-[0-9a-f]{12}|sk[bw]\w+)$/;

/** Bridges of other container engines and of hypervisors. Only their guests reach them. */
const GUEST_BRIDGE = /^(virbr|podman|cni|cni-podman|lx[cd]br|incusbr)\d+$/;

/** True if other machines can reach this one by an IPv6 address that is not link-local. */
export function hasOwnIpv6(machine: readonly MachineAddress[]): boolean {
  return machine.some(
    ({ family, internal, address, interface: name }) =>
      family === "IPv6" && !internal && !isLinkLocal(address) && !CONTAINER_INTERFACE.test(name),
  );
}

/** Returns `towardManager`, or else the only external address. Throws if neither exists. */
function defaultAddress(machine: readonly MachineAddress[], towardManager?: string): string {
  const external = machine.filter(
    ({ internal, address, interface: name }) =>
      !internal && !address.startsWith("169.254.") && !CONTAINER_INTERFACE.test(name),
  );
  const uplinks = external.filter(
    ({ address, interface: name }) =>
      address === towardManager || !(GUEST_BRIDGE.test(name) || isLinkLocal(address)),
  );
  const candidates = ofPreferredFamily(uplinks.length > 0 ? uplinks : external, towardManager);
  // A single address is the better choice if the route uses a loopback or privacy address.
  if (towardManager !== undefined && candidates.length !== 1)
    return stableAddress(towardManager, external);
  const [first, second] = preferUniqueLocal(candidates);
  if (!first) refuse("could not find the system's IP address", "noAddress");
  if (!second) return first.address;
  const where =
    first.interface === second.interface
      ? `interface ${first.interface} (${first.address} and ${second.address})`
      : `different interfaces (${first.address} on ${first.interface} and ${second.address} on ${second.interface})`;
  return refuse(
    `could not choose an IP address to advertise since this system has multiple addresses on ${where}`,
    "noAddress",
  );
}

/** Replaces a privacy address, which expires, with the stable address in its /64. */
function stableAddress(source: string, stable: readonly MachineAddress[]): string {
  if (!isIPv6(source) || stable.some(({ address }) => address === source)) return source;
  const subnet = new BlockList();
  subnet.addSubnet(source, 64, "ipv6");
  return stable.find(({ address }) => subnet.check(address, "ipv6"))?.address ?? source;
}

/** Prefers the family in which the node reaches its managers, by default IPv4. */
function ofPreferredFamily(
  addresses: readonly MachineAddress[],
  towardManager = "",
): readonly MachineAddress[] {
  const usable = addresses.filter(
    ({ address }) => !isLinkLocal(address) && !isUnspecified(address),
  );
  // DHCP clients fall back to 169.254.0.0/16 on a network without IPv4.
  const routable = usable.filter(
    ({ address }) => address === towardManager || !address.startsWith("169.254."),
  );
  const preferred = routable.filter(({ family }) => (family === "IPv6") === isIPv6(towardManager));
  return [preferred, routable].find(({ length }) => length > 0) ?? usable;
}

/** fc00::/7. Source: RFC 4193. */
const UNIQUE_LOCAL = /^f[cd][0-9a-f]{2}:/;

/** On an interface with both kinds, omits the global addresses, whose prefix the provider may change. */
function preferUniqueLocal(addresses: readonly MachineAddress[]): readonly MachineAddress[] {
  const local = addresses.filter(({ address }) => UNIQUE_LOCAL.test(address));
  return addresses.filter(
    (each) => local.includes(each) || !local.some((other) => other.interface === each.interface),
  );
}

/**
 * Returns the address that replaces `lost` on an interface: its only one of the same family and
 * scope. A private address is never replaced by a public one, which would expose the cluster port.
 */
export function replacementAddress(
  lost: string,
  name: string,
  machine: readonly MachineAddress[],
): string | undefined {
  const [first, second] = machine.filter(
    ({ interface: each, address }) =>
      each === name &&
      isIPv6(address) === isIPv6(lost) &&
      isPrivate(address) === isPrivate(lost) &&
      !isLinkLocal(address) &&
      !address.startsWith("169.254."),
  );
  return second ? undefined : first?.address;
}

/** Source: RFC 1918, RFC 6598. */
const PRIVATE_IPV4 =
  /^(10|192\.168|172\.(1[6-9]|2\d|3[01])|100\.(6[4-9]|[7-9]\d|1[01]\d|12[0-7]))\./;

function isPrivate(address: string): boolean {
  return PRIVATE_IPV4.test(address) || UNIQUE_LOCAL.test(address);
}

const INVALID_HOST = {
  listen: "listen address must be an IP address or network interface (with optional port number)",
  advertise:
    "advertise address must be a non-zero IP address or network interface (with optional port number)",
  dataPath:
    "data path address must be a non-zero IP address or network interface (without a port number)",
};

/** Resolves an IP address or interface name to an IP address in canonical form. */
export function resolveHost(
  host: string,
  machine: readonly MachineAddress[],
  purpose: keyof typeof INVALID_HOST,
  towardManager?: string,
): string {
  const ip = parseNodeIp(host);
  if (ip !== undefined && (purpose === "listen" || !isUnspecified(ip))) return ip;
  const ofInterface = machine.filter((each) => each.interface === host);
  const candidates = ofPreferredFamily(ofInterface, towardManager);
  const routed = stableAddress(towardManager ?? "", candidates);
  if (isIPv6(routed) && candidates.some(({ address }) => address === routed)) return routed;
  const [first, second] = preferUniqueLocal(candidates);
  if (!first) refuse(INVALID_HOST[purpose]);
  if (second) {
    refuse(
      `interface ${host} has more than one ${first.family} address (${first.address} and ${second.address})`,
    );
  }
  return first.address;
}

/** Resolves the listen and advertise addresses against this machine's interfaces. */
export function initAddresses(
  listenText: string,
  advertiseText: string,
): { readonly listen: string; readonly advertise: string } {
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machineAddresses());
  return { listen, advertise: advertise ?? listen };
}

/**
 * Like `initAddresses`, for a forced cluster. Returns undefined if the node keeps its addresses.
 * Clients send the default listen address when the flag is omitted.
 */
export function forcedAddresses(
  listenText: string,
  advertiseText: string,
  current: { readonly listenAddress: string; readonly advertiseAddress: string },
): ReturnType<typeof initAddresses> | undefined {
  if (advertiseText !== "") return initAddresses(listenText, advertiseText);
  if (listenText === "") return undefined;
  const next = initAddresses(listenText, hostOf(current.advertiseAddress));
  const { listen } = next;
  if ([current.listenAddress, `0.0.0.0:${CLUSTER_PORT}`].includes(listen)) return undefined;
  return isUnspecified(hostOf(listen)) ? next : { listen, advertise: listen };
}

/**
 * Like `initAddresses`, for a joining node. Call it before requesting a certificate: the cluster
 * records every node that it certifies, even if the join then fails.
 */
export async function joinAddresses(
  listenText: string,
  advertiseText: string,
  managers: readonly string[],
): Promise<{ readonly listen: string; readonly advertise: string }> {
  const sourceAddress = await sourceAddressFor(managers);
  const machine = machineAddresses();
  const { listen, advertise } = resolveAddresses(listenText, advertiseText, machine, sourceAddress);
  return { listen, advertise: advertise ?? listen };
}

/**
 * Returns the source address of the route to the first routable manager. Connecting a UDP socket
 * only consults the routing table and sends nothing.
 */
export async function sourceAddressFor(managers: readonly string[]): Promise<string | undefined> {
  for (const manager of managers) {
    const host = hostOf(manager) || manager; // The port may be left out.
    // A host name may resolve in either family.
    for (const version of isIP(host) === 0 ? [4, 6] : [isIP(host)]) {
      const address = await routeSource(host, version === 4 ? "udp4" : "udp6");
      if (address !== undefined && !isLinkLocal(address)) return address;
    }
  }
  return undefined;
}

async function routeSource(host: string, type: "udp4" | "udp6"): Promise<string | undefined> {
  const socket = createSocket(type);
  try {
    const connected = once(socket, "connect");
    socket.connect(CLUSTER_PORT, host);
    await connected;
    return socket.address().address;
  } catch {
    return undefined; // Joining through this manager will also fail, and that reports the error.
  } finally {
    socket.close();
  }
}
