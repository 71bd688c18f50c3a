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
/** Three default grace periods. The node's engine may hang. */
const SLOW_MS = 30_000;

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
  let hasNamedNodes = false;
  while (waiting.length > 0) {
    check(waiting);
    if (waiting.length !== lastCount)
      stdout.write(`Waiting for ${counted(waiting.length, "task")} to stop\n`);
    lastCount = waiting.length;
    await clock.sleep(pollPauseMs(clock.monotonicMs() - startMs), interrupt);
    if (interrupt.aborted) check(waiting);
    const remaining = await tolerate(remainingTasks(client, waiting));
    if (!remaining) continue;
    // The list only shortens the wait, so its failure must not fail the command.
    const nodes = remaining.some(({ NodeID: nodeId }) => nodeId !== undefined)
      ? await client.get<readonly Node[]>("/nodes").catch(() => [])
      : [];
    waiting = withoutDownNodes(context, remaining, nodes);
    if (hasNamedNodes || clock.monotonicMs() - startMs < SLOW_MS) continue;
    hasNamedNodes = true;
    const names = nodes
      .filter(({ ID: id }) => waiting.some(({ NodeID }) => NodeID === id))
      .map(nameOf);
    if (names.length > 0)
      stdout.write(
        `Still waiting for ${names.join(", ")}. '${context.program} node ls' shows a host's problems.\n`,
      );
  }
}

function nameOf({ ID: id, Description: description }: Node): string {
  return description.Hostname ?? id;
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
function withoutDownNodes(
  { stderr }: CommandContext,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Task[] {
  let rest = tasks;
  for (const node of nodes.filter(isDown)) {
    const { ID: id } = node;
    const count = rest.filter(({ NodeID: nodeId }) => nodeId === id).length;
    if (count === 0) continue;
    stderr.write(
      `Not waiting for ${counted(count, "task")} on node ${nameOf(node)}, which is down. ` +
        "Its containers may keep running until it reconnects.\n",
    );
    rest = rest.filter(({ NodeID: nodeId }) => nodeId !== id);
  }
  return rest;
}
