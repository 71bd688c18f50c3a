import {
  containsIp,
  parseIpAddress,
  parseIpSubnet,
  type IpAddress,
  type IpSubnet,
} from "../../model/ip-address.ts";

/** An address that this node owns or must be able to reach. */
export interface VitalAddress {
  readonly address: string;
  /** Description for messages, such as "the default gateway". */
  readonly role: string;
}

export interface HostRoute {
  /** In CIDR notation; a default route is 0.0.0.0/0 or ::/0. */
  readonly subnet: string;
  readonly device: string;
  readonly gateway?: string | undefined;
  /** Undefined for the main table. */
  readonly table?: string | undefined;
  readonly metric?: number | undefined;
  /** Preferred source address. */
  readonly source?: string | undefined;
  /** True if the gateway is on the device's link, whatever its address. */
  readonly isOnLink?: boolean | undefined;
}

/** Addresses and routes that an overlay subnet can conflict with. Invalid entries are ignored. */
export interface HostNetworking {
  readonly vital: readonly VitalAddress[];
  readonly managers: readonly string[];
  readonly nodes: readonly string[];
  readonly routes: readonly HostRoute[];
}

export interface SubnetConflict {
  /**
   * True if a bridge would cut the node off. Otherwise only some containers or machines become
   * unreachable.
   */
  readonly cutsOff: boolean;
  /** For example, "subnet 10.0.0.0/24 contains 10.0.0.1, the default gateway". */
  readonly reason: string;
}

interface ParsedAddress {
  readonly value: IpAddress;
  readonly text: string;
}

/** Checks overlay subnets against the addresses and routes of one node. */
export class SubnetComparison {
  readonly #vital: readonly ParsedAddress[];
  readonly #managers: readonly ParsedAddress[];
  readonly #nodes: readonly ParsedAddress[];
  readonly #routes: readonly { readonly value: IpSubnet; readonly text: string }[];

  constructor({ vital, managers, nodes, routes }: HostNetworking) {
    this.#vital = vital.flatMap(parseAddress);
    this.#managers = managers.flatMap((address) => parseAddress({ address, role: "a manager" }));
    this.#nodes = nodes.flatMap((address) => parseAddress({ address, role: "another node" }));
    this.#routes = routes.flatMap(({ subnet, device }) => {
      const value = parseIpSubnet(subnet);
      return value ? [{ value, text: `the route ${subnet} of ${device}` }] : [];
    });
  }

  /**
   * Returns the conflict that a bridge with these subnets would cause, if any. The most specific
   * route wins. A wider existing route is therefore harmless unless the node needs an address in
   * the subnet, but an equal or narrower route takes traffic from the bridge.
   */
  conflictOf(subnets: readonly string[]): SubnetConflict | undefined {
    const parsed = subnets.flatMap((text) => {
      const value = parseIpSubnet(text);
      return value ? [{ value, text }] : [];
    });
    const within = (addresses: readonly ParsedAddress[]): readonly string[] =>
      parsed.flatMap(({ value, text }) =>
        addresses
          .filter((address) => containsIp(value, address.value))
          .map((address) => `subnet ${text} contains ${address.text}`),
      );
    const [vital] = within(this.#vital);
    if (vital !== undefined) return { cutsOff: true, reason: vital };
    const managers = within(this.#managers);
    // The managers that stay reachable need a majority to elect a leader.
    const cutsOff = managers.length * 2 >= this.#managers.length;
    if (managers[0] !== undefined) return { cutsOff, reason: managers[0] };
    const [harmless] = [...within(this.#nodes), ...parsed.flatMap((each) => this.#routeIn(each))];
    return harmless === undefined ? undefined : { cutsOff: false, reason: harmless };
  }

  #routeIn({ value, text }: { value: IpSubnet; text: string }): readonly string[] {
    const found = this.#routes.find(
      (route) =>
        route.value.prefixBits >= value.prefixBits && containsIp(value, route.value.address),
    );
    return found ? [`subnet ${text} contains ${found.text}`] : [];
  }
}

function parseAddress({ address, role }: VitalAddress): readonly ParsedAddress[] {
  const value = parseIpAddress(address);
  return value ? [{ value, text: `${address}, ${role}` }] : [];
}
