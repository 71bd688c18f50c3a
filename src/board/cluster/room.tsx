import type { VNode } from "preact";
import type { BoardNode } from "../../model/board/messages.ts";
import { bytesText, counted } from "../../model/board/text.ts";
import { NO_TASKS, type ViewProps } from "../data/scene.ts";
import type { Area } from "./layout.ts";
import { Memo } from "./memo.ts";

/** 32 MiB to 768 GiB: the powers of two and the sizes halfway between them. */
const SIZES = Array.from({ length: 15 }, (_, at) => [2 ** (25 + at), 1.5 * 2 ** (25 + at)]).flat();
/** In larger clusters a node's reservations are drawn as one block. */
const MAX_DETAILED_NODES = 40;
/** Share of a column above the largest node, for a task that sticks out. */
const HEADROOM = 0.12;

interface RoomProps {
  readonly nodes: readonly BoardNode[];
  readonly size: number;
}

function fits(node: BoardNode, size: number): boolean {
  return node.state === "ready" && node.memory - node.reservedMemory >= size;
}

export function SizePicker({
  nodes,
  size,
  setSize,
}: RoomProps & { setSize: (size: number) => void }): VNode {
  const usable = nodes.filter(({ state }) => state === "ready");
  return (
    <p class="picker" aria-live="polite">
      A task of
      <button
        class="button"
        aria-label="Smaller"
        onClick={() => setSize(SIZES.findLast((each) => each < size) ?? size)}
      >
        −
      </button>
      <b>{bytesText(size)}</b>
      <button
        class="button"
        aria-label="Larger"
        onClick={() => setSize(SIZES.find((each) => each > size) ?? size)}
      >
        +
      </button>
      <span>
        fits on <b>{usable.filter((node) => fits(node, size)).length}</b> of{" "}
        {counted(usable.length, "node")}
      </span>
    </p>
  );
}

export function Room({ scene, nodes, size, area }: ViewProps & RoomProps & { area: Area }): VNode {
  const isDetailed = nodes.length <= MAX_DETAILED_NODES;
  const columnPx = isDetailed ? 76 : 30;
  const rows = Math.ceil(
    nodes.length / Math.floor((area.width + 8) / (columnPx + (isDetailed ? 14 : 8))),
  );
  const heightPx = Math.max(
    40,
    Math.min(area.height / rows - (isDetailed ? 48 : 26), area.width / 2),
  );
  const pxPerByte = (heightPx * (1 - HEADROOM)) / Math.max(1, ...nodes.map(({ memory }) => memory));
  const px = (bytes: number): string => `${(bytes * pxPerByte).toFixed(1)}px`;
  const blocksOf = (node: BoardNode): readonly { service: string; memory: number }[] => {
    if (node.state === "down") return [];
    if (!isDetailed) return [{ service: "", memory: node.reservedMemory }];
    const tasks = scene.state.byNode.get(node.id) ?? NO_TASKS;
    return tasks.filter(({ memory }) => memory > 0).sort((a, b) => b.memory - a.memory);
  };
  const column = (node: BoardNode): VNode => (
    <li class={node.state}>
      <a href={`#/nodes/${node.id}`}>
        <div class="plot" style={{ height: `${heightPx}px` }} aria-hidden="true">
          <div class="vessel" style={{ height: px(node.memory) }}>
            {blocksOf(node).map(({ service, memory }) => (
              <div class="block" style={{ height: px(memory) }}>
                {memory * pxPerByte >= 14 && <span>{service}</span>}
              </div>
            ))}
            {node.state === "ready" && (
              <div class={fits(node, size) ? "probe fits" : "probe"} style={{ height: px(size) }} />
            )}
          </div>
        </div>
        <b>{node.name}</b>
        <small>
          {node.state === "ready"
            ? `${bytesText(node.memory - node.reservedMemory)} free`
            : node.state}
        </small>
      </a>
    </li>
  );
  return (
    <ul class={isDetailed ? "room" : "room dense"} style={{ "--column": `${columnPx}px` }}>
      {nodes.map((node) => (
        <Memo
          key={node.id}
          draw={() => column(node)}
          inputs={[node, size, heightPx, pxPerByte, isDetailed && scene.state.byNode.get(node.id)]}
        />
      ))}
    </ul>
  );
}
