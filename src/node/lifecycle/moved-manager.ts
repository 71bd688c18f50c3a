// A firewall hides the original from a copy of its disk. A lone manager needs no other node to lead,
// so it cannot tell a move from a copy, and leaves that to the admin.

import { hostOf } from "../../base/notation/host-port.ts";
import { deepEqual } from "../../base/object/deep-equal.ts";
import { pauseAfterMove } from "../../manager/leader/writer/pauses.ts";
import { writerPause } from "../../manager/volumes/writer-records.ts";
import { pauseText } from "../../model/status/writer-pause.ts";
import type { RaftStatus } from "../../raft/status.ts";
import type { ManagerContext, ManagerDeps, ManagerOptions } from "../manager/manager-deps.ts";
import { isOtherMachine, updatedIdentity } from "../state/machine-identity.ts";

/** Compares this machine with the one on which the manager last ran, and records it. */
export async function recordMachine(
  deps: ManagerContext & ManagerOptions,
  advertiseAddress: string,
): Promise<void> {
  const now = deps.identifyMachine?.(hostOf(advertiseAddress));
  if (!now) return;
  const stored = deps.memberState.current.machine;
  // A forced cluster may be given another address.
  const before = { ...(stored ?? now), ...(deps.forceNewCluster && { address: now.address }) };
  const change = isOtherMachine(before, now)
    ? { machine: now, hasMoved: true }
    : { machine: updatedIdentity(before, now) };
  if (!deepEqual(change.machine, stored)) await deps.memberState.change(change);
}

/** Other managers that work with this machine confirm the move: a copy could not join their quorum. */
export function acceptMove({ memberState, log }: ManagerDeps, status: RaftStatus): void {
  if (memberState.current.hasMoved !== true || status.leaderId === undefined || isAlone(status))
    return;
  memberState
    .change({ hasMoved: false })
    .catch((error: unknown) => log.warn("this manager's new machine was not recorded", { error }));
}

/** Call it before the leader's loops start. */
export async function pauseIfMoved(deps: ManagerDeps): Promise<void> {
  const { memberState, raft, store, log } = deps;
  if (memberState.current.hasMoved !== true || !isAlone(raft.status())) return;
  await store.update((tx) => pauseAfterMove(tx, deps));
  await memberState.change({ hasMoved: false });
  const pause = store.view(writerPause);
  if (pause) log.warn("backups and entry jobs are paused", { reason: pauseText(pause) });
}

function isAlone({ raftId, members }: RaftStatus): boolean {
  return members.every((member) => member.learner || member.raftId === raftId);
}
