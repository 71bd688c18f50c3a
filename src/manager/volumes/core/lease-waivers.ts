// The lease of `standby: auto` only protects a failover. While no copy exists, the leader waives it: the node keeps
// renewing it, but does not stop the task at its end. A copy counts only once the node has confirmed the waiver's end.

import type { LeaseClaim, Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, hasFeature, managersHave } from "../../../model/node/features.ts";
import { isAnchor, namedVolumesOf } from "../../../model/task/named-volumes.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { currentHome, type VolumeView } from "./volume-view.ts";

/** True if only a command that gives up the task's data could start its successor on another node. */
export function mayWaiveLease(view: VolumeView, task: Task): boolean {
  if (LABELS.atMostOne.read(task.serviceAnnotations.labels) || !isAtHome(view, task)) return false;
  const names = dataNamesOf(task);
  const ownIds = names.map((name) => currentHome(view, name)?.standbyId);
  // During a planned move, no home names the record of the next standby yet.
  const hasCopy = view
    .standbys?.()
    .some(
      (record) =>
        record.nodeId !== task.nodeId &&
        view.nodes.get(record.nodeId) &&
        (ownIds.includes(record.id)
          ? record.awaitsLeases || record.names.length > 0
          : record.names.some((name) => names.includes(name))),
    );
  return (
    hasCopy === false &&
    hasFeature(view.nodes.get(task.nodeId), FEATURES.leaseWaivers) &&
    managersHave(view.nodes.all(), FEATURES.leaseWaivers)
  );
}

/** Returns the lease's next `waiver`. The number keeps a late confirmation from ending a newer waiver. */
export function nextWaiver(
  stored: number,
  claim: LeaseClaim,
  isWaived: boolean,
  wallMs: number,
): number {
  if (isWaived || (claim.isWaived && stored === 0)) return Math.max(stored + 1, Math.floor(wallMs));
  return !claim.isWaived && claim.endedWaiver === stored ? 0 : stored;
}

/** True if the task may still write its volumes' current data, however old its lease is. */
export function outlastsLease(view: VolumeView, task: Task | undefined): boolean {
  return !!task && !!view.leaseOf?.(task.id)?.waiver && isAtHome(view, task);
}

function isAtHome(view: VolumeView, task: Task): boolean {
  if (isTerminal(task.status.state) || !view.nodes.get(task.nodeId)) return false;
  return dataNamesOf(task).some((name) => currentHome(view, name)?.nodeId === task.nodeId);
}

function dataNamesOf(task: Task): readonly string[] {
  return namedVolumesOf(task).flatMap(({ name }) => (isAnchor(name) ? [] : name));
}
