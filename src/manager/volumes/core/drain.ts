import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isDown, presenceOf } from "../../../model/node/condition.ts";
import { hostPathOf, isInside } from "../../../model/task/directories.ts";
import { mountsNamedVolume, mountsOf, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isActive } from "../../../scheduler/node-info.ts";
import { isInUse, isOnTrial } from "./copies.ts";
import { directoryPath, strayUserProblem } from "./directories.ts";
import { summaryOf, usesByName } from "./summaries.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

export function isMovingVolumes(node: Node | undefined): boolean {
  return LABELS.movingVolumes.isSet(node?.spec.annotations.labels);
}

/** Returns the volumes whose home is the node, and that services use. */
export function volumesToMove(view: VolumeView, nodeId: string): readonly string[] {
  const node = view.nodes.get(nodeId);
  const hasStrayUser = (name: string): boolean => !!node && !!strayUserProblem(view, name, node);
  return [...usesByName(view)]
    .filter(([name]) => currentHome(view, name)?.nodeId === nodeId)
    .flatMap(([name, uses]) =>
      summaryOf(view, name, uses).services.length > 0 || hasStrayUser(name) ? name : [],
    )
    .sort();
}

/** Names the jobs and updates that run on one of the node's homes. A move would interrupt them. */
function busyServices(view: VolumeView, nodeId: string): readonly string[] {
  const uses = [...usesByName(view)].flatMap(([name, all]) =>
    currentHome(view, name)?.nodeId === nodeId ? all : [],
  );
  const names = uses
    .filter((use) => isInUse(use) && use.task.nodeId === nodeId)
    .filter((use) => use.service.spec.replicatedJob ?? use.service.spec.globalJob ?? isOnTrial(use))
    .map(({ service }) => service.spec.annotations.name);
  return [...new Set(names)];
}

/** Whatever fills such a directory stays on the host, so a copy would become stale. */
export function unwrittenProblem(view: VolumeView, name: string): string | undefined {
  const path = directoryPath(view, name);
  if (path === "") return undefined;
  const isWritten = view.services
    .all()
    .flatMap(({ spec }) => mountsOf(spec.task))
    .flatMap((mount) => (mount.readonly ? [] : (hostPathOf(mount) ?? [])))
    .some((source) => isInside(source, path) || isInside(path, source));
  if (isWritten) return undefined;
  return `no service writes ${path}, so a copy would miss later changes: run "skein volume move ${name}" first if that will do, or drain without --move-volumes`;
}

export function runningCount(view: Pick<VolumeView, "tasks">, { id }: Service): number {
  return view.tasks
    .ofService(id)
    .filter((task) => isActive(task) && task.status.state === TaskState.RUNNING).length;
}

/** Returns undefined if a move can begin, and no names if it waits for nodes or a command. */
export function awaitedServices(
  view: VolumeView,
  nodeId: string,
  locks: Pick<ReadonlySet<string>, "has">,
): readonly string[] | undefined {
  if (isDown(view.nodes.get(nodeId))) return undefined;
  const busy = busyServices(view, nodeId);
  // After a change of leader, each node either reconnects or is marked as down.
  const isSettling = view.nodes
    .all()
    .some((node) => node.description && presenceOf(node) === "awaited");
  const isLocked = volumesToMove(view, nodeId).some(
    (name) => locks.has(name) || view.homes.get(name)?.hold,
  );
  return busy.length > 0 || isSettling || isLocked ? busy : undefined;
}

/** Finds the services that the previous leader has moved off the node, and that are still starting. */
export function startingCounts(view: VolumeView, nodeId: string): ReadonlyMap<string, number> {
  const isStarting = (task: Task): boolean =>
    isActive(task) &&
    task.status.state < TaskState.RUNNING &&
    LABELS.returnsTo.read(task.annotations.labels) === nodeId &&
    namedVolumesOf(task).every(({ name }) => view.homes.get(name)?.nodeId !== nodeId);
  const services = view.services
    .all()
    .filter(
      ({ id, spec }) => mountsNamedVolume(spec.task) && view.tasks.ofService(id).some(isStarting),
    );
  return new Map(services.map((each) => [each.id, runningCount(view, each) + 1]));
}
