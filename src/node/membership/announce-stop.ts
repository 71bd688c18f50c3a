import { errorCodeOf, messageOf } from "../../base/errors.ts";
import { makeAnnounceStopRequest, type Task } from "../../model/generated/types.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { Context } from "../../system/context.ts";
import type { Channel } from "../../system/rpc.ts";
import { AgentsService, VolumesService } from "../../wire/generated/services.ts";
import { failsOverAlone } from "../../model/node/leases.ts";
import { stopMsOf } from "../../model/task/hooks.ts";
import { isTerminal } from "../../model/task/task-state.ts";
import { retry } from "../../system/async/retry.ts";
import type { Member } from "./member.ts";

/** Limits each attempt. */
const ANNOUNCE_MS = 1_000;
/** Outlasts an election. Without the announcement, a standby would take over and lose writes. */
const HOME_RETRIES_MS = 5_000;
const RETRY_MS = 200;
/** Time to copy the last writes in a hand-over, beyond the tasks' grace periods. */
const HAND_OVER_MS = 60_000;

/**
 * Moves the services with `standby: auto` to their standbys. Call it if the daemon stops without a
 * restart. Returns true if there were some, and all have left. The stop then counts as lasting:
 * without a daemon, the containers that stay could not find the moved services.
 */
export async function handOver(
  member: Member,
  { clock, log }: Pick<Context, "clock" | "log">,
  extendTimeout: (ms: number) => Promise<void>,
): Promise<boolean> {
  const tasks = member.assignedTasks().filter(needsDaemon);
  if (tasks.length === 0) return false;
  const limitMs = HAND_OVER_MS + Math.max(...tasks.map(stopMsOf));
  await extendTimeout(limitMs);
  log.info("handing over the services that have a standby");
  const endMs = clock.monotonicMs() + HOME_RETRIES_MS;
  const backoff = (error: unknown): number | undefined =>
    errorCodeOf(error) === "unavailable" && clock.monotonicMs() < endMs ? RETRY_MS : undefined;
  const ask = (signal: AbortSignal): Promise<unknown> =>
    retry({ clock, signal, backoff }, async () => {
      const channel = member.dialManager();
      return channel.unary(VolumesService.HandOver, {}, { signal }).finally(() => channel.close());
    });
  await withDeadline(clock, limitMs, new AbortController().signal, ask).catch((error: unknown) =>
    log.warn("the services with a standby stay on this node", { reason: messageOf(error) }),
  );
  return !member.assignedTasks().some(needsDaemon);
}

/** Call it before an orderly stop of the daemon, while its agent still runs. */
export async function prepareStop(
  member: Member,
  context: Pick<Context, "clock" | "log">,
  isLasting = false,
): Promise<void> {
  await member.prolongLeases?.();
  // Transferring leadership first saves the cluster an election timeout.
  await member.manager?.transferLeadership();
  await announceStop(() => member.dialManager(), context, member.assignedTasks(), isLasting);
}

/**
 * Notifies the managers of a planned stop of this node, which has `tasks`. They wait for its return,
 * unless `isLasting` is set.
 */
export async function announceStop(
  dialManager: () => Channel,
  { clock, log }: Pick<Context, "clock" | "log">,
  tasks: readonly Task[] = [],
  isLasting = false,
): Promise<void> {
  const isNeeded = isLasting || tasks.some(needsDaemon);
  const endMs = clock.monotonicMs() + (isNeeded ? HOME_RETRIES_MS : 0);
  const backoff = (): number | undefined => (clock.monotonicMs() < endMs ? RETRY_MS : undefined);
  const never = new AbortController().signal;
  try {
    await retry({ clock, signal: never, backoff }, async () => {
      const channel = dialManager();
      await withDeadline(clock, ANNOUNCE_MS, never, (signal) =>
        channel.unary(AgentsService.AnnounceStop, makeAnnounceStopRequest({ isLasting }), {
          signal,
        }),
      ).finally(() => channel.close());
    });
  } catch (error) {
    log.info("failed to notify the managers of the stop", { reason: messageOf(error) });
  }
}

function needsDaemon({ serviceAnnotations, status }: Task): boolean {
  return failsOverAlone(serviceAnnotations.labels) && !isTerminal(status.state);
}
