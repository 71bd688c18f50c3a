import type { BoardNode, BoardService, BoardTask } from "../../model/board/messages.ts";
import {
  NodeRole,
  NodeSpec_Availability,
  type Node,
  type Service,
  type TaskSpec,
} from "../../model/generated/types.ts";
import { conditionOf, isDown, isUp } from "../../model/node/condition.ts";
import { STACK_LABEL } from "../../model/labels/stack-labels.ts";
import { timestampMs } from "../../model/time.ts";
import { isHeld } from "../../model/node/hold.ts";
import { nodeName } from "../orchestrator/explain/cluster-view.ts";
import { isJob, isPerNode } from "../orchestrator/mode.ts";
import { availabilityOf } from "../orchestrator/node-fitness.ts";
import type { ReadTx } from "../store/store.ts";
import { Counter } from "../../base/object/counter.ts";

/** Running totals over the tiles of one node or service. */
export class Totals {
  tiles = 0;
  running = 0;
  wanted = 0;
  memory = 0;
  /** An integer, so that sums do not drift. */
  milliCpus = 0;
  /** Running tiles by node id. */
  readonly runningOn = new Counter();
  /** Tiles that may be part of a problem. */
  readonly suspects = new Set<BoardTask>();

  count(tile: BoardTask, sign: 1 | -1): void {
    const { health } = tile;
    this.tiles += sign;
    if (health === "running") {
      this.running += sign;
      this.runningOn.add(tile.nodeId, sign);
    }
    if (health !== "lost" && health !== "stopping") this.wanted += sign;
    this.memory += sign * tile.memory;
    this.milliCpus += sign * Math.round(tile.cpus * 1000);
    if (sign < 0) this.suspects.delete(tile);
    else if (health !== "running" || (tile.failures ?? 0) > 1 || tile.trouble !== undefined)
      this.suspects.add(tile);
  }
}

export function nodeRow(tx: ReadTx, id: string, totals = new Totals()): BoardNode | undefined {
  const node = tx.nodes.get(id);
  if (!node) return undefined;
  const { description, spec } = node;
  return {
    id,
    name: nodeName(tx, id),
    isManager: node.role === NodeRole.MANAGER,
    state: nodeState(node),
    zone: spec.annotations.labels["zone"] ?? description?.engine?.labels["zone"] ?? "",
    memory: Number(description?.resources?.memoryBytes ?? 0),
    cpus: Number(description?.resources?.nanoCpus ?? 0) / 1e9,
    reservedMemory: totals.memory,
    reservedCpus: totals.milliCpus / 1000,
    running: totals.running,
  };
}

export function serviceRow(
  tx: ReadTx,
  id: string,
  totals = new Totals(),
): BoardService | undefined {
  const service = tx.services.get(id);
  if (!service) return undefined;
  const { spec } = service;
  const project = spec.annotations.labels[STACK_LABEL];
  const reserved = spec.task.resources?.reservations;
  return {
    id,
    name: serviceName(service),
    ...(project && { project }),
    mode: isJob(service) ? "job" : isPerNode(service) ? "global" : "replicated",
    image: imageOf(spec.task),
    running: totals.running,
    desired: Number(spec.replicated?.replicas ?? totals.wanted),
    memory: Number(reserved?.memoryBytes ?? 0),
    cpus: Number(reserved?.nanoCpus ?? 0) / 1e9,
    changedMs: Math.round(timestampMs(service.updateStatus?.startedAt ?? service.meta.updatedAt)),
  };
}

export function serviceName({ spec }: Service): string {
  return spec.annotations.name;
}

export function imageOf(spec: TaskSpec | undefined): string {
  return spec?.container?.image.split("@")[0] ?? "";
}

function nodeState(node: Node): BoardNode["state"] {
  if (isDown(node)) return "down";
  if (availabilityOf(node) === NodeSpec_Availability.DRAIN) return "drained";
  if (isHeld(node)) return "held";
  if (availabilityOf(node) === NodeSpec_Availability.PAUSE) return "paused";
  if (conditionOf(node) === "unfit") return "unfit";
  return isUp(node) ? "ready" : "unknown";
}
