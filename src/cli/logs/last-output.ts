import { OperationalError } from "../../base/errors.ts";
import { withDeadline } from "../../system/async/deadline.ts";
import type { EngineClient } from "../client/client.ts";
import type { Task } from "../engine-api/task.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { lastFailure } from "../progress/task-failure.ts";
import { framesOf } from "./log-frames.ts";
import type { CommandContext } from "../command.ts";

const LINES = 10;
/** The task's node may be unreachable. */
const TIMEOUT_MS = 5000;

export interface LastOutput {
  readonly TaskID: string;
  readonly Lines: readonly string[];
}

/**
 * Fetches the last lines of a failed task, or of a service's most recently failed task. Returns
 * undefined if no task has failed or its logs are unavailable.
 */
export async function lastOutput(
  { client, clock, interrupt }: CommandContext,
  kind: "service" | "task" | "anyTask",
  id: string,
  lines = LINES,
): Promise<LastOutput | undefined> {
  const filters = filterQuery(
    kind !== "service"
      ? [["id", id]]
      : [
          ["service", id],
          ["_up-to-date", "true"],
        ],
  );
  try {
    const tasks = await client.get<Task[]>("/tasks", { filters });
    const started = tasks.filter(({ Status: status }) => status.State !== "rejected");
    // A task that never answered has no failure.
    const task = kind === "anyTask" ? started[0] : lastFailure(started);
    if (task === undefined) return undefined;
    const text = (
      await withDeadline(clock, TIMEOUT_MS, interrupt, (signal) =>
        readTail(client, task, lines, signal),
      )
    ).trimEnd();
    return text === "" ? undefined : { TaskID: task.ID, Lines: text.split(/\r?\n/).slice(-lines) };
  } catch (error) {
    if (error instanceof OperationalError && error.code !== "cancelled") return undefined;
    throw error;
  }
}

async function readTail(
  client: EngineClient,
  task: Task,
  lines: number,
  signal: AbortSignal,
): Promise<string> {
  const query = { stdout: 1, stderr: 1, tail: lines };
  const stream = client.stream(`/tasks/${task.ID}/logs`, query, signal);
  const chunks: Uint8Array[] = [];
  if (task.Spec.ContainerSpec?.TTY === true) {
    for await (const chunk of stream) chunks.push(chunk);
  } else {
    for await (const { from, bytes } of framesOf(stream)) if (from !== "daemon") chunks.push(bytes);
  }
  return Buffer.concat(chunks).toString("utf8");
}
