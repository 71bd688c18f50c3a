import { FIXED_ADDRESSES } from "../schema/address-types.ts";
import { internalLabel, label } from "../schema/label.ts";
import { HOST_SUBNETS, NETWORKS, choice, durationMs } from "../schema/value-types.ts";
import { SWITCH } from "../schema/container-types.ts";

/** The rows of `LABELS` that decide how tasks and containers are reached. */
export const NETWORKING_LABELS = {
  affinity: label({
    key: "skein.affinity",
    scopes: ["service"],
    type: durationMs(),
    default: "0s",
    description: "Time that a client sticks to one task, for virtual IPs and the routing mesh",
    setting: {
      title: "Client affinity",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "affinity",
        composeKey: "affinity",
        example: ["10m", "Send each client to the same task"],
      },
    },
  }),
  address: label({
    key: "skein.address",
    scopes: ["service"],
    type: FIXED_ADDRESSES,
    description:
      "Virtual IPs of a service with one replica, each in a subnet of one of its overlays",
    setting: {
      title: "Fixed addresses",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "fixedAddresses", onlyManagers: true },
      setBy: { composeKey: "ipv4_address" },
    },
  }),
  mesh: label({
    key: "skein.mesh",
    scopes: ["service"],
    type: choice("local-first", "spread"),
    default: "spread",
    description: "Routing of published ports; with local-first, a node prefers its own tasks",
    setting: {
      title: "Mesh routing",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "mesh",
        composeKey: "mesh",
        example: ["local-first", "Avoid the hop to another node"],
      },
    },
  }),
  proxyProtocol: label({
    key: "skein.mesh.proxy-protocol",
    scopes: ["service"],
    type: choice("v1", "v2"),
    description: "Version of the PROXY header that the routing mesh sends on TCP connections",
    setting: {
      title: "PROXY protocol",
      onInvalid: "reject",
      replacesTasks: false,
      support: "skein",
      option: {
        flag: "mesh-proxy-protocol",
        composeKey: "mesh_proxy_protocol",
        example: ["v2", "Pass the client's address to the tasks"],
      },
    },
  }),
  publish: label({
    key: "skein.publish",
    suffix: {
      name: ".PORT",
      pattern: /^(?:\.(target-)?([1-9]\d*)(?:-([1-9]\d*))?(?:\/(tcp|udp|sctp))?)?$/,
    },
    scopes: ["service"],
    type: HOST_SUBNETS,
    readInvalid: () => [],
    description: "Host addresses and subnets on which ports are published; without it, all",
    setting: {
      title: "Published on",
      onInvalid: "reject",
      replacesTasks: true,
      support: { feature: "portAddresses" },
      setBy: { flag: "--publish", composeKey: "ports" },
    },
  }),
  network: label({
    key: "skein.network",
    scopes: ["container"],
    type: NETWORKS,
    description: "Attachable networks that a standalone container joins",
    setting: { title: "Networks", onInvalid: "warn", replacesTasks: true, support: "skein" },
  }),
  bridge: internalLabel(
    "io.skein.bridge",
    "network",
    "Name of the host's bridge that the swarm network stands for",
  ),
  bridgeNode: internalLabel("io.skein.bridge-node", "network", "ID of the node with that bridge"),
  encrypt: label({
    key: "skein.encrypt",
    scopes: ["cluster"],
    type: SWITCH,
    description: "Encrypt ingress and all other overlay networks with WireGuard",
    setting: {
      title: "Encrypt networks",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "clusterEncryption" },
      option: { flag: "encrypt", example: ["true", "Encrypt the traffic between containers"] },
    },
  }),
  encryptSupport: internalLabel(
    "io.skein.networks.encrypt-all",
    "engine",
    "`true` if the node follows the swarm's setting for encryption",
  ),
  ipv6: label({
    key: "skein.ipv6",
    scopes: ["networkOption"],
    type: choice("auto"),
    description: "Derive IPv6 addresses on the ingress network from the IPv4 addresses",
    setting: {
      title: "Derived IPv6",
      onInvalid: "reject",
      replacesTasks: false,
      support: { feature: "meshIpv6" },
    },
  }),
};
