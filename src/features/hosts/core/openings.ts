import { listNames } from "../../../base/text.ts";
import type { Node } from "../../../cli/engine-api/node.ts";
import { entryAddress } from "../../../model/labels/schema/entry-types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import {
  canOpen,
  peerRules,
  tunnelRule,
  type ClusterPorts,
  type Firewall,
  type Rule,
} from "./firewall.ts";
import type { HostFacts } from "./host-facts.ts";
import { addressOf } from "./nodes.ts";

export interface FirewallHost {
  readonly name: string;
  readonly login: string | undefined;
  readonly address: string;
  readonly publicAddress?: string | undefined;
  readonly facts: HostFacts;
}

/** The rules to add to one host's firewall. */
export interface Opening extends Pick<FirewallHost, "name" | "login"> {
  readonly firewall: Firewall;
  readonly rules: readonly Rule[];
  readonly summary: string;
}

/** Opens the added hosts to all nodes, and the `others` to the added hosts. A lost node's address may have a new owner. */
export function planOpenings(
  ports: ClusterPorts,
  added: readonly FirewallHost[],
  others: readonly FirewallHost[],
  nodes: readonly Node[],
): readonly Opening[] {
  const ofNodes = nodes.flatMap((node) =>
    isDown(node) ? [] : [addressOf(node), node.Status.Addr ?? ""],
  );
  return [...added, ...others].flatMap((host) => {
    const { name, login, address, facts } = host;
    const ofAdded = added.map(
      (each) => (isPublicAddress(address) ? each.publicAddress : undefined) ?? each.address,
    );
    // Hosts report these, and they become parts of a script.
    const peers = [...new Set([...ofAdded, ...(added.includes(host) ? ofNodes : [])])].flatMap(
      (each) => (each === address ? [] : (entryAddress(each) ?? [])),
    );
    if (!canOpen(facts.firewall) || peers.length === 0) return [];
    const rules = [
      ...peers.flatMap((peer) => peerRules(ports, peer)),
      ...(facts.dropsIpv6 ? [] : [tunnelRule(ports)]),
    ];
    const names = peerRules(ports, "").map(({ port, protocol }) => `${port}/${protocol}`);
    const inner = facts.dropsIpv6 ? "" : `, and ${tunnelRule(ports).port}/udp inside the tunnels`;
    const summary = `open ${names.join(", ")} in ${facts.firewall} to ${listNames(peers)}${inner}`;
    return { name, login, firewall: facts.firewall, rules, summary };
  });
}

export function openingLines(openings: readonly Opening[]): readonly string[] {
  if (openings.length === 0) return [];
  return [
    ...openings.map(({ name, summary }) => `${name}: ${summary}`),
    "To leave the firewalls as they are, add --open-ports=false",
  ];
}
