// A move into or out of a pool stops the volume's users. A start or an update that is due anyway waits for it, which saves a
// restart. Any failure of the move ends the wait.

import { deepEqual } from "../../../base/object/deep-equal.ts";
import type { Service, Task } from "../../../model/generated/types.ts";
import { wantsPool } from "../../../model/task/history.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isReady } from "../../../scheduler/filters.ts";
import { updatesStartFirst } from "../../orchestrator/moves/replacement.ts";
import { isServing, isWanted } from "../../orchestrator/task-order.ts";
import { hasCanary } from "../../orchestrator/update/canary-specs.ts";
import { mountsBeside } from "./move-plan.ts";
import { projectOf } from "./pool-sharing.ts";
import { dataProblem, unreachableProblem, POOL_ACTIVITIES } from "./problems.ts";
import { poolOn, standbyRecordOf } from "./standby.ts";
import { usesByName } from "./summaries.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";
import { usesBy } from "./copies.ts";
import { isRollback, isUpdating } from "../../orchestrator/update/update.ts";
import { guardsPoints } from "./history.ts";

/** True if the update that gives the service a pool, or ends it, must leave this task running until its files are copied. */
export function defersUpdate(view: VolumeView, service: Service, task: Task): boolean {
  const hadPool = wantsPool(task.serviceAnnotations.labels);
  if (hadPool === wantsPool(service.spec.annotations.labels) || !isServing(task)) return false;
  if (hasCanary(service) || updatesStartFirst(service)) return false;
  const name = (hadPool ? volumeToUnpoolOf : volumeToPoolOf)(view, service, task);
  return currentHome(view, name ?? "")?.nodeId === task.nodeId;
}

/** Returns the volume for whose move a task of a deployment waits, because no task of its service runs on it. */
export function awaitedVolumeOf(
  view: VolumeView,
  service: Service,
  task: Task,
): string | undefined {
  const name = task.nodeId === "" ? volumeToPoolOf(view, service, task) : undefined;
  if (name === undefined || !isDeploying(view, service)) return undefined;
  return view.tasks.ofService(service.id).some(isServing) ? undefined : name;
}

/** Returns a volume of the services that is entering its pool. Their project's new volumes wait for that pool. */
export function enteringVolumeOf(
  view: VolumeView,
  services: readonly Service[],
): string | undefined {
  return services
    .flatMap((service) => usesBy(service, view.tasks.ofService(service.id).filter(isWanted)))
    .find(
      ({ name, service, task }) =>
        view.homes.get(name)?.hold?.activity === POOL_ACTIVITIES.into ||
        (wantsPool(service.spec.annotations.labels) && awaitsPool(view, service, task)),
    )?.name;
}

/** True if the task's start or update is due, and waits for a move into or out of a pool. */
export function awaitsPool(view: VolumeView, service: Service, task: Task): boolean {
  return (
    (isUpdating(service) && defersUpdate(view, service, task)) ||
    awaitedVolumeOf(view, service, task) !== undefined
  );
}

/** True while a command deploys the service's project, and after such a command was killed. */
export function isDeploying(view: VolumeView, service: Service): boolean {
  const project = projectOf(service);
  const { lock, state } = (project === undefined ? undefined : view.projectOf?.(project)) ?? {};
  return lock?.isReleased === false && (state?.pending.length ?? 0) > 0;
}

export function isInCutover(view: VolumeView, service: Service): boolean {
  return Boolean(view.projectOf?.(projectOf(service) ?? "")?.lock?.cutover);
}

function volumeToPoolOf(view: VolumeView, { spec }: Service, task: Task): string | undefined {
  if (!spec.replicated || !wantsPool(spec.annotations.labels)) return undefined;
  return movableVolumeOf(view, task, "plain");
}

/** The points end with the pool. So an update that changes more, and might fail, comes first. */
function volumeToUnpoolOf(view: VolumeView, service: Service, task: Task): string | undefined {
  if (
    !service.spec.replicated ||
    isRollback(service) ||
    !deepEqual(task.spec.container, service.spec.task.container)
  )
    return undefined;
  const name = movableVolumeOf(view, task, "pooled");
  if (name === undefined) return undefined;
  const uses = usesByName(view);
  const names = new Set([name]);
  const users = new Set<string>();
  for (const each of names) {
    for (const [user, mounted] of mountsBeside(view, each, uses.get(each) ?? [])) {
      if (wantsPool(user.spec.annotations.labels)) return undefined;
      if (guardsPoints(view, { names: [name, ...mounted], services: [user] })) return undefined;
      users.add(user.id);
      for (const other of mounted) names.add(other);
    }
  }
  return users.has(service.id) ? name : undefined;
}

function movableVolumeOf(
  view: VolumeView,
  task: Task,
  kind: "plain" | "pooled",
): string | undefined {
  return namedVolumesOf(task).find(({ name, path }) => {
    const home = path === undefined && !isAnchor(name) ? currentHome(view, name) : undefined;
    const node = view.nodes.get(home?.nodeId ?? "");
    if (!home?.isCreated || home.hold || !node) return false;
    return (
      (poolOn(view, node.id, name) === "" ? "plain" : "pooled") === kind &&
      isReady(node) &&
      !unreachableProblem(view, node) &&
      !dataProblem(view, home) &&
      !standbyRecordOf(view, name)?.error
    );
  })?.name;
}
