import { Condition } from "../../system/async/condition.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import { TasksRunningError, leaveRaft } from "../membership/leave.ts";
import {
  loadMember,
  startMember,
  stopMember,
  type DaemonDeps,
} from "../membership/start-member.ts";
import type { NodeState } from "../state/state-file.ts";
import { clearEngine } from "../engine/clear-engine.ts";

/** Time for a restarted manager to find its leader. */
const LEADER_MS = 15_000;

export interface LeaveOptions {
  readonly isBestEffort: boolean;
  readonly isForced?: boolean;
}

/**
 * Removes the tasks, networks and files of a stopped member. Every step can be repeated, and the
 * state file goes last, so the next start continues after a crash. With `isBestEffort`, an engine
 * that does not answer cannot keep the node in its swarm. A task that is known to run can, unless
 * `isForced` is set too.
 */
export async function finishLeave(
  state: NodeState,
  deps: DaemonDeps,
  { isBestEffort, isForced }: LeaveOptions,
  signal: AbortSignal,
): Promise<void> {
  const { directory, log } = deps;
  if (state.mustLeaveRaft === true) {
    await restartToLeaveRaft(state, deps, signal).catch((error: unknown) =>
      log.warn("failed to leave the raft group: remove this node on another manager", { error }),
    );
    signal.throwIfAborted();
  }
  await recordLeave(directory.save({ ...state, phase: "leaving", mustLeaveRaft: false }), deps);
  try {
    await clearEngine(state.nodeId, deps, signal);
  } catch (error) {
    if (!isBestEffort || (error instanceof TasksRunningError && isForced !== true)) throw error;
    log.warn("containers or networks of the swarm remain on this host", { error });
  }
  await endMembership(deps, signal);
}

/** The last steps of a leave, which need no readable state. */
export async function endMembership(deps: DaemonDeps, signal: AbortSignal): Promise<void> {
  await deps.releaseVolumes?.(signal);
  signal.throwIfAborted();
  await deps.directory.removeMembership();
}

/** Tolerates a failed `write` of the state file: a node with a full disk must be able to leave. */
export async function recordLeave(write: Promise<void>, { log }: DaemonDeps): Promise<void> {
  await write.catch((error: unknown) =>
    log.warn("cannot record the leave: repeat it if it is interrupted", { error }),
  );
}

/** Runs the manager once more, because the others may need its vote to remove it. */
async function restartToLeaveRaft(
  state: NodeState,
  deps: DaemonDeps,
  signal: AbortSignal,
): Promise<void> {
  if (state.raftId === undefined) return;
  const progress = new Condition();
  const running = startMember(deps, await loadMember(deps, state), {
    onStatusChange: () => progress.changed(),
  });
  const { member } = running;
  const isRemoved = (): boolean => member.state.raftId === undefined;
  const isSettled = (): boolean => isRemoved() || member.manager?.status().leaderId !== undefined;
  try {
    await withDeadline(deps.clock, LEADER_MS, signal, (deadline) =>
      progress.until(isSettled, deadline),
    );
    await leaveRaft(member, deps, signal);
  } finally {
    await stopMember(running);
  }
}
