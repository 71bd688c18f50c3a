import {
  NodeRole,
  NodeSpec_Availability,
  type EntryList,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { entryAddress } from "../../../model/labels/schema/entry-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { getsVisitors, isDown, isUp } from "../../../model/node/condition.ts";
import { isAvoided } from "../../../model/node/findings.ts";
import { hasHoldLabel } from "../../../model/node/hold.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { isPublicAddress } from "../../../model/node/public-address.ts";
import { findProxy } from "../../../model/proxy/proxy-service.ts";
import { compareNames } from "../../../model/board/text.ts";
import { availabilityOf } from "../node-fitness.ts";
import { isServing } from "../task-order.ts";

/** The parts of the store that decide which nodes should get visitors. */
export interface EntryCluster {
  readonly nodes: { all(): readonly Node[] };
  readonly services: { byName(name: string): Service | undefined };
  readonly tasks: { ofService(id: string): readonly Task[] };
}

/** Reasons why a node should get no visitors. A node has the first that applies. */
export const OBSTACLES = {
  off: `its label ${LABELS.entry.key} is off`,
  copy: `this cluster is a restored copy: to take the original's visitors, set a node's label ${LABELS.entry.key}`,
  drained: "it is drained",
  held: "it is held",
  down: "it is down",
  noAddress: `it has no address for visitors: set its label ${LABELS.entry.key}`,
  private: `its address is private, and visitors use public ones: set its label ${LABELS.entry.key}`,
  unknown: "it has not connected to the leader yet",
  noProxy: "it runs no healthy proxy",
  unfit: "it is unfit",
  withdrawn: "a reboot or a drain has withdrawn it",
} as const;

export type Obstacle = keyof typeof OBSTACLES;

export interface Candidate {
  readonly nodeId: string;
  readonly hostname: string;
  readonly addresses: readonly string[];
  readonly obstacle: Obstacle | undefined;
}

/** Returns all nodes, sorted by name. */
export function entryCandidates(
  { nodes, services, tasks }: EntryCluster,
  stored?: EntryList,
): readonly Candidate[] {
  const proxy = findProxy(services);
  const proxyNodeIds = new Set(
    proxy ? tasks.ofService(proxy.id).flatMap((task) => (isServing(task) ? task.nodeId : [])) : [],
  );
  const isPublic =
    nodes.all().some(provesPublicEntry) ||
    hasLostPublicEntry(stored, nodes.all()) ||
    usesRecordedAddresses(stored, nodes.all());
  const obstacleOf = (node: Node, addresses: readonly string[]): Obstacle | undefined => {
    const { labels } = node.spec.annotations;
    const labelled = LABELS.entry.read(labels);
    if (labelled?.length === 0) return "off";
    if (stored?.isCopy === true && !labelled) return "copy";
    if (availabilityOf(node) === NodeSpec_Availability.DRAIN) return "drained";
    if (hasHoldLabel(node)) return "held";
    if (isDown(node)) return "down";
    if (addresses.length === 0) return "noAddress";
    if (isPublic && !labelled && !addresses.some(isPublicAddress)) return "private";
    if (!isUp(node)) return "unknown";
    if (proxy && !proxyNodeIds.has(node.id)) return "noProxy";
    if (!getsVisitors(node) || isAvoided(node)) return "unfit";
    return LABELS.entryWithdrawn.isSet(labels) ? "withdrawn" : undefined;
  };
  return nodes
    .all()
    .map((node): Candidate => {
      const [addresses, hostname] = [addressesOf(node, isPublic), displayName(node)];
      return { nodeId: node.id, hostname, addresses, obstacle: obstacleOf(node, addresses) };
    })
    .sort((a, b) => compareNames(a.hostname, b.hostname) || compareNames(a.nodeId, b.nodeId));
}

/** The status has the address from which the node connects, which a node cannot choose freely. */
function addressesOf(node: Node, isPublic = false): readonly string[] {
  const own = (isPublic ? recordedAddressOf(node) : undefined) ?? entryAddress(node.status.addr);
  return LABELS.entry.read(node.spec.annotations.labels) ?? [own ?? []].flat();
}

function recordedAddressOf({ spec }: Node): string | undefined {
  return entryAddress(LABELS.publicAddress.read(spec.annotations.labels) ?? "");
}

/**
 * True once all managers have a recorded address, so that one new host does not take all visitors of an
 * older cluster. It stays true if a manager without one follows.
 */
function usesRecordedAddresses(list: EntryList | undefined, nodes: readonly Node[]): boolean {
  const recorded = new Set(nodes.flatMap((node) => recordedAddressOf(node) ?? []));
  if (recorded.size === 0) return false;
  if (list?.nodes.some(({ addresses }) => addresses.some((each) => recorded.has(each))))
    return true;
  return nodes.every(
    (node) =>
      node.role !== NodeRole.MANAGER ||
      recordedAddressOf(node) !== undefined ||
      LABELS.entry.read(node.spec.annotations.labels)?.length === 0,
  );
}

/** A worker's own address does not count: by connecting from outside, it would exclude a whole LAN. */
function provesPublicEntry(node: Node): boolean {
  const isTrusted =
    node.role === NodeRole.MANAGER || LABELS.entry.isSet(node.spec.annotations.labels);
  return isTrusted && addressesOf(node).some(isPublicAddress);
}

/** True if the list is public and all its nodes were removed with their labels, as after a restore. */
function hasLostPublicEntry(list: EntryList | undefined, nodes: readonly Node[]): boolean {
  const listed = list?.nodes ?? [];
  return (
    listed.some(({ addresses }) => addresses.some(isPublicAddress)) &&
    listed.every(({ nodeId }) => !nodes.some(({ id }) => id === nodeId))
  );
}
