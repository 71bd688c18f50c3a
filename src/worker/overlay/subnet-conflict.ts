import {
  containsIp,
  parseIpAddress,
  parseIpSubnet,
  type IpAddress,
  type IpSubnet,
} from "../../model/ip-address.ts";

/** An address that this node has, or cannot do without. */
export interface VitalAddress {
  readonly address: string;
  /** As in "the default gateway". */
  readonly role: string;
}

export interface HostRoute {
  /** In CIDR notation. */
  readonly subnet: string;
  readonly device: string;
}

/** What bridges on a node may collide with. Text that is no address or subnet is ignored. */
export interface HostNetworking {
  readonly vital: readonly VitalAddress[];
  readonly managers: readonly string[];
  readonly nodes: readonly string[];
  readonly routes: readonly HostRoute[];
}

export interface SubnetConflict {
  /** Whether a bridge cuts the node off. Otherwise a few containers or machines are out of its reach. */
  readonly cutsOff: boolean;
  /** As in "subnet 10.0.0.0/24 contains 10.0.0.1, the default gateway". */
  readonly reason: string;
}

interface ParsedAddress {
  readonly value: IpAddress;
  readonly text: string;
}

/** Compares subnets of networks with the surroundings of one node. */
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
   * Why the node must not create a bridge with these subnets; undefined where it may. The most specific route wins: a
   * bridge takes over a part of a wider route, which is no conflict while the node needs no address there, and loses a
   * part of its own subnet to a route that is as specific or more.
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
    // The others must have a majority, or none of them leads.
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
