import { deepEqual } from "../../base/object/deep-equal.ts";
import type {
  BoardNode,
  BoardService,
  BoardTask,
  BoardUpdate,
} from "../../model/board/messages.ts";
import type { Node, Service, Task } from "../../model/generated/types.ts";
import { isDown, serves } from "../../model/node/condition.ts";
import { isScheduledJob } from "../../model/task/service-mode.ts";
import { tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import type { Change, ReadTx } from "../store/store.ts";
import { Totals, nodeRow, serviceRow } from "./rows.ts";
import { tileOf } from "./tiles.ts";

export type Delta = Required<Pick<BoardUpdate, "nodes" | "services" | "tasks" | "removedIds">>;

/** Returns the time of the last change to the service's spec. */
type RevisedMs = (tx: ReadTx, service: Service) => number;

/** Keeps one `flush` short enough not to delay heartbeats. */
const TASKS_PER_FLUSH = 2000;

/** The board's view of the store. A task change costs time in proportion to the size of its slot. */
export class Projection {
  readonly nodes = new Map<string, BoardNode>();
  readonly services = new Map<string, BoardService>();
  readonly tasks = new Map<string, BoardTask>();
  /** Indexed by node id or service id. */
  readonly #totals = new Map<string, Totals>();
  readonly #dirtyTasks = new Map<string, Task>();
  readonly #dirtyOwners = new Set<string>();
  readonly #revisedMs: RevisedMs;

  constructor(tx: ReadTx, revisedMs: RevisedMs) {
    this.#revisedMs = revisedMs;
    for (const { id } of [...tx.nodes.all(), ...tx.services.all()]) this.#dirtyOwners.add(id);
    for (const task of tx.tasks.all()) this.#mark(task);
  }

  get isDirty(): boolean {
    return this.#dirtyTasks.size + this.#dirtyOwners.size > 0;
  }

  suspectsOf(ownerId: string): readonly BoardTask[] {
    return [...(this.#totals.get(ownerId)?.suspects ?? [])];
  }

  /** Returns the id of the node that runs all of the service's running tasks. */
  onlyNodeOf(serviceId: string): string | undefined {
    const [first, second] = this.#totals.get(serviceId)?.runningOn ?? [];
    return second === undefined ? first?.[0] : undefined;
  }

  record(change: Change, tx: ReadTx): void {
    if (change.kind === "task") this.#mark(change.object);
    if (change.kind === "service" || change.kind === "node")
      this.#dirtyOwners.add(change.object.id);
    if (change.kind !== "node") return;
    if (change.action === "update" && hasSameTiles(change.previous, change.object)) return;
    for (const task of tx.tasks.onNode(change.object.id)) this.#mark(task);
  }

  /** Applies recorded changes and returns the differences. `isDirty` stays true if some remain. */
  flush(tx: ReadTx): Delta {
    const nodes: BoardNode[] = [];
    const services: BoardService[] = [];
    const tasks: BoardTask[] = [];
    const removedIds: string[] = [];
    const put = <T>(
      rows: Map<string, T>,
      changed: T[],
      id: string,
      row: T | undefined,
    ): boolean => {
      if (deepEqual(rows.get(id), row)) return false;
      if (row === undefined) {
        rows.delete(id);
        removedIds.push(id);
      } else {
        rows.set(id, row);
        changed.push(row);
      }
      return true;
    };
    for (const [id, tile] of this.#takeTiles(tx)) {
      const before = this.tasks.get(id);
      if (!put(this.tasks, tasks, id, tile)) continue;
      if (before) this.#count(before, -1);
      if (tile) this.#count(tile, 1);
    }
    for (const id of this.#dirtyOwners) {
      put(this.nodes, nodes, id, nodeRow(tx, id, this.#totals.get(id)));
      put(this.services, services, id, this.#serviceRow(tx, id));
    }
    this.#dirtyOwners.clear();
    return { nodes, services, tasks, removedIds };
  }

  /** Each run of a scheduled job writes the service, so its own times do not date its spec. */
  #serviceRow(tx: ReadTx, id: string): BoardService | undefined {
    const [row, service] = [serviceRow(tx, id, this.#totals.get(id)), tx.services.get(id)];
    if (!row || !service || !isScheduledJob(service.spec)) return row;
    return { ...row, changedMs: Math.round(this.#revisedMs(tx, service)) };
  }

  #mark(task: Task): void {
    // Network attachments are tasks without a service.
    if (task.serviceId !== "") this.#dirtyTasks.set(task.id, task);
  }

  #takeTiles(tx: ReadTx): ReadonlyMap<string, BoardTask | undefined> {
    const tiles = new Map<string, BoardTask | undefined>();
    for (const [id, changed] of this.#dirtyTasks) {
      if (tiles.size >= TASKS_PER_FLUSH) break;
      this.#dirtyTasks.delete(id);
      if (tiles.has(id)) continue;
      tiles.set(id, undefined);
      const slotTasks = tasksInSlotOf(tx, changed);
      for (const task of slotTasks) tiles.set(task.id, tileOf(tx, task, slotTasks));
    }
    return tiles;
  }

  #count(tile: BoardTask, sign: 1 | -1): void {
    for (const id of [tile.nodeId, tile.serviceId]) {
      const totals = this.#totals.get(id) ?? new Totals();
      totals.count(tile, sign);
      if (totals.tiles > 0) this.#totals.set(id, totals);
      else this.#totals.delete(id);
      this.#dirtyOwners.add(id);
    }
  }
}

function hasSameTiles(before: Node, after: Node): boolean {
  return isDown(before) === isDown(after) && serves(before) === serves(after);
}
