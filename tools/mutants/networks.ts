import { inModule, type Mutant } from "./mutant.ts";

/** Bugs in the allocator and in overlay networks. */
export const NETWORK_MUTANTS: readonly Mutant[] = [
  ...inModule(
    "manager/allocator/ports",
    [
      {
        name: "port allocated twice",
        bug: "A dynamic port may belong to another service.",
        find: " && isFree(protocol, number)",
        replace: "",
      },
      {
        name: "dynamic port changes",
        bug: "An update allocates a new dynamic port.",
        find: "resolvePorts(requested, before)",
        replace: "requested",
      },
    ],
    ["manager/allocator/allocate"],
  ),
  ...inModule(
    "manager/allocator/subnet-bitmap",
    [
      {
        name: "broadcast address allocated",
        bug: "A task gets the broadcast address.",
        find: "? size : size - 1",
        replace: "? size : size",
      },
      {
        name: "gateway allocated",
        bug: "A task gets the address of the gateway.",
        find: "[gateway, ...Object.values(reserved)]",
        replace: "Object.values(reserved)",
      },
      {
        name: "address never released",
        bug: "Released addresses stay allocated.",
        find: "this.#mark(offset, false);",
        replace: "",
      },
    ],
    ["manager/allocator/subnet-bitmap", "manager/allocator/address-allocator"],
  ),
  ...inModule(
    "worker/overlay/balancers",
    [
      {
        name: "traffic to unready tasks",
        bug: "Tasks that are not serving receive connections.",
        find: "endpoints.filter((each) => each[state])",
        replace: "endpoints",
      },
      {
        name: "remote task taken for local",
        bug: "Local-first routing includes other nodes.",
        find: "each.serving && each.nodeId === nodeId",
        replace: "each.serving",
      },
    ],
    ["worker/overlay/overlay-plan"],
  ),
  ...inModule(
    "worker/overlay/dns/dns-answers",
    [
      {
        name: "address families mixed",
        bug: "An AAAA query returns IPv4 addresses.",
        find: "type === RecordType.ANY",
        replace: "true",
      },
      {
        name: "DNS answers not rotated",
        bug: "All clients get the same first address.",
        find: "rotation % items.length",
        replace: "0",
      },
    ],
    ["worker/overlay/dns"],
  ),
  ...inModule("manager/assignment/describe-networks", [
    {
      name: "stopping task given up",
      bug: "Connections to a task that stops on a live node are reset.",
      find: "isStopping(task) && down",
      replace: "isStopping(task)",
    },
    {
      name: "silent task given up",
      bug: "Connections to a task that may return are reset.",
      find: "isStopping(task) && down",
      replace: "down",
    },
  ]),
  ...inModule(
    "worker/overlay/failures/dead-endpoints",
    [
      {
        name: "reused address reset",
        bug: "Connections to the new owner of a dead task's address are reset.",
        find: "names.isInUse(endpoint.networkId, each)",
        replace: "false",
      },
    ],
    ["worker/network/connection-resetter"],
  ),
  ...inModule(
    "worker/overlay/failures/peer-health",
    [
      {
        name: "all peers excluded",
        bug: "A node whose probes all fail excludes every peer.",
        find: "each.responder && !isSilent(each)",
        replace: "true",
      },
      {
        name: "peer behind a firewall excluded",
        bug: "Only one address of a peer is probed.",
        find: "misses > 0 ? all : preferred",
        replace: "preferred",
      },
    ],
    ["worker/network/peer-monitor.sim"],
  ),
  ...inModule("worker/overlay/subnet-conflict", [
    {
      name: "overlay hides the managers",
      bug: "An overlay may cover the addresses of a quorum.",
      find: "managers.length * 2 >= this.#managers.length",
      replace: "false",
    },
  ]),
];
