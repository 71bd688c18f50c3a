import type { BoardNode, BoardService, BoardTask, BoardUpdate, Summary } from "./messages.ts";
import { compareNames } from "./text.ts";

type Groups = ReadonlyMap<string, readonly BoardTask[]>;

/** The cluster at one moment. Immutable, so the page can keep and draw any earlier state. */
export interface BoardState {
  readonly nowMs: number;
  readonly summary: Summary;
  readonly nodes: ReadonlyMap<string, BoardNode>;
  readonly services: ReadonlyMap<string, BoardService>;
  readonly tasks: ReadonlyMap<string, BoardTask>;
  /** Unchanged groups keep their identity, so that views can skip them. */
  readonly byNode: Groups;
  readonly byService: Groups;
}

export const EMPTY_STATE: BoardState = {
  nowMs: 0,
  summary: { cluster: "", headline: "", detail: "", isWritable: false, managers: [], problems: [] },
  nodes: new Map(),
  services: new Map(),
  tasks: new Map(),
  byNode: new Map(),
  byService: new Map(),
};

export function applyUpdate(previous: BoardState, update: BoardUpdate): BoardState {
  const state = update.isReset === true ? EMPTY_STATE : previous;
  const {
    nowMs,
    summary = state.summary,
    nodes = [],
    services = [],
    tasks = [],
    removedIds = [],
  } = update;
  const outdated = new Set(
    [...removedIds, ...tasks.map(({ id }) => id)].flatMap((id) => state.tasks.get(id) ?? []),
  );
  return {
    nowMs,
    summary,
    nodes: merge(state.nodes, nodes, removedIds),
    services: merge(state.services, services, removedIds),
    tasks: merge(state.tasks, tasks, removedIds),
    byNode: regroup(state.byNode, "nodeId", outdated, tasks),
    byService: regroup(state.byService, "serviceId", outdated, tasks),
  };
}

/** Managers first, then by name. The order does not depend on health. */
export function compareNodes(left: BoardNode, right: BoardNode): number {
  return Number(right.isManager) - Number(left.isManager) || compareNames(left.name, right.name);
}

/** Only a leader marks nodes as down, so without one the stored state may be false. */
export function nodeStateOf({ managers }: Summary, { id, state }: BoardNode): BoardNode["state"] {
  if (state === "down" || managers.some(({ isLeader }) => isLeader)) return state;
  const manager = managers.find(({ nodeId }) => nodeId === id);
  if (!manager) return "unknown";
  return manager.isReachable ? state : "down";
}

export function nodeRoleOf({ managers }: Summary, { id, isManager }: BoardNode): string {
  if (managers.some(({ nodeId, isLeader }) => isLeader && nodeId === id)) return "leader";
  return isManager ? "manager" : "worker";
}

function merge<T extends { readonly id: string }>(
  before: ReadonlyMap<string, T>,
  changed: readonly T[],
  removedIds: readonly string[],
): ReadonlyMap<string, T> {
  if (changed.length === 0 && !removedIds.some((id) => before.has(id))) return before;
  const after = new Map(before);
  for (const id of removedIds) after.delete(id);
  for (const item of changed) after.set(item.id, item);
  return after;
}

function regroup(
  before: Groups,
  field: "nodeId" | "serviceId",
  outdated: ReadonlySet<BoardTask>,
  added: readonly BoardTask[],
): Groups {
  const changed = new Map<string, BoardTask[]>();
  for (const { [field]: key } of [...outdated, ...added]) {
    if (changed.has(key)) continue;
    changed.set(key, before.get(key)?.filter((task) => !outdated.has(task)) ?? []);
  }
  if (changed.size === 0) return before;
  for (const task of added) changed.get(task[field])?.push(task);
  const after = new Map(before);
  for (const [key, tasks] of changed) {
    if (tasks.length === 0) after.delete(key);
    else after.set(key, tasks.sort(compareTasks));
  }
  return after;
}

function compareTasks(left: BoardTask, right: BoardTask): number {
  if (left.service !== right.service) return left.service < right.service ? -1 : 1;
  return left.slot - right.slot || (left.id < right.id ? -1 : 1);
}
