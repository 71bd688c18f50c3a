import { formatDuration } from "../../base/notation/duration.ts";
import type { CommandContext } from "../command.ts";
import type { Node } from "../engine-api/node.ts";
import { ENDED_STATES, type Task } from "../engine-api/task.ts";
import { ExitError } from "../exit.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { nameTasks } from "../client/task-names.ts";
import { inBackground, poll } from "./poll.ts";
import { counted } from "../../model/board/text.ts";

const POLL_MS = 500;
const NS_PER_MS = 1e6;
const MAX_LISTED_TASKS = 5;

/**
 * Waits until a drained node has no tasks left, printing the remaining count. Rejects after
 * `timeout` nanoseconds.
 */
export async function waitUntilDrained(
  context: CommandContext,
  node: Node,
  timeout: number | undefined,
): Promise<void> {
  const { clock, program, stdout } = context;
  const name = node.Description.Hostname ?? node.ID;
  const endMs = clock.monotonicMs() + (timeout ?? Infinity) / NS_PER_MS;
  const options = { intervalMs: POLL_MS, interrupted: inBackground(`${program} node ps ${name}`) };
  const read = () => tasksLeft(context, node.ID);
  let lastLine = "";
  const remaining = await poll(context, options, read, (tasks) => {
    const line =
      tasks.length === 0 ? `${name} is empty` : `${name}: ${counted(tasks.length, "task")} left`;
    if (line !== lastLine) stdout.write(`${line}\n`);
    lastLine = line;
    return tasks.length === 0 || clock.monotonicMs() >= endMs;
  });
  if (timeout !== undefined && remaining.length > 0)
    throw await timeoutError(context, name, remaining, timeout);
}

async function tasksLeft({ client }: CommandContext, nodeId: string): Promise<readonly Task[]> {
  const filters = filterQuery([["node", nodeId]]);
  const tasks = await client.get<Task[]>("/tasks", { filters });
  return tasks.filter(({ Status: status }) => !ENDED_STATES.includes(status.State));
}

async function timeoutError(
  { client, program }: CommandContext,
  name: string,
  remaining: readonly Task[],
  timeout: number,
): Promise<ExitError> {
  const named = await nameTasks(client, remaining.slice(0, MAX_LISTED_TASKS), { resolve: true });
  const descriptions = named.map(
    ({ name: task, task: { Status: status } }) => `${task} ${status.State}`,
  );
  const more =
    remaining.length > MAX_LISTED_TASKS ? `, and ${remaining.length - MAX_LISTED_TASKS} more` : "";
  return new ExitError(
    `${name} still has ${counted(remaining.length, "task")} after ${formatDuration(timeout)}: ${descriptions.join(", ")}${more}\n` +
      `The operation continues in background: use '${program} node ps ${name}' to check progress.`,
  );
}
