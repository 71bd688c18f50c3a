import { must } from "../base/assert.ts";
import { Counter } from "../base/object/counter.ts";
import { labelOf } from "../model/constraint.ts";
import {
  TaskState,
  makeEndpoint,
  makeTask,
  type Node,
  type PlacementPreference,
  type Service,
  type Task,
} from "../model/generated/types.ts";
import { displayName } from "../model/node/node-name.ts";
import { MAX_PREFERENCES } from "../model/task/task-limits.ts";
import { isTerminal } from "../model/task/task-state.ts";
import { countOf } from "./figures.ts";
import { isReady } from "./filters.ts";
import { admitsAll, checksOf } from "./fit.ts";
import { claimRoom, type KeptRoom } from "./kept-room.ts";
import { NodeInfo, isActive } from "./node-info.ts";
import { fullDiskOf } from "../model/disks/space.ts";

export interface BalancingMove {
  readonly task: Task;
  readonly toNodeId: string;
  /** Completes "because". */
  readonly reason: string;
}

/** "spread" finds only moves that spread a service; "fill" also those that even out the nodes. */
export type Goal = "spread" | "fill";

/** The nodes with equal values for all of a service's spread preferences. */
interface Group {
  /** One key per preference. Each includes the values of the higher levels. */
  readonly path: readonly string[];
  source?: NodeInfo;
  target?: NodeInfo;
}

/**
 * Finds moves that improve the placement by the scheduler's criteria, in its order: the service's
 * tasks per value of each spread preference, its tasks per node, then all tasks per node.
 *
 * A move lowers the sum of squared counts for one criterion and leaves the earlier ones unchanged,
 * so every sequence of moves ends.
 */
export class Balance {
  readonly #nodes = new Map<string, NodeInfo>();
  /** The moves since `finishMoves`. Their old tasks keep their reservations. */
  #started: BalancingMove[] = [];

  constructor(nodes: readonly Node[]) {
    const sorted = nodes.toSorted((left, right) => (left.id < right.id ? -1 : 1));
    for (const node of sorted) this.#nodes.set(node.id, new NodeInfo(node));
  }

  addTask(task: Task): void {
    const { state } = task.status;
    if (state < TaskState.ASSIGNED || isTerminal(state)) return;
    this.#nodes.get(task.nodeId)?.add({ task, generic: task.assignedGenericResources });
  }

  /** Call it after the last `addTask`. No move takes that room. */
  keepRoom(rooms: readonly KeptRoom[]): void {
    for (const room of rooms) {
      const node = this.#nodes.get(room.nodeId);
      if (node) claimRoom(node, room);
    }
  }

