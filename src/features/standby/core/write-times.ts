import type { VolumeUse } from "../../../manager/volumes/core/copies.ts";
import type { VolumeView } from "../../../manager/volumes/core/volume-view.ts";
import { TaskState, type Standby, type TaskLease } from "../../../model/generated/types.ts";
import { isShutDown, isUp } from "../../../model/node/condition.ts";
import { isEvacuated } from "../../../model/node/findings.ts";
import { needsLease } from "../../../model/node/leases.ts";
import { hasStopped } from "../../../model/status/stored-texts.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import type { StandbyGroup } from "./groups.ts";
import { isPoolFrozen } from "./sick-home.ts";

/** Rounds renew `seenMs` too, so this matters only while they fail or take long. */
const SEEN_MS = 12_000;
/** Within a lease's margin, so that the last value covers the kill of its task. */
const WRITABLE_MS = 5_000;

export interface HomeContact {
  readonly wallMs: number;
  /** A new leader may find a dead home stored as ready. */
  readonly isConnected: boolean;
  /** Time for which an order for the home's pool has gone unanswered. */
  readonly poolWaitMs: number;
  /** Those of the group's services on the home. */
  readonly leases: readonly TaskLease[];
  readonly progress?: Standby["progress"];
}

/** Returns the times from which the lag follows. They advance in steps, because each change is a write. */
export function writeTimes(
  view: VolumeView,
  group: StandbyGroup,
  record: Standby,
  { wallMs, isConnected, poolWaitMs, leases }: HomeContact,
): Pick<Standby, "seenMs" | "writableMs" | "isFrozen"> {
  const { homeId, uses } = group;
  // A pool that takes no writes gets no further ahead of its copy.
  const isFrozen = isConnected ? isPoolFrozen(view, group, poolWaitMs) : record.isFrozen;
  const home = view.nodes.get(homeId);
  const advanced = (ms: number, stepMs: number): number =>
    Math.abs(wallMs - ms) >= stepMs ? Math.floor(wallMs) : ms;
  if (isConnected && isUp(home) && !isEvacuated(home))
    return {
      isFrozen,
      seenMs: isFrozen ? record.seenMs : advanced(record.seenMs, SEEN_MS),
      writableMs: 0,
    };
  // Except in a shutdown, a node may restart a container that has stopped.
  const isUnfenced = uses.some(
    (use) =>
      mayWriteOn(homeId, use) &&
      !needsLease(use.task) &&
      !(isShutDown(home) && hasStopped(use.task.status)),
  );
  const seenMs =
    isUnfenced && isConnected
      ? advanced(record.seenMs, SEEN_MS)
      : Math.max(record.seenMs, ...leases.map(({ renewedMs }) => renewedMs));
  // An older leader stores no time with a lease.
  const endsMs = leases.map(({ renewedMs, holdMs }) => (renewedMs || seenMs) + holdMs);
  const endMs = isUnfenced ? Infinity : Math.max(record.writableMs, ...endsMs);
  return {
    isFrozen,
    seenMs: isFrozen ? record.seenMs : seenMs,
    writableMs: Math.min(endMs, advanced(record.writableMs, WRITABLE_MS)),
  };
}

export function mayWriteOn(nodeId: string, { task, mount }: VolumeUse): boolean {
  const { state } = task.status;
  return (
    task.nodeId === nodeId && state >= TaskState.ASSIGNED && !isTerminal(state) && !mount.readonly
  );
}
