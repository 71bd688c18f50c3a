// The specification of who reaches what. docs/network/reachability.md and reachability/reachability.test.ts are generated from it.

/** The columns. Every source except `outside` exists on both nodes. */
export const SOURCES = {
  target:
    "the target task itself, or a task like it on another node; both are on the overlay and on `ingress`",
  same: "a task on the target's overlay",
  standalone: "a container of `docker run` on the target's overlay",
  other: "a task on another overlay",
  ingress: "a task that publishes a port and has no other network",
  internal: "a task on an overlay created with `--internal`, which has no route to anything else",
  none: "a task without networks, which runs on the engine's default bridge",
  host: "a process of a node that runs a task on the called network",
  outside: "a machine on the LAN that routes the overlays' subnets to the nodes",
} as const;
export type Source = keyof typeof SOURCES;

/**
 * Ports of a task (`published` is the target of `mesh` and `host-mode`), ports of a node, and
 * port 53 of the source's own resolver.
 */
export type Port = "published" | "unpublished" | "mesh" | "host-mode" | "host" | "dns";
/** Whether the called address or name belongs to the source's own node. */
export type Placement = "same" | "other";
export type Protocol = "tcp" | "udp";
/** The IP version; for names, A or AAAA records. */
export type Family = 4 | 6;

/** `local` is open on the same node and closed on the other. `n/a` is not probed. */
export type Reach = "yes" | "no" | "local" | "n/a";

export interface Row {
  readonly title: string;
  readonly ports: readonly Port[];
  /** One word per source, in the order of `SOURCES`. */
  readonly reach: string;
  /** Set if the target exists in only one placement or IP version. */
  readonly placement?: Placement;
  readonly family?: Family;
}

const TASK: readonly Port[] = ["published", "unpublished"];
const NODE: readonly Port[] = ["mesh", "host-mode", "host"];
/** The containers that can reach their node. */
export const CONTAINERS: readonly Source[] = [
  "target",
  "same",
  "standalone",
  "other",
  "ingress",
  "none",
];
const DNS: readonly Port[] = ["dns"];

// prettier-ignore
export const TARGETS = {
  //                          target same  alone other ingr. int.  none  host  outside
  task:             { reach: "yes    yes   yes   no    no    no    no    yes   no ", ports: TASK, title: "task's overlay address" },
  vip:              { reach: "yes    yes   yes   no    no    no    no    no    no ", ports: TASK, title: "virtual IP" },
  ingressTask:      { reach: "local  no    no    no    no    no    no    yes   no ", ports: TASK, title: "task's `ingress` address" },
  ingressVip:       { reach: "local  no    no    no    no    no    no    no    no ", ports: TASK, title: "virtual IP on `ingress`", family: 4 },
  internalTask:     { reach: "no     no    no    no    no    yes   no    yes   no ", ports: ["unpublished"], title: "internal task's address" },
  internalVip:      { reach: "no     no    no    no    no    yes   no    no    no ", ports: ["unpublished"], title: "internal virtual IP" },
  advertised:       { reach: "yes    yes   yes   yes   yes   no    yes   yes   yes", ports: NODE, title: "node's advertised address" },
  secondary:        { reach: "yes    yes   yes   yes   yes   no    yes   yes   yes", ports: NODE, title: "node's second address" },
  gateway:          { reach: "yes    yes   yes   yes   yes   no    local n/a   n/a", ports: NODE, title: "node's address on the source's network" },
  docker0:          { reach: "yes    yes   yes   yes   yes   no    yes   yes   n/a", ports: NODE, title: "own node's `docker0` address", placement: "same", family: 4 },
  loopback:         { reach: "no     no    no    no    no    no    no    yes   n/a", ports: NODE, title: "host's 127.0.0.1 and ::1", placement: "same" },
  unpublished:      { reach: "no     no    no    no    no    no    no    no    no ", ports: ["unpublished"], title: "task's unpublished port at a node's address" },
  lan:              { reach: "yes    yes   yes   yes   yes   no    yes   yes   n/a", ports: ["host"], title: "machine on the LAN", placement: "other" },
  serviceName:      { reach: "yes    yes   yes   no    no    no    no    no    no ", ports: DNS, title: "DNS: service name" },
  tasksName:        { reach: "yes    yes   yes   no    no    no    no    no    no ", ports: DNS, title: "DNS: `tasks.NAME`" },
  internalName:     { reach: "no     no    no    no    no    yes   no    no    no ", ports: DNS, title: "DNS: internal service name" },
  outsideName:      { reach: "yes    yes   yes   yes   yes   no    yes   yes   yes", ports: DNS, title: "DNS: outside name", placement: "other" },
} as const satisfies Record<string, Row>;
export type Target = keyof typeof TARGETS;

export interface Cell {
  readonly source: Source;
  readonly target: Target;
  readonly port: Port;
  readonly placement: Placement;
  readonly protocol: Protocol;
  readonly family: Family;
}

/** Selects the cells that have one of the listed values in every field that is present. */
export type Selector = { readonly [Field in keyof Cell]?: readonly Cell[Field][] };

/** `varies` accepts both results, but no answer from the wrong listener. */
export type Expectation = "open" | "closed" | "varies";

/** Overrides the table for some cells. The last matching exception applies. */
export interface Exception {
  readonly cells: readonly Selector[];
  readonly are: Expectation;
  /** For the manual: the affected cells and the reason. */
  readonly text: string;
}

export const EXCEPTIONS: readonly Exception[] = [
  {
    cells: [
      {
        target: ["advertised", "secondary", "docker0"],
        source: CONTAINERS,
        port: ["host-mode"],
        protocol: ["udp"],
        placement: ["same"],
      },
      {
        target: ["secondary"],
        source: [...CONTAINERS, "host", "outside"],
        port: ["host-mode"],
        protocol: ["udp"],
        family: [6],
      },
    ],
    are: "varies",
    text: "UDP replies from a `mode=host` port can be lost, because the engine's `docker-proxy` sends them from another address than the one called. This affects containers on the same node, and IPv6 clients of a node's second address.\n  Let such containers use the service's name on a shared network, and such clients the node's advertised address.",
  },
  {
    cells: [
      { source: ["target", "ingress"], target: ["gateway"], port: ["mesh"], placement: ["other"] },
    ],
    are: "varies",
    text: "If a task calls a port of the routing mesh at host2's address on `ingress`, only tasks on host2 can answer, because host2 never sends a packet back into the tunnel that it came from. Call the advertised address of host2 instead.",
  },
  {
    cells: [{ source: ["none"], family: [6], port: NODE }],
    are: "closed",
    text: "A task without networks has no IPv6, unless you [enable it on the default bridge](../reference/networks.md#networks).",
  },
  {
    cells: [{ target: ["loopback"], port: ["mesh"], protocol: ["udp"], family: [6] }],
    are: "closed",
    text: "The routing mesh does not serve UDP on ::1, because Linux cannot route that address to a container.\n  A client on the host must use another of its addresses.",
  },
];
