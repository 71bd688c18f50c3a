import {
  makeVolumeHome,
  type Node,
  type Service,
  type VolumeHome,
} from "../../model/generated/types.ts";
import { displayName } from "../../model/node/node-name.ts";
import { isSoleWriter } from "../../model/task/named-volumes.ts";
import { isInUse, usesBy, usesLike, type VolumeUse } from "./copies.ts";
import { claims } from "./volume-rule.ts";
import { currentHome, hasCopy, type VolumeView } from "./volume-view.ts";

/** Returns the record that makes `node` the volume's home. It keeps the marks of other copies. */
export function homeOn(view: VolumeView, name: string, node: Node, owner?: VolumeUse): VolumeHome {
  const former = view.homes.get(name) ?? makeVolumeHome({ name });
  return {
    ...former,
    ...(owner && { serviceName: owner.service.spec.annotations.name, slot: owner.task.slot }),
    nodeId: node.id,
    hostname: displayName(node),
    isCreated: hasCopy(view, node.id, name) === true,
    supersededNodeIds: former.supersededNodeIds.filter((id) => id !== node.id),
    rivalNodeIds: [],
  };
}

/**
 * Returns the records that follow from where the service's tasks are. This covers tasks that were
 * placed without a home: before homes were turned on, by an older leader, or as one of many replicas.
 */
export function observedHomes(view: VolumeView, service: Service): readonly VolumeHome[] {
  return usesBy(service, view.tasks.ofService(service.id))
    .filter((use) => isInUse(use) && isSoleWriter(service.spec, use.mount))
    .flatMap((use) => {
      const home = currentHome(view, use.name);
      return (home ? withRival(home, use) : adoptedHome(view, use)) ?? [];
    });
}

/** If writers are on several nodes, the next task waits for the user's choice. */
function adoptedHome(view: VolumeView, use: VolumeUse): VolumeHome | undefined {
  const node = view.nodes.get(use.task.nodeId);
  if (!node || !claims(view, use)) return undefined;
  const isContested = usesLike(view, use).some(
    (other) => isInUse(other) && other.task.nodeId !== node.id && claims(view, other),
  );
  return isContested ? undefined : homeOn(view, use.name, node, use);
}

/** The home's own service writes another copy, so the home's data may be stale. */
function withRival(home: VolumeHome, { service, task }: VolumeUse): VolumeHome | undefined {
  const isKnown = task.nodeId === home.nodeId || home.rivalNodeIds.includes(task.nodeId);
  if (isKnown || home.serviceName !== service.spec.annotations.name) return undefined;
  return { ...home, rivalNodeIds: [...home.rivalNodeIds, task.nodeId] };
}