  /** Returns the service's best move to a node that `mayTake` and the scheduler's filters admit. */
  findMove(
    service: Service,
    goal: Goal,
    mayTake: (node: Node) => boolean,
  ): BalancingMove | undefined {
    const { groups, counts } = this.#groupsOf(service, mayTake);
    let best: { source: NodeInfo; target: NodeInfo; gains: readonly number[] } | undefined;
    for (const { source, path } of groups) {
      if (!source) continue;
      for (const { target, path: targetPath } of groups) {
        if (!target) continue;
        const gains = [
          ...path.map((key, level) => {
            const other = targetPath[level] ?? "";
            return key === other ? 0 : counts.get(key) - counts.get(other) - 1;
          }),
          source.activeOf(service.id) - target.activeOf(service.id) - 1,
          goal === "fill" ? source.activeCount - target.activeCount - 1 : 0,
        ];
        if (exceeds(gains, best?.gains ?? [])) best = { source, target, gains };
      }
    }
    if (!best) return undefined;
    const task = must(this.#movableOn(best.source, service.id), "a source has a movable task");
    return { task, toNodeId: best.target.id, reason: reasonFor(service, best) };
  }

  startMove(move: BalancingMove): void {
    const { task, toNodeId } = move;
    const source = must(this.#nodes.get(task.nodeId), "a move starts on a known node");
    const { generic = [] } = source.holdings.get(task.id) ?? {};
    source.remove(task.id);
    source.add({ task: { ...task, desiredState: TaskState.SHUTDOWN }, generic });
    this.#nodes.get(toNodeId)?.claim({ ...task, nodeId: toNodeId });
    this.#started.push(move);
  }

  finishMoves(): void {
    for (const { task } of this.#started) this.#nodes.get(task.nodeId)?.remove(task.id);
    this.#started = [];
  }

  /** Within a group, only the fullest source and the emptiest target can make the best move. */
  #groupsOf(
    { id, spec }: Service,
    mayTake: (node: Node) => boolean,
  ): { readonly groups: readonly Group[]; readonly counts: Counter } {
    const keys = spreadKeysOf(spec.task.placement?.preferences ?? []);
    const [groups, counts] = [new Map<string, Group>(), new Counter()];
    const checks = checksOf(
      makeTask({
        serviceId: id,
        serviceAnnotations: spec.annotations,
        spec: spec.task,
        endpoint: makeEndpoint({ spec: spec.endpoint, ports: spec.endpoint?.ports ?? [] }),
      }),
    );
    const busier = (left: NodeInfo, right: NodeInfo): number =>
      left.activeOf(id) - right.activeOf(id) || left.activeCount - right.activeCount;
    for (const info of this.#nodes.values()) {
      const values = keys.map((key) => labelOf(info.node, key) ?? "");
      const path = values.map((_, level) => JSON.stringify(values.slice(0, level + 1)));
      const group = groups.get(path.at(-1) ?? "") ?? { path };
      groups.set(path.at(-1) ?? "", group);
      for (const key of path) counts.add(key, info.activeOf(id));
      if (!isReady(info.node)) continue;
      const isFuller = info.activeOf(id) > 0 && (!group.source || busier(info, group.source) > 0);
      if (isFuller && this.#movableOn(info, id)) group.source = info;
      if (group.target && busier(info, group.target) >= 0) continue;
      // The scheduler still counts a task that is leaving.
      if (this.#started.some(({ task }) => task.nodeId === info.id)) continue;
      if (fullDiskOf(info.node) !== undefined) continue;
      if (mayTake(info.node) && admitsAll(checks, info)) group.target = info;
    }
    return { groups: [...groups.values()], counts };
  }

  /** Returns the task with the highest slot, unless it is already moving. */
  #movableOn(node: NodeInfo, serviceId: string): Task | undefined {
    return [...node.holdings.values()]
      .map(({ task }) => task)
      .filter((task) => task.serviceId === serviceId && isActive(task))
      .filter(({ id }) => !this.#started.some(({ task }) => task.id === id))
      .sort((left, right) => right.slot - left.slot)[0];
  }
}

function spreadKeysOf(preferences: readonly PlacementPreference[]): readonly string[] {
  return preferences
    .flatMap(({ spread }) => spread?.spreadDescriptor ?? [])
    .slice(0, MAX_PREFERENCES);
}

/** Compares lexicographically. Missing elements count as 0. */
function exceeds(left: readonly number[], right: readonly number[]): boolean {
  const level = left.findIndex((gain, at) => gain !== (right[at] ?? 0));
  return level >= 0 && (left[level] ?? 0) > (right[level] ?? 0);
}

function reasonFor(
  { id, spec }: Service,
  { source, target, gains }: { source: NodeInfo; target: NodeInfo; gains: readonly number[] },
): string {
  const [from, to] = [displayName(source.node), displayName(target.node)];
  const keys = spreadKeysOf(spec.task.placement?.preferences ?? []);
  const level = gains.findIndex((gain) => gain > 0);
  if (level < keys.length)
    return `the ${keys[level] ?? ""} of ${to} had fewer of the service's tasks than that of ${from}`;
  return level === keys.length
    ? `${from} had ${source.activeOf(id)} of the service's tasks and ${to} had ${target.activeOf(id)}`
    : `${from} had ${countOf(source.activeCount, "task")} in all and ${to} had ${target.activeCount}`;
}
