// An anchor holds no data, so any copy will do, and its home changes without a move.

import { NodeSpec_Availability, type Service, type Task } from "../../../model/generated/types.ts";
import { isDown } from "../../../model/node/condition.ts";
import { isAnchor, namedVolumesOf, plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import { isInUse, usesBy, usesLike, type VolumeUse } from "./copies.ts";
import { excludedIds, groupOf, located } from "./groups.ts";
import { currentHome, settingOf, type VolumeView } from "./volume-view.ts";

/** Returns a volume or directory that binds the anchor's services to a node, preferably to the present one. */
export function dataBeside(
  view: VolumeView,
  use: VolumeUse,
): ReturnType<typeof located>[number] | undefined {
  const mounted = usesLike(view, use).flatMap(({ task }) =>
    isActive(task) ? namedVolumesOf(task).map(({ name }) => name) : [],
  );
  const names = new Set([...(groupOf(use.service, use.name)?.names ?? []), ...mounted]);
  const data = located(view, [...names].filter((name) => !isAnchor(name)).sort());
  const homeId = currentHome(view, use.name)?.nodeId;
  return data.find(({ node }) => node.id === homeId) ?? data[0];
}

/** Returns the anchor's home, unless its services must leave that node. */
export function keptNodeId(view: VolumeView, { name, service }: VolumeUse): string | undefined {
  const [nodeId = "", group] = [currentHome(view, name)?.nodeId, groupOf(service, name)];
  const isExcluded = group !== undefined && excludedIds(view, group).includes(nodeId);
  return keepsTasks(view, nodeId) && !isExcluded ? nodeId : undefined;
}

/** Returns the service's tasks that their anchor has left behind, and that nothing else replaces. */
export function strandedTasks(view: VolumeView, service: Service): readonly Task[] {
  const name = plainVolumeNamesOf(service.spec.task).find(isAnchor);
  const home = name === undefined ? undefined : currentHome(view, name);
  if (!home || !service.spec.replicated || settingOf(view, service) === "any") return [];
  return usesBy(service, view.tasks.ofService(service.id))
    .filter((use) => use.name === name && isInUse(use))
    .map(({ task }) => task)
    .filter(({ nodeId }) => nodeId !== home.nodeId && keepsTasks(view, nodeId));
}

function keepsTasks(view: VolumeView, nodeId: string): boolean {
  const node = view.nodes.get(nodeId);
  return !!node && !isDown(node) && node.spec.availability !== NodeSpec_Availability.DRAIN;
}
