import { OperationalError, errorCodeOf } from "../../base/errors.ts";
import {
  makeListTasksRequest,
  makeListTasksRequest_Filters,
  makeSubscribeLogsRequest,
  type LogMessage,
  type LogSelector,
  type LogSubscriptionOptions,
} from "../../model/generated/types.ts";
import { LogPosition, compareTimes } from "../../model/log-position.ts";
import { timestampOf } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import { childController } from "../../system/async/deadline.ts";
import type { Channel } from "../../system/rpc.ts";
import { ControlService, LogsService } from "../../wire/generated/services.ts";
import type { NodeControl } from "../node-control.ts";

/** Reading fails after this long without a leader. */
const NO_LEADER_TIMEOUT_MS = 30_000;
const RETRY_MS = 250;
/** Interval for detecting a leader change. */
const CHECK_MS = 2_000;
/** Clocks of managers and workers may differ by this much. */
const SKEW_MS = 5_000;

interface Deps {
  readonly node: Pick<NodeControl, "control">;
  readonly clock: Clock;
}

/**
 * Streams logs from the leader. After a leader change, resumes from the last position and skips
 * duplicates. Throws if logs are incomplete or no leader appears in time. Returns without an error
 * when `signal` aborts.
 */
export async function* readLogs(
  deps: Deps,
  selector: LogSelector,
  options: LogSubscriptionOptions,
  signal: AbortSignal,
): AsyncGenerator<LogMessage> {
  const { node, clock } = deps;
  const position = new LogPosition();
  const startedMs = clock.wallMs();
  let currentOptions = options;
  let lastResponseMs = clock.monotonicMs();
  while (!signal.aborted) {
    const { controller, release } = childController(signal);
    try {
      const channel = node.control();
      watchLeader(deps, channel, controller, () => {
        // A followed service may be silent for hours.
        if (options.follow) lastResponseMs = clock.monotonicMs();
      });
      const request = makeSubscribeLogsRequest({ selector, options: currentOptions });
      const stream = channel.serverStream(LogsService.SubscribeLogs, request, {
        signal: controller.signal,
      });
      for await (const { messages } of stream) {
        for (const message of messages) if (position.accept(message)) yield message;
        lastResponseMs = clock.monotonicMs();
        if (!options.follow || !position.isCrowded) continue;
        const taskIds = new Set(await tasksOf(node, selector, controller.signal));
        position.retain((id) => taskIds.size === 0 || taskIds.has(id));
      }
      return;
    } catch (error) {
      if (signal.aborted) return;
      if (!isTransient(error)) throw error;
      if (clock.monotonicMs() - lastResponseMs > NO_LEADER_TIMEOUT_MS) throw noLeaderError(error);
    } finally {
      controller.abort();
      release();
    }
    await clock.sleep(RETRY_MS, signal);
    position.resume();
    currentOptions = await resumeOptions(deps, { selector, options, position, startedMs }, signal);
  }
}

interface ResumeState {
  readonly selector: LogSelector;
  readonly options: LogSubscriptionOptions;
  readonly position: LogPosition;
  readonly startedMs: number;
}

/**
 * Resumes at the earliest of the tasks' last timestamps. If a task has sent nothing yet, goes back
 * to the start of the request, or without `follow` repeats it; the caller drops duplicates.
 */
async function resumeOptions(
  { node }: Deps,
  { selector, options, position, startedMs }: ResumeState,
  signal: AbortSignal,
): Promise<LogSubscriptionOptions> {
  const taskIds = await tasksOf(node, selector, signal);
  const since = taskIds.length === 0 ? undefined : position.since(taskIds);
  if (since !== undefined) return { ...options, since, tail: 0 };
  if (options.tail === 0 || !options.follow) return options;
  const started = timestampOf(startedMs - SKEW_MS);
  const isLater = options.since !== undefined && compareTimes(options.since, started) > 0;
  return { ...options, since: isLater ? options.since : started, tail: 0 };
}

async function tasksOf(
  node: Deps["node"],
  { serviceIds, taskIds }: LogSelector,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (serviceIds.length === 0) return taskIds;
  try {
    const filters = makeListTasksRequest_Filters({ serviceIds });
    const request = makeListTasksRequest({ filters });
    const { tasks } = await node.control().unary(ControlService.ListTasks, request, { signal });
    return tasks.filter(({ nodeId }) => nodeId !== "").map(({ id }) => id);
  } catch {
    return []; // Still no leader. The next subscription reports the error.
  }
}

/** True for errors that an election or a lost manager can cause. */
function isTransient(error: unknown): boolean {
  const code = errorCodeOf(error);
  return code === "unavailable" || code === "aborted" || code === "cancelled";
}

function noLeaderError(cause: unknown): OperationalError {
  return new OperationalError(
    "unavailable",
    `no manager could send the logs for ${NO_LEADER_TIMEOUT_MS / 1000} seconds: does the swarm have a leader?`,
    { cause },
  );
}

/** Aborts the subscription when the leader changes, because a partitioned leader cannot end it. */
function watchLeader(
  { node, clock }: Deps,
  channel: Channel,
  controller: AbortController,
  onSeen: () => void,
): void {
  let seenMs = clock.monotonicMs();
  const check = (): void => {
    const leader = leaderOf(node);
    if (leader === channel) {
      seenMs = clock.monotonicMs();
      onSeen();
    }
    const isLost = leader === undefined && clock.monotonicMs() - seenMs > NO_LEADER_TIMEOUT_MS;
    if (isLost || (leader !== undefined && leader !== channel)) {
      controller.abort(new OperationalError("unavailable", "the leader changed"));
    } else {
      cancel = clock.after(CHECK_MS, check);
    }
  };
  let cancel = clock.after(CHECK_MS, check);
  controller.signal.addEventListener("abort", () => cancel(), { once: true });
}

function leaderOf(node: Deps["node"]): Channel | undefined {
  try {
    return node.control();
  } catch {
    return undefined; // An election is in progress; the subscription may survive it.
  }
}
