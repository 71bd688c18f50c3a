import { stackOf } from "../../../model/access/rules/scope.ts";
import type { Problem } from "../../../model/board/messages.ts";
import {
  TaskState,
  type Service,
  type StandbyStatus,
  type Task,
} from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { heldTaskOf, isDrainedByUser } from "../../../model/node/hold.ts";
import { volumesByName } from "../../../model/task/named-volumes.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { dependenciesOf } from "../../orchestrator/health/dependencies.ts";
import { isUnassigned, isWanted, stateOf } from "../../orchestrator/task-order.ts";
import { standbyRecordOf } from "../../volumes/core/standby.ts";
import type { VolumeView } from "../../volumes/core/volume-view.ts";
import { awaitedLock, maintenanceOf } from "../outages/maintenance.ts";
import type { Situation } from "../situation.ts";

/** Marks a service's problem while planned work interrupts that service, or one that it needs. */
export function markPlanned({ tx, facts }: Situation, problem: Problem): Problem {
  const service = tx.services.get(problem.serviceId ?? "");
  if (!service) return problem;
  const view = facts.volumes(tx);
  const isInterrupted = (each: Service): boolean =>
    hasStop(each.spec)
      ? maintenanceOf(view, each) !== undefined
      : awaitedLock(view, each) !== undefined || tx.tasks.ofService(each.id).some(isResuming);
  const needed = dependenciesOf(tx, service, facts.dependencies(tx, service));
  return [service, ...needed].some(isInterrupted) ? { ...problem, isPlanned: true } : problem;
}

/** True for the first start after the lock of a volume, or the hold of a node. */
function isResuming(task: Task): boolean {
  if (stateOf(task) >= TaskState.RUNNING || !isWanted(task) || isUnassigned(task)) return false;
  return LABELS.returnsTo.isSet(task.annotations.labels) || heldTaskOf(task) !== undefined;
}

/**
 * A sound standby cannot take over while `up` is adding the leases, while it leaves a drained node,
 * or while it copies a volume that was restored or has joined its pool.
 */
export function isBeingRearranged(view: VolumeView, name: string, status: StandbyStatus): boolean {
  if (
    status.isAhead ||
    status.damage !== "" ||
    status.homeDamage !== "" ||
    status.difference !== ""
  )
    return false;
  const home = view.homes.get(name);
  const node = view.nodes.get(status.nodeId);
  if (home?.hold !== undefined || (node && isDrainedByUser(node))) return true;
  if (status.state === "current" && awaitsVolume(view, name)) return true;
  return view.tasks
    .onNode(home?.nodeId ?? "")
    .filter((task) => volumesByName(task).has(name))
    .some(
      (task) =>
        view.projectOf?.(stackOf(task.serviceAnnotations) ?? "")?.lock?.isReleased === false,
    );
}

/** True if the standby's rounds work, but it still lacks a volume of the pool. */
function awaitsVolume(view: VolumeView, name: string): boolean {
  const record = standbyRecordOf(view, name);
  if (record?.error !== "") return false;
  return view.homes
    .all()
    .some((home) => home.standbyId === record.id && !record.names.includes(home.name));
}
