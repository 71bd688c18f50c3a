// The services of a project share one pool, so that a failover returns all their data to one instant.

import type { Node, Service, Task } from "../../../model/generated/types.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { FEATURES, managersHave } from "../../../model/node/features.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { plainVolumeNamesOf } from "../../../model/task/named-volumes.ts";
import { peerKeysOf } from "../../../model/task/peers.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { constraintsOf } from "../../../model/task/requirements.ts";
import { isActive, NodeInfo } from "../../../scheduler/node-info.ts";
import { isLive } from "../../orchestrator/task-order.ts";
import { followerCount, replicasBeside } from "./followers.ts";
import { claimOrProblem } from "./targets.ts";
import type { VolumeView } from "./volume-view.ts";

export function projectOf({ spec: { annotations } }: Service): string | undefined {
  return isOfProject(annotations) ? annotations.labels[STACK_LABEL] : undefined;
}

/**
 * Returns the project of all those services that want a pool, if they have one in common. If none wants one,
 * all count, so that volumes which stay in a pool only for their points stay together.
 */
export function commonProjectOf(services: readonly Service[]): string | undefined {
  const wanting = services.filter(({ spec }) => wantsPool(spec.annotations.labels));
  const [first, ...others] = (wanting.length > 0 ? wanting : services).map(projectOf);
  return others.every((each) => each === first) ? first : undefined;
}

/** True if each replica has data of its own. Such replicas should not fail together. */
export function isSpread(service: Service): boolean {
  const { replicated, task } = service.spec;
  return (replicated?.replicas ?? 0) > 1 && followerCount(service, plainVolumeNamesOf(task)) === 1;
}

/** Says why the `joining` services must not enter the pool of the `present` ones on `homeId`. */
export function sharingObstacle(
  view: VolumeView,
  homeId: string,
  present: readonly Service[],
  joining: readonly Service[],
): string | undefined {
  // An older leader would restart them to separate their volumes.
  if (!managersHave(view.nodes.all(), FEATURES.projectPools))
    return `not all managers run ${FEATURES.projectPools.requirement}: upgrade them`;
  const others = present.filter(({ id }) => !joining.some((each) => each.id === id));
  if (
    [...present, ...joining].some(isSpread) ||
    joining.some((one) => others.some((other) => arePeers(one, other)))
  )
    return "their services may replicate each other, and should not fail together";
  const hasSecondNode = (services: readonly Service[]): boolean =>
    view.nodes
      .all()
      .some((node) => node.id !== homeId && misfitCount(view, node, replicasOf(services)) === 0);
  if (others.length === 0 || hasSecondNode([...others, ...joining])) return undefined;
  // As on one host: a node that is added later suits both or neither.
  const isAlike =
    constraintsText(others) === constraintsText(joining) &&
    !hasSecondNode(others) &&
    !hasSecondNode(joining);
  return isAlike
    ? undefined
    : "no second node could run all their services: change their constraints or reservations";
}

export function replicasOf(services: readonly Service[]): readonly Task[] {
  return services.flatMap((each) => replicasBeside(each, plainVolumeNamesOf(each.spec.task)));
}

/** Counts the placeholders that the node could not run beside the tasks of other services. */
export function misfitCount(view: VolumeView, node: Node, tasks: readonly Task[]): number {
  const info = new NodeInfo(node);
  const ownIds = new Set(tasks.map(({ serviceId }) => serviceId));
  for (const task of view.tasks.onNode(node.id))
    if (isActive(task) && isLive(task) && !ownIds.has(task.serviceId))
      info.add({ task, generic: task.assignedGenericResources });
  return tasks.filter((task) => claimOrProblem(info, task) !== undefined).length;
}

function arePeers(...pair: readonly [Service, Service]): boolean {
  const [one, other] = pair.map(
    ({ spec }) => spec.replicated && peerKeysOf(spec.annotations, spec.task)?.image,
  );
  return one !== undefined && one === other;
}

function constraintsText(services: readonly Service[]): string {
  return [...new Set(services.flatMap(({ spec }) => constraintsOf(spec.task)))].sort().join();
}
