import { OperationalError } from "../../base/errors.ts";
import { makeLeaveRequest, makeRaftMember } from "../../model/generated/types.ts";
import { LABELS } from "../../model/labels/table.ts";
import { isReplicating, type RaftStatus } from "../../raft/status.ts";
import { unlessAborted, withDeadline } from "../../system/async/deadline.ts";
import { retry } from "../../system/async/retry.ts";
import type { Context } from "../../system/context.ts";
import { RaftMembershipService } from "../../wire/generated/services.ts";
import type { Engine, EngineTask } from "../../worker/engine/engine.ts";
import { isStoppedWithHost } from "../../worker/task/host-shutdown.ts";
import type { Member } from "./member.ts";

type Deps = Pick<Context, "clock" | "log">;

const LEAVE_MS = 15_000;
/** Without a leader, the attempt ends sooner: the quorum is probably lost. */
const LEADERLESS_MS = 5_000;
const LEAVE_RETRY_MS = 100;
const CLEAR_MS = 60_000;
/** Longest wait for a running task. After it the leave fails, and continues in the background. */
const STOP_MS = 660_000;

/** The texts are Docker's. Source: moby daemon/cluster/swarm.go. */
export function refuseLeaveWithoutForce({ members }: RaftStatus): never {
  const intro =
    "You are attempting to leave the swarm on a node that is participating as a manager. ";
  if (members.length <= 1) {
    throw new OperationalError(
      "unavailable",
      `${intro}Removing the last manager erases all current state of the swarm. Use \`--force\` to ignore this message. `,
    );
  }
  const reachable = members.filter(isReplicating).length;
  const unreachable = members.length - reachable;
  const quorumLost =
    reachable - 2 <= unreachable
      ? `Removing this node leaves ${reachable - 1} managers out of ${members.length}. Without a Raft ` +
        "quorum your swarm will be inaccessible. "
      : "";
  throw new OperationalError(
    "unavailable",
    `${intro}${quorumLost}The only way to restore a swarm that has lost consensus is to reinitialize it ` +
      "with `--force-new-cluster`. Use `--force` to suppress this message.",
  );
}

/**
 * If a running task has a standby, stops the tasks as for a power-off, which sends their last writes.
 * Precedes `leaveRaft`, because a manager's agent reaches the leader through that manager.
 */
export async function sendLastWrites(
  member: Member,
  { clock, log }: Deps,
  signal: AbortSignal,
): Promise<void> {
  const { shutDown } = member;
  const isHome = member
    .assignedTasks()
    .some(
      (task) => isStoppedWithHost(task) && LABELS.standby.isSet(task.serviceAnnotations.labels),
    );
  if (!isHome || !shutDown) return;
  await withDeadline(clock, STOP_MS, signal, (deadline) =>
    unlessAborted(shutDown({ isPoweringOff: true }), deadline),
  ).catch((error: unknown) => log.warn("a standby may lack the last writes", { error }));
}

/**
 * Removes this manager from the raft group, so that it no longer counts towards the quorum. If that
 * fails, logs a warning and the operator must remove it.
 */
export async function leaveRaft(
  member: Member,
  { clock, log }: Deps,
  signal: AbortSignal,
): Promise<void> {
  const { manager, state } = member;
  const status = manager?.status();
  if (!manager || !status || status.members.length <= 1) return;
  const node = makeRaftMember({ raftId: status.raftId, nodeId: state.nodeId });
  const request = makeLeaveRequest({ node });
  const electedByMs = clock.monotonicMs() + LEADERLESS_MS;
  const backoff = (): number | undefined =>
    manager.status().leaderId !== undefined || clock.monotonicMs() < electedByMs
      ? LEAVE_RETRY_MS
      : undefined;
  try {
    await withDeadline(clock, LEAVE_MS, signal, async (deadline) => {
      if (status.leading) await manager.transferLeadership();
      // Retry until a new leader is elected and in contact with a quorum.
      await retry({ clock, signal: deadline, backoff }, async () => {
        try {
          await manager
            .agentChannel()
            .unary(RaftMembershipService.Leave, request, { signal: deadline });
        } catch (error) {
          // The removal may have succeeded even though its response was lost.
          if (!manager.status().removed) throw error;
        }
      });
    });
  } catch (error) {
    log.warn("failed to leave the raft group: remove this node on another manager", { error });
  }
}

/** Stops and removes all of this node's tasks, each with its grace period. Logs failures. */
export async function clearTasks(
  engine: Engine,
  { clock, log }: Deps,
  signal: AbortSignal,
): Promise<void> {
  const warn = (error: unknown): void =>
    log.warn("some tasks of this node could not be removed from its engine", { error });
  const remove = ({ taskId, running }: EngineTask): Promise<void> =>
    withDeadline(clock, running ? STOP_MS : CLEAR_MS, signal, (deadline) =>
      engine.remove(taskId, deadline),
    );
  try {
    const tasks = await withDeadline(clock, CLEAR_MS, signal, (deadline) => engine.list(deadline));
    // One failure must not end the wait for the other tasks.
    const results = await Promise.allSettled(tasks.map(remove));
    const failure = results.find((result) => result.status === "rejected");
    if (failure) warn(failure.reason);
  } catch (error) {
    warn(error);
  }
}

export class TasksRunningError extends OperationalError {
  constructor(taskId: string, count: number) {
    const subject = count > 1 ? `task ${taskId} and ${count - 1} more are` : `task ${taskId} is`;
    super("unavailable", `${subject} still running`);
  }
}

/** Throws unless the engine confirms that none of this node's tasks runs. */
export async function checkTasksStopped(
  engine: Engine,
  { clock }: Deps,
  signal: AbortSignal,
): Promise<void> {
  const tasks = await withDeadline(clock, CLEAR_MS, signal, (deadline) => engine.list(deadline));
  const running = tasks.filter((task) => task.running);
  if (running[0]) throw new TasksRunningError(running[0].taskId, running.length);
}
