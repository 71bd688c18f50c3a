import { must } from "../../../../base/assert.ts";
import { errorCodeOf } from "../../../../base/errors.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Task } from "../../../../cli/engine-api/task.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { poll } from "../../../../cli/progress/poll.ts";
import { SERVICE_STALL_MS } from "../../../../cli/progress/stall-detector.ts";
import { isBlocked, isCurrent } from "../../../../cli/progress/task-failure.ts";
import { ONE_OFF_LEASE_MS } from "../../../../model/task/one-off.ts";
import { runConcurrently } from "../../../../system/async/run-concurrently.ts";
import { openStreams, relayStreams, resize, type Streams } from "./attach.ts";
import { containerIdOf, tasksOf } from "../project/containers.ts";

const POLL = { intervalMs: 100, interrupted: "" };
const RENEW_MS = ONE_OFF_LEASE_MS / 6;

/** Attaches to a job's container, lets it start, and fails with its exit code unless that is 0. */
export async function attachToJob(
  context: CommandContext,
  id: string,
  streams: Streams,
): Promise<void> {
  const { client, clock } = context;
  const renew = (attached: boolean): Promise<void> =>
    client.post(`/skein/jobs/${id}/renew`, undefined, { query: { attached } });
  // A timer, because a renewal that hangs must not delay the next one.
  const tick = (): void => {
    cancel = clock.after(RENEW_MS, tick);
    renew(false).catch(() => undefined); // The waits below notice a job that has expired.
  };
  let cancel = clock.after(RENEW_MS, tick);
  try {
    const target = `/containers/${containerIdOf(await untilState(context, id, ["ready"]))}`;
    const path = `${target}/attach?stream=1&stdout=1&stderr=1&stdin=${streams.hasInput}`;
    const opened = await openStreams(context, streams, path);
    await runConcurrently(context.interrupt, [
      (interrupt) => relayStreams({ ...context, interrupt }, streams, opened, target),
      async (interrupt) => {
        await poll(
          context,
          POLL,
          () => renew(true).then(() => ({})),
          () => true,
        );
        // The engine keeps the streams open if the container fails to start.
        await untilStarted({ ...context, interrupt }, id);
        if (streams.hasTty) await resize(context, target);
      },
    ]);
    const { Status: status } = await untilState(context, id, ["complete", "failed"]);
    if (status.State === "complete") return;
    const code = status.ContainerStatus?.ExitCode ?? 0;
    // Above 128, the cause may be a signal or the memory limit.
    throw new ExitError(code > 0 && code <= 128 ? "" : (status.Err ?? ""), Math.max(code, 1));
  } finally {
    cancel();
  }
}

export async function untilStarted(context: CommandContext, id: string): Promise<Task> {
  const task = await untilState(context, id, ["running", "complete", "failed"]);
  const { State: state, Err: error = "", ContainerStatus: container } = task.Status;
  if (state !== "failed") return task;
  const path = `/containers/${containerIdOf(task)}/json`;
  const { State: actual } = await context.client.get<{ State: { Status: string } }>(path);
  if (actual.Status === "created")
    throw new ExitError(error, Math.max(container?.ExitCode ?? 0, 1));
  return task;
}

/** Fails if the task ends in another state, or finds no node. */
async function untilState(
  context: CommandContext,
  id: string,
  states: readonly string[],
): Promise<Task> {
  const { clock, stderr } = context;
  const startMs = clock.monotonicMs();
  const read = (): Promise<Task[]> =>
    tasksOf(context, id).catch((error: unknown) => {
      if (errorCodeOf(error) === "notFound") refuse("The command was stopped: its job was removed");
      throw error;
    });
  let printed = "";
  const [found] = await poll(context, POLL, read, ([task]) => {
    if (!task) return false;
    const { State: state, Err: error = "" } = task.Status;
    if (states.includes(state)) return true;
    if (!isCurrent(task))
      refuse(error || "The command was stopped: its node has failed or was drained");
    if (isBlocked(task) && clock.monotonicMs() - startMs > SERVICE_STALL_MS)
      refuse(`The command cannot start: ${error}`);
    // A running task has an error only between the end of its container and its exit code.
    if (state !== "running" && error !== "" && error !== printed)
      stderr.write(`Waiting: ${(printed = error)}\n`);
    return false;
  });
  return must(found, "the wait ends with a task");
}
