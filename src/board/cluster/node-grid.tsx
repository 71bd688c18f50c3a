import type { VNode } from "preact";
import { useRef } from "preact/hooks";
import type { BoardNode } from "../../model/board/messages.ts";
import { nodeStateOf } from "../../model/board/state.ts";
import { bytesText, compareNames, counted } from "../../model/board/text.ts";
import { NO_TASKS, percent, type ViewProps } from "../data/scene.ts";
import { chooseLayout, type Area, type Layout } from "./layout.ts";
import { Memo } from "./memo.ts";
import { Squares, Tiles, emphasisOf } from "./tiles.tsx";

export function NodeGrid({
  scene,
  nodes,
  area,
}: ViewProps & { nodes: readonly BoardNode[]; area: Area }): VNode {
  const { byNode, services } = scene.state;
  // Tiles shrink when tasks are added, but grow only after a large drop, so the layout does not flap.
  const peaks = useRef(new Map<string, number>()).current;
  const sizeOf = ({ id }: BoardNode): number => {
    const count =
      (byNode.get(id) ?? NO_TASKS).filter(
        ({ serviceId }) => services.get(serviceId)?.mode !== "global",
      ).length + 1;
    const peak = Math.max(count, Math.min(peaks.get(id) ?? 0, count + 3));
    peaks.set(id, peak);
    return peak;
  };
  const names = [...new Set(nodes.map(({ zone }) => zone))].sort(compareNames);
  const zones = names.map((name) => nodes.filter(({ zone }) => zone === name));
  const nameLength = Math.max(...nodes.map(({ name }) => name.length));
  const { density, columnPx, squarePx } = chooseLayout(
    area,
    nodes.map(sizeOf),
    zones.map((zone) => zone.map(sizeOf)),
    nameLength,
  );
  return (
    <div style={{ "--column": `${columnPx}px`, "--square": `${squarePx}px` }}>
      {(density === "squares" ? zones : [nodes]).map((group) => (
        <>
          {density === "squares" && <ZoneHeading nodes={group} />}
          <ul class={`nodes as-${density}`}>
            {group.map((node) => (
              <NodeColumn key={node.id} scene={scene} node={node} density={density} />
            ))}
          </ul>
        </>
      ))}
    </div>
  );
}

function ZoneHeading({ nodes }: { nodes: readonly BoardNode[] }): VNode {
  const free = nodes.map((node) =>
    node.state === "ready" ? node.memory - node.reservedMemory : 0,
  );
  const running = nodes.reduce((sum, node) => sum + node.running, 0);
  return (
    <h2 class="zone">
      {nodes[0]?.zone && <b>zone {nodes[0].zone}</b>}
      {counted(nodes.length, "node")}, {counted(running, "task")},{" "}
      {bytesText(free.reduce((sum, bytes) => sum + bytes, 0))} unreserved, at most{" "}
      {bytesText(Math.max(...free))} on one node
    </h2>
  );
}

function NodeColumn({
  scene,
  node,
  density,
}: ViewProps & { node: BoardNode; density: Layout["density"] }): VNode {
  const { state, highlight } = scene;
  const tasks = state.byNode.get(node.id) ?? NO_TASKS;
  const isLeader = state.summary.managers.some((each) => each.isLeader && each.nodeId === node.id);
  const role = isLeader ? "leads" : node.isManager ? "manager" : "";
  const shown = nodeStateOf(state.summary, node);
  const emphasis = emphasisOf(scene, tasks);
  const isDense = density === "squares";
  // In a large cluster, only the nodes that changed are rendered again.
  const draw = (): VNode => (
    <li
      class={`node ${shown}${tasks.some((task) => emphasis.healthOf(task) === "failed") ? " troubled" : ""}`}
    >
      <a
        class="node-name"
        href={`#/nodes/${node.id}`}
        title={`${node.name}: ${shown}, ${bytesText(node.reservedMemory)} of ${bytesText(node.memory)} reserved`}
      >
        <b>{node.name}</b> <small>{shown === "ready" ? role : shown}</small>
      </a>
      {!isDense && (
        <div class="meter">
          <i style={{ width: percent(node.reservedMemory, node.memory) }} />
        </div>
      )}
      {isDense ? (
        <Squares tasks={tasks} emphasis={emphasis} />
      ) : (
        <Tiles state={state} tasks={tasks} emphasis={emphasis} isJoined={density === "tiles"} />
      )}
    </li>
  );
  return (
    <Memo
      draw={draw}
      inputs={[node, tasks, role, shown, density, highlight?.key, emphasis.key, isDense || state]}
    />
  );
}
