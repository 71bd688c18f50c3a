import { err, ok, type Result } from "../../../base/result.ts";
import { targetsOf } from "../../../manager/volumes/core/targets.ts";
import { isExternalOn, type VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { satisfiesAll } from "../../../model/constraint.ts";
import type { Node, Task } from "../../../model/generated/types.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { isDrainedByUser } from "../../../model/node/hold.ts";
import { zoneOf } from "../../../model/node/node-name.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isReady } from "../../../scheduler/filters.ts";
import type { StandbyGroup } from "./groups.ts";
import { startObstacle } from "./start-obstacle.ts";
import { failoverLoads } from "./standby-ranking.ts";

/** Returns some nodes that could become the standby and run `tasks`, both in the home's zone and outside it. */
export function candidatesOf(
  view: VolumeView,
  group: StandbyGroup,
  tasks: readonly Task[],
): Result<readonly Node[], string> {
  const { names, homeId, record } = group;
  // A damaged copy is made again in a new pool, which may be on the same node.
  const formerId = record?.copyCheck?.damage ? "" : record?.nodeId;
  const others = view.nodes
    .all()
    .filter((node) => isReady(node) && node.id !== homeId && node.id !== formerId);
  if (others.length === 0) return err("no other node is active: start or add one");
  const loads = failoverLoads(view, group);
  const rank = ({ id }: Node): number => loads.get(id);
  const request = { rank, names: [], tasks, node: undefined, sourceId: homeId, replace: false };
  const able = others.filter(
    (node) =>
      hasFeature(node, FEATURES.standby) &&
      !names.some((name) => isExternalOn(view, node.id, name)),
  );
  if (able.length === 0)
    return err(`no other node runs ${FEATURES.standby.requirement}: upgrade one`);
  const home = view.nodes.get(homeId);
  const isNear = (node: Node): boolean => home !== undefined && zoneOf(node) === zoneOf(home);
  const fitting = [able.filter((node) => !isNear(node)), able.filter(isNear)].flatMap((among) => {
    const found = targetsOf(view, request, among);
    return (found.ok ? found.value : []).filter((node) => !startObstacle(view, group, node));
  });
  if (fitting.length > 0) return ok(fitting);
  const first = targetsOf(view, { ...request, node: able[0] });
  if (!first.ok) return first;
  return err(
    (able[0] && startObstacle(view, group, able[0])) ?? "the other nodes are being drained",
  );
}

/** True if the user has ruled the node out for the group's services. */
export function isExcluded({ services }: StandbyGroup, node: Node): boolean {
  return (
    isDrainedByUser(node) ||
    services.some(({ spec }) => !satisfiesAll(node, constraintsOf(spec.task)))
  );
}
