import type { VNode } from "preact";
import type { BoardPlan, NodeDetails } from "../../model/board/details.ts";
import type { BoardNode, BoardTask } from "../../model/board/messages.ts";
import { ageText, bytesText, taskLabel } from "../../model/board/text.ts";
import { NO_TASKS, nodeName, percent, type ViewProps } from "../data/scene.ts";
import { ShellButton } from "../parts/shell-dialog.tsx";
import { shortReason } from "./lanes.tsx";

const VESSEL_PX = 400;
/** Height of a table row in styles/details.css. */
const ROW_PX = 34;

interface TasksProps extends ViewProps {
  readonly node: BoardNode;
  readonly details: NodeDetails;
  readonly plan: BoardPlan | undefined;
}

export function NodeTasks(props: TasksProps): VNode {
  const { scene, node } = props;
  const tasks = (scene.state.byNode.get(node.id) ?? NO_TASKS).toSorted(
    (a, b) => b.memory - a.memory,
  );
  return (
    <div class="node-tasks">
      <Memory node={node} tasks={tasks.filter(({ memory }) => memory > 0)} />
      <table>
        <thead>
          <tr>
            <th>Task</th>
            <th class="wide">Image</th>
            <th class="wide">Runs for</th>
            <th>Uses / reserved</th>
            <th colSpan={2}>{node.state === "down" ? "Moved to" : "If drained, goes to"}</th>
          </tr>
        </thead>
        <tbody>
          {tasks.map((task) => (
            <TaskRow key={task.id} {...props} task={task} />
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** Draws the reservations to scale, each joined to its table row. */
function Memory({ node, tasks }: { node: BoardNode; tasks: readonly BoardTask[] }): VNode {
  const total = Math.max(1, node.memory, node.reservedMemory);
  const free = total - node.reservedMemory;
  let bottom = (VESSEL_PX * free) / total;
  const ribbons = tasks.map(({ memory }, at) => {
    const top = bottom;
    const row = at * ROW_PX;
    const next = (at + 1) * ROW_PX;
    bottom += (VESSEL_PX * memory) / total;
    return (
      <path
        d={`M0 ${top}C26 ${top} 26 ${row} 52 ${row}V${next}C26 ${next} 26 ${bottom} 0 ${bottom}`}
      />
    );
  });
  const block = (look: string, memory: number, label: string): VNode => (
    <div class={look} style={{ flexBasis: percent(memory, total) }}>
      {(VESSEL_PX * memory) / total >= 14 && <span>{label}</span>}
    </div>
  );
  return (
    <div class="memory" aria-hidden="true">
      <small>{bytesText(node.memory)} of memory</small>
      <div class="vessel">
        {tasks.toReversed().map((task) => block("block", task.memory, taskLabel(task)))}
        {block("block free", free, "unreserved")}
      </div>
      <svg width={52} height={VESSEL_PX}>
        {ribbons}
      </svg>
    </div>
  );
}

function TaskRow({ scene, task, details, plan }: TasksProps & { task: BoardTask }): VNode {
  const { state } = scene;
  const { image, usedMemory } = details.tasks.find(({ id }) => id === task.id) ?? {};
  const move = plan?.moves.find(({ stoppedId }) => stoppedId === task.id);
  const target = move?.nodeId ?? task.movedTo;
  const reason = target === "" ? "waits for a node" : move?.reason;
  const stop = move && (task.slot === 0 ? "stops: one per node" : "stops");
  return (
    <tr>
      <th scope="row">
        <a href={`#/services/${task.serviceId}`}>{taskLabel(task)}</a>
      </th>
      <td class="wide" title={image}>
        {image}
      </td>
      <td class={task.health === "failed" ? "wide error" : "wide"}>
        {task.health === "running" ? ageText(state.nowMs - task.sinceMs) : task.health}
      </td>
      <td>
        <span class="meter wide">
          <i style={{ width: percent(usedMemory ?? 0, task.memory) }} />
        </span>
        {usedMemory === undefined ? "–" : bytesText(usedMemory)} /{" "}
        {task.memory > 0 ? bytesText(task.memory) : "none"}
      </td>
      <td class={reason === undefined ? "" : "warning"} title={reason}>
        {reason !== undefined
          ? shortReason(reason)
          : target === undefined
            ? stop
            : nodeName(state, target)}
      </td>
      <td>
        <ShellButton scene={scene} task={task} />
      </td>
    </tr>
  );
}
