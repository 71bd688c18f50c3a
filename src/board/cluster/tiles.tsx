import type { VNode } from "preact";
import type { BoardTask, Health } from "../../model/board/messages.ts";
import { affects } from "../../model/board/problem-text.ts";
import type { BoardState } from "../../model/board/state.ts";
import { ageText, figure, taskLabel } from "../../model/board/text.ts";
import { nodeName, type Scene } from "../data/scene.ts";
import { healthCounts } from "../parts/strips.tsx";

/** Further tasks of one group are only counted. Those that are not running come first then. */
const MAX_SQUARES = 400;

interface Emphasis {
  /** Changes if the result of `healthOf` does. */
  readonly key: string;
  readonly healthOf: (task: BoardTask) => Health;
  readonly classOf: (task: BoardTask) => string;
}

interface GroupProps {
  readonly tasks: readonly BoardTask[];
  readonly emphasis: Emphasis;
}

/** Keeps a task in a restart loop amber between crashes, and dims tasks outside the highlighted problem. */
export function emphasisOf({ state, highlight }: Scene, tasks: readonly BoardTask[]): Emphasis {
  const looping = tasks.filter(
    ({ id, health, failures }) =>
      health === "running" &&
      failures !== undefined &&
      state.summary.problems.some(({ taskIds }) => taskIds?.includes(id)),
  );
  return emphasize(looping, highlight);
}

/** A function of its own, so that the closures do not retain the state. */
function emphasize(looping: readonly BoardTask[], highlight: Scene["highlight"]): Emphasis {
  const healthOf = (task: BoardTask): Health => (looping.includes(task) ? "waiting" : task.health);
  const isDim = ({ serviceId, nodeId }: BoardTask): boolean =>
    highlight !== undefined &&
    !affects(highlight, serviceId) &&
    highlight.nodeIds?.includes(nodeId) !== true;
  return {
    key: looping.map(({ id }) => id).join(),
    healthOf,
    classOf: (task) => healthOf(task) + (isDim(task) ? " dim" : ""),
  };
}

export function Squares({ tasks, emphasis }: GroupProps): VNode {
  const rank = (task: BoardTask): number => Number(task.health === "running");
  const shown =
    tasks.length > MAX_SQUARES
      ? tasks.toSorted((a, b) => rank(a) - rank(b)).slice(0, MAX_SQUARES)
      : tasks;
  const label = healthCounts(tasks)
    .map(([health, count]) => `${count} ${health}`)
    .join(", ");
  return (
    <div class="squares" role="img" aria-label={label || "no tasks"}>
      {shown.map((task) => (
        <i class={`square ${emphasis.classOf(task)}`} />
      ))}
      {tasks.length > MAX_SQUARES && <small>+{figure(tasks.length - MAX_SQUARES)}</small>}
    </div>
  );
}

/** With `isJoined`, running neighbours of one service share a tile. Healthy global tasks are only named. */
export function Tiles({
  state,
  tasks,
  emphasis,
  isJoined,
}: GroupProps & { state: BoardState; isJoined: boolean }): VNode {
  const runs: { task: BoardTask; count: number }[] = [];
  const globals: BoardTask[] = [];
  for (const task of tasks) {
    const last = runs.at(-1);
    const health = emphasis.healthOf(task);
    const continuesRun =
      last?.task.serviceId === task.serviceId && emphasis.healthOf(last.task) === health;
    if (
      state.services.get(task.serviceId)?.mode === "global" &&
      ["running", "lost"].includes(health)
    )
      globals.push(task);
    else if (isJoined && continuesRun && health === "running") last.count++;
    else runs.push({ task, count: 1 });
  }
  const noteOf = (task: BoardTask, count: number): string => {
    const health = emphasis.healthOf(task);
    const outage = state.summary.outages?.find(({ serviceId }) => serviceId === task.serviceId);
    if (health === "lost" && outage?.target && !task.movedTo)
      return `${isJoined ? "→" : "moves to"} ${outage.target}`;
    if (task.movedTo !== undefined)
      return task.movedTo === "" ? "waits" : `→ ${nodeName(state, task.movedTo)}`;
    if (!isJoined && health !== task.health) return "restarted";
    if (!isJoined && health === "lost") return "down";
    if (!isJoined) return health === "running" ? ageText(state.nowMs - task.sinceMs) : health;
    if (count > 1) return `×${count}`;
    return health === "running" || task.slot === 0 ? "" : `.${task.slot}`;
  };
  return (
    <>
      {runs.map(({ task, count }) => (
        <a
          key={task.id}
          class={`tile ${emphasis.classOf(task)}`}
          style={{ "--count": count }}
          tabIndex={-1}
          href={`#/services/${task.serviceId}`}
          title={`${taskLabel(task)}: ${task.health}`}
        >
          <span>{isJoined ? task.service : taskLabel(task)}</span>
          <span class={task.movedTo === "" ? "warning" : ""}>{noteOf(task, count)}</span>
        </a>
      ))}
      <p class="globals">{globals.map(({ service }) => service).join(" ")}</p>
    </>
  );
}
