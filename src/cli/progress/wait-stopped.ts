import { ignoreNotFound } from "../../base/errors.ts";
import { counted } from "../../model/board/text.ts";
import { isDown } from "../../model/node/condition.ts";
import type { EngineClient } from "../client/client.ts";
import type { CommandContext } from "../command.ts";
import type { Node } from "../engine-api/node.ts";
import { ENDED_STATES, type Task } from "../engine-api/task.ts";
import { filterQuery } from "../flags/filter-flag.ts";
import { outageTolerance, pollPauseMs } from "./poll.ts";

/** Keeps the query short enough for a proxy. */
const IDS_PER_REQUEST = 100;

export function isLive({ Status: status }: Task): boolean {
  return !ENDED_STATES.includes(status.State);
}

/**
 * Waits until all `tasks` have ended, have been deleted, or are on a down node. `check` gets the
 * remaining tasks before each pause, and throws to end the wait.
 */
export async function waitUntilStopped(
  context: CommandContext,
  tasks: readonly Task[],
  check: (remaining: readonly Task[]) => void,
): Promise<void> {
  const { client, clock, interrupt, stdout } = context;
  const startMs = clock.monotonicMs();
  const tolerate = outageTolerance(clock);
  let waiting: readonly Task[] = tasks.filter(isLive);
  let lastCount = 0;
  while (waiting.length > 0) {
    check(waiting);
    if (waiting.length !== lastCount)
      stdout.write(`Waiting for ${counted(waiting.length, "task")} to stop\n`);
    lastCount = waiting.length;
    await clock.sleep(pollPauseMs(clock.monotonicMs() - startMs), interrupt);
    if (interrupt.aborted) check(waiting);
    const remaining = await tolerate(remainingTasks(client, waiting));
    if (remaining) waiting = await withoutDownNodes(context, remaining);
  }
}

/** Fetches tasks by ID, because the label filter does not match tasks of removed services. */
async function remainingTasks(client: EngineClient, waiting: readonly Task[]): Promise<Task[]> {
  const remaining: Task[] = [];
  for (let at = 0; at < waiting.length; at += IDS_PER_REQUEST) {
    const ids = waiting.slice(at, at + IDS_PER_REQUEST).map(({ ID: id }) => id);
    const found = await (ids.length === 1
      ? client.get<Task>(`/tasks/${ids.join()}`).catch(ignoreNotFound)
      : client.get<Task[]>("/tasks", { filters: filterQuery(ids.map((id) => ["id", id])) }));
    remaining.push(...[found ?? []].flat().filter(isLive));
  }
  return remaining;
}

/** A down node cannot report that its tasks have stopped. Warns about these tasks and omits them. */
async function withoutDownNodes(
  { client, stderr }: CommandContext,
  tasks: readonly Task[],
): Promise<readonly Task[]> {
  if (tasks.every(({ NodeID: nodeId }) => nodeId === undefined)) return tasks;
  // The list only shortens the wait, so a failure must not leave the stack half removed.
  const nodes = await client.get<readonly Node[]>("/nodes").catch(() => []);
  let rest = tasks;
  for (const { ID: id, Description: description } of nodes.filter(isDown)) {
    const count = rest.filter(({ NodeID: nodeId }) => nodeId === id).length;
    if (count === 0) continue;
    stderr.write(
      `Not waiting for ${counted(count, "task")} on node ${description.Hostname ?? id}, which is down. ` +
        "Its containers may keep running until it reconnects.\n",
    );
    rest = rest.filter(({ NodeID: nodeId }) => nodeId !== id);
  }
  return rest;
}
