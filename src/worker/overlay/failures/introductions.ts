// A node without a leader learns of no new task, and has no tunnel entry for replies to one. So the
// nodes that use its tasks as a last resort tell it their own addresses. Nothing authenticates that
// message: it can only lead unused addresses of its network to a known node, and gives them no traffic.

import { makeOverlayEndpoint, type OverlayEndpoint } from "../../../model/generated/types.ts";
import { containsIp, parseIpAddress, parseIpSubnet } from "../../../model/ip-address.ts";
import { bareAddress, hardwareAddress } from "../addresses.ts";
import type { OverlayPlan } from "../overlay-plan.ts";
import { mainAddress, type PathNetwork } from "./paths.ts";
import { readIntroduction, writeIntroduction } from "./peer-messages.ts";

export interface Introduction {
  /** The receiver. */
  readonly nodeId: string;
  readonly source: string;
  readonly address: string;
  readonly message: Uint8Array;
}

/** With two addresses each, they fit the smallest MTU of IPv6. */
const MEMBERS_PER_MESSAGE = 16;
const MAX_CHARS = 1_100;
const MAX_INTRODUCED = 1_024;
const ID_PREFIX = "introduced-";

/** Returns the messages for the down peers that have a last resort on the network. */
export function introductionsOn(
  { plan, peers, endpoints }: PathNetwork,
  localId: string,
): readonly Introduction[] {
  const receivers = peers.filter(
    ({ nodeId, isDown }) =>
      isDown && endpoints.some((each) => each.nodeId === nodeId && each.isLastResort),
  );
  // On `ingress`, tasks talk only to gateways, which every node has from its start.
  if (receivers.length === 0 || plan.ingress) return [];
  const local = endpoints.filter(({ nodeId }) => nodeId === localId);
  const members = [plan.gateways, ...local.map(({ addresses }) => addresses)].map((addresses) =>
    addresses.map(bareAddress).join(),
  );
  const messages: Uint8Array[] = [];
  while (members.length > 0)
    messages.push(
      writeIntroduction([localId, ...members.splice(0, MEMBERS_PER_MESSAGE)].join(" ")),
    );
  const source = mainAddress(plan.gateways);
  return receivers.flatMap(({ nodeId, gateways }) =>
    messages.map((message) => ({ nodeId, source, address: mainAddress(gateways), message })),
  );
}

/** Returns the endpoints to add to the plan. The next leader's complete state removes them. */
export function introducedEndpoints(
  plan: OverlayPlan,
  networkId: string,
  from: string,
  message: Uint8Array,
): readonly OverlayEndpoint[] {
  const network = plan.networks.get(networkId);
  const [nodeId = "", ...members] = readIntroduction(message, MAX_CHARS).split(" ");
  const isContainer = plan.names.endpointsAt(networkId, from).some((each) => !isIntroduced(each));
  if (!network || network.ingress || isContainer) return [];
  const nodeAddress = plan.addressOf(nodeId);
  if (nodeAddress === undefined) return [];
  const endpoints = plan.endpointsOn(networkId);
  const owners = [
    network.gateways,
    ...plan.peersOf(networkId).map(({ gateways }) => gateways),
    ...plan.servicesOn(networkId).map(({ virtualAddresses }) => virtualAddresses),
    ...endpoints.map(({ addresses }) => addresses),
  ];
  const used = new Set(owners.flatMap((each) => [hardwareAddress(each), ...each.map(bareAddress)]));
  const isFree = (address: string): boolean =>
    !used.has(address) && network.subnets.some((subnet) => isInSubnet(subnet, address));
  return members
    .map((member) => member.split(",").map(bareAddress))
    .filter((addresses) => addresses.every(isFree) && !used.has(hardwareAddress(addresses)))
    .slice(0, Math.max(0, MAX_INTRODUCED - endpoints.filter(isIntroduced).length))
    .map((addresses) => {
      const taskId = ID_PREFIX + mainAddress(addresses).replace(/\W/g, "-");
      return makeOverlayEndpoint({
        networkId,
        taskId,
        taskName: taskId,
        nodeId,
        nodeAddress,
        addresses,
      });
    });
}

function isIntroduced({ taskId }: OverlayEndpoint): boolean {
  return taskId.startsWith(ID_PREFIX);
}

function isInSubnet(subnet: string, address: string): boolean {
  const [range, ip] = [parseIpSubnet(subnet), parseIpAddress(address)];
  return range !== undefined && ip !== undefined && containsIp(range, ip);
}
