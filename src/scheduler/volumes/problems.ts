import {
  NodeSpec_Availability,
  NodeStatus_State,
  type Node,
  type VolumeHome,
} from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { listOf } from "../../model/node/feature-gate.ts";
import { FEATURES, hasFeature } from "../../model/node/features.ts";
import { displayName, nodeArgument } from "../../model/node/node-name.ts";
import { hasCopy, type VolumeView } from "./volume-view.ts";

// Each text says why a volume's tasks wait and, after a colon, the ways out.

const FORGET = (name: string): string =>
  `run "skein volume forget ${name}" to start with an empty volume`;

export function homeProblem(view: VolumeView, home: VolumeHome): string | undefined {
  const { name, nodeId, hostname, rivalNodeIds, isCreated } = home;
  const rivals = rivalNodeIds.filter(
    (id) => view.nodes.get(id) && hasCopy(view, id, name) !== false,
  );
  const node = view.nodes.get(nodeId);
  if (node && rivals.length > 0) return choiceProblem(view, name, [nodeId, ...rivals]);
  if (!node)
    return `volume ${name} was on ${hostname}, which was removed: ${otherCopy(view, home)}${FORGET(name)}`;
  if (isCreated && hasCopy(view, nodeId, name) === false) {
    return `volume ${name} has vanished from ${displayName(node)}: restore it there, or ${otherCopy(view, home)}${FORGET(name)}`;
  }
  return nodeProblem(view, name, node);
}

/** Says why the node with the volume takes no tasks. */
export function nodeProblem(view: VolumeView, name: string, node: Node): string | undefined {
  const start = `volume ${name} is on ${displayName(node)}, which is`;
  if (node.status.state !== NodeStatus_State.READY) {
    const state = node.status.state === NodeStatus_State.DOWN ? "down" : "not connected";
    return `${start} ${state}: start that node, or ${otherCopy(view, { name, nodeId: node.id })}${FORGET(name)}`;
  }
  if (node.spec.availability === NodeSpec_Availability.ACTIVE) return undefined;
  const state = node.spec.availability === NodeSpec_Availability.DRAIN ? "drained" : "paused";
  return `${start} ${state}: run "skein node update --availability active ${nodeArgument(view, node.id)}"`;
}

export function choiceProblem(view: VolumeView, name: string, nodeIds: readonly string[]): string {
  const nodes = listOf(nodeIds.map((id) => nodeArgument(view, id)).sort());
  return (
    `volume ${name} is on several nodes (${nodes}): run "skein volume choose ${name} NODE", ` +
    `or set ${LABELS.volumes.key}=any on the service if every copy will do`
  );
}

/** A node that has just joined or been upgraded may turn out to have the volume. */
export function inventoryProblem(view: VolumeView, name: string): string | undefined {
  const silent = view.nodes.all().find((node) => owesInventory(view, node));
  return (
    silent &&
    `volume ${name} may be on ${displayName(silent)}, which has not listed its volumes yet: if this lasts, check its engine`
  );
}

function owesInventory(view: VolumeView, node: Node): boolean {
  return (
    node.status.state === NodeStatus_State.READY &&
    hasFeature(node, FEATURES.volumeHomes) &&
    LABELS.engineMissing.read(node.description?.engine?.labels) === undefined &&
    view.inventoryOf(node.id) === undefined
  );
}

/** A host that joins again, or on which a backup was restored, has its volumes under a new node id. */
function otherCopy(
  view: VolumeView,
  { name, nodeId }: Pick<VolumeHome, "name" | "nodeId">,
): string {
  const other = view.nodes
    .all()
    .find(
      ({ id, status }) =>
        id !== nodeId &&
        status.state === NodeStatus_State.READY &&
        hasCopy(view, id, name) === true,
    );
  if (!other) return "";
  const command = `skein volume choose ${name} ${nodeArgument(view, other.id)}`;
  return `run "${command}" to use that node's copy, which may be outdated, or `;
}
