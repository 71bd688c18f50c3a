import { BlockList } from "node:net";
import { ipv6Of } from "../rig/network.ts";
import { cellsOf, SOURCE_NAMES } from "./cells.ts";
import { OUTSIDE_ADDRESSES, OUTSIDE_ZONE } from "./dns-wire.ts";
import { PORTS, PREFIXES, secondAddressOf } from "./scene.ts";
import type { Endpoint, NetworkName, Scene, SceneNode } from "./scene.ts";
import type { Call, Station } from "./station.ts";
import type { Cell, Family, Target } from "./table.ts";

/** One call that checks a cell. A cell has a probe from each node, and one per address and backend. */
export interface Probe {
  readonly cell: Cell;
  readonly from: Station;
  /** Undefined if the target has no such address, which counts as closed. */
  readonly call: Call | undefined;
  /** The answer if the cell is open. */
  readonly answer: string;
  /** The socket or name behind the call. Some probe must reach it, or "closed" proves nothing. */
  readonly listener: string;
}

interface Context {
  readonly scene: Scene;
  readonly family: Family;
  readonly source: Endpoint;
  /** The node of the source, and the node that it calls. */
  readonly home: SceneNode | undefined;
  readonly node: SceneNode;
  readonly id: string;
}

/** The addresses or names to call. */
const DESTINATIONS: Record<Target, (context: Context) => readonly string[]> = {
  task: ({ node, family }) => addressesOn(node.endpoints.target, "front", family),
  vip: ({ node, family }) => within(node.virtualIps.target, "front", family),
  ingressTask: ({ node, family }) => addressesOn(node.endpoints.target, "ingress", family),
  ingressVip: ({ node, family }) => within(node.virtualIps.target, "ingress", family),
  internalTask: ({ node, family }) => addressesOn(node.endpoints.internal, "vault", family),
  internalVip: ({ node, family }) => within(node.virtualIps.internal, "vault", family),
  advertised: ({ node: { host }, family }) => [family === 4 ? host.address : ipv6Of(host)],
  secondary: ({ node, family }) => [secondAddressOf(node.host, family)],
  gateway: gatewaysOf,
  docker0: ({ node }) =>
    node.endpoints.host.addresses.flatMap((each) =>
      each.device === "docker0" ? each.address : [],
    ),
  loopback: ({ family }) => [family === 4 ? "127.0.0.1" : "::1"],
  unpublished: (context) => DESTINATIONS.advertised(context),
  lan: ({ scene: { lan }, family }) => [family === 4 ? lan.address : ipv6Of(lan)],
  serviceName: ({ node }) => [`target-${node.host.name}`],
  tasksName: ({ node }) => [`tasks.target-${node.host.name}`],
  internalName: ({ node }) => [`internal-${node.host.name}`],
  outsideName: ({ id }) => [`${id}.${OUTSIDE_ZONE}`],
};

/** Names resolve to the addresses of these targets. */
const RESOLVED: Partial<Record<Target, (context: Context) => readonly string[]>> = {
  serviceName: DESTINATIONS.vip,
  tasksName: DESTINATIONS.task,
  internalName: DESTINATIONS.internalVip,
  outsideName: ({ family }) => [OUTSIDE_ADDRESSES[family]],
};

export function probesOf(scene: Scene): Probe[] {
  let count = 0;
  return SOURCE_NAMES.flatMap((name) =>
    (name === "outside" ? [undefined] : scene.nodes).flatMap((home) => {
      const source = home && name !== "outside" ? home.endpoints[name] : scene.outside;
      return cellsOf(name).flatMap((cell) =>
        scene.nodes
          .filter((node) => (node === home) === (cell.placement === "same"))
          .flatMap((node) => {
            const id = `probe${++count}`;
            return probesOfCell(cell, { scene, family: cell.family, source, home, node, id });
          }),
      );
    }),
  );
}

function probesOfCell(cell: Cell, context: Context): Probe[] {
  const { protocol, family } = cell;
  const found = DESTINATIONS[cell.target](context);
  const destinations = found.length > 0 ? found : [undefined];
  return destinations
    .flatMap((to) => listenersOf(cell, context).map((listener) => ({ to, ...listener })))
    .map(({ to, port, answer, socket }, index) => {
      const id = index === 0 ? context.id : `${context.id}-${index}`;
      const call = to === undefined ? undefined : { id, protocol, family, to, port };
      const listener = `${answer} ${socket} ${protocol}${family}`;
      return { cell, from: context.source.station, call, answer, listener };
    });
}

/** Returns the port to call, the expected answer, and the port on which the answering station listens. */
function listenersOf(
  { target, port }: Cell,
  context: Context,
): readonly { port: number; answer: string; socket: number }[] {
  const { scene, node } = context;
  if (port === "mesh")
    return scene.nodes.map(({ meshPort, endpoints }) => ({
      port: meshPort,
      answer: endpoints.target.station.name,
      socket: PORTS.published,
    }));
  const socket = PORTS[port === "host-mode" ? "published" : port];
  const task = node.endpoints[target.startsWith("internal") ? "internal" : "target"];
  const machine = target === "lan" ? scene.outside : node.endpoints.host;
  const { name } = (port === "host" ? machine : task).station;
  return [{ port: PORTS[port], answer: RESOLVED[target]?.(context).join() ?? name, socket }];
}

function within(addresses: readonly string[], network: NetworkName, family: Family): string[] {
  const prefix = PREFIXES[network][family];
  return addresses.filter((address) => prefix !== undefined && address.startsWith(prefix));
}

/** Finds the device by its IPv4 address, because the IPv6 prefix of `ingress` is random. */
function addressesOn({ addresses }: Endpoint, network: NetworkName, family: Family): string[] {
  const device = addresses.find(({ address }) => address.startsWith(PREFIXES[network][4]))?.device;
  return addresses.flatMap((each) =>
    each.device === device && each.family === family ? each.address : [],
  );
}

/** Bridges such as `docker0` have the same address on every node, which then means the source's own node. */
function gatewaysOf({ source, home, node, family }: Context): string[] {
  const type = family === 4 ? "ipv4" : "ipv6";
  const subnets = new BlockList();
  for (const each of source.addresses)
    if (each.family === family) subnets.addSubnet(each.address, each.prefixLength, type);
  const addressesOf = (each: SceneNode | undefined): string[] =>
    each?.endpoints.host.addresses.map(({ address }) => address) ?? [];
  const shadowed = node === home ? [] : addressesOf(home);
  return addressesOf(node).filter((each) => subnets.check(each, type) && !shadowed.includes(each));
}
