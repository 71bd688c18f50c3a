import type { VNode } from "preact";
import type { Move } from "../../model/board/details.ts";
import type { BoardTask, Health } from "../../model/board/messages.ts";
import type { BoardState } from "../../model/board/state.ts";
import { bytesText, figure, taskLabel } from "../../model/board/text.ts";
import { NO_TASKS, nodeName, type ViewProps } from "../data/scene.ts";

const MAX_CHIPS = 4;
const MAX_MOVES = 24;

export function healthCounts(tasks: Iterable<BoardTask>): readonly (readonly [string, number])[] {
  const counts: Record<Health, number> = {
    running: 0,
    starting: 0,
    stopping: 0,
    waiting: 0,
    failed: 0,
    lost: 0,
  };
  for (const { health } of tasks) counts[health]++;
  return Object.entries(counts).filter(([, count]) => count > 0);
}

export function Legend({ tasks }: { tasks: Iterable<BoardTask> }): VNode {
  return (
    <p class="legend">
      {healthCounts(tasks).map(([health, count]) => (
        <span key={health}>
          <i class={`square ${health}`} />
          {figure(count)} {health === "lost" ? "down with their node" : health}
        </span>
      ))}
    </p>
  );
}

/** Always present, so that nothing moves when a task starts to wait. */
export function WaitingStrip({ scene }: ViewProps): VNode {
  const tasks = scene.state.byNode.get("") ?? NO_TASKS;
  if (tasks.length === 0) return <p class="strip">No task waits for a node</p>;
  const groups = new Map<string, { task: BoardTask; count: number }>();
  for (const task of tasks) {
    const key = tasks.length > MAX_CHIPS ? task.serviceId : task.id;
    groups.set(key, { task, count: (groups.get(key)?.count ?? 0) + 1 });
  }
  return (
    <p class="strip">
      <span class="warning">Waiting for a node</span>
      {[...groups.values()].slice(0, MAX_CHIPS).map(({ task, count }) => (
        <a class="tile waiting" href={`#/services/${task.serviceId}`}>
          <span>{count > 1 ? `${task.service} ×${figure(count)}` : taskLabel(task)}</span>
          {task.memory > 0 && <span>{bytesText(task.memory)}</span>}
        </a>
      ))}
      {groups.size > MAX_CHIPS && `and ${groups.size - MAX_CHIPS} more`}
    </p>
  );
}

export function PreviewStrip({ scene: { state, preview } }: ViewProps): VNode | null {
  if (!preview || preview.moves.length === 0) return null;
  return (
    <p class="strip">
      After this change
      {preview.moves.slice(0, MAX_MOVES).map((move) => (
        <span
          class={`tile ${move.reason === undefined ? "planned" : "waiting"}`}
          title={move.reason}
        >
          <span>{move.name}</span>
          <span>{destination(state, move)}</span>
        </span>
      ))}
      {preview.moves.length > MAX_MOVES && `and ${figure(preview.moves.length - MAX_MOVES)} more`}
    </p>
  );
}

function destination(state: BoardState, { nodeId, reason }: Move): string {
  if (nodeId !== undefined) return `→ ${nodeName(state, nodeId)}`;
  return reason === undefined ? "stops" : "no node";
}
