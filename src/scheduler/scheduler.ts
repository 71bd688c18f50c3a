import { assert, must } from "../base/assert.ts";
import { TaskState, type GenericResource, type Node, type Task } from "../model/generated/types.ts";
import { presenceOf, takesTasks } from "../model/node/condition.ts";
import { isTerminal } from "../model/task/task-state.ts";
import { timestampMs } from "../model/time.ts";
import { LABELS } from "../model/labels/table.ts";
import { mountsNamedVolume } from "../model/task/named-volumes.ts";
import { rankingFor, type Crowding } from "./crowding.ts";
import type { Restriction } from "./filter.ts";
import { HEALTHY } from "./filters.ts";
import { admitsAll, checksOf, explain, noSuitableNode } from "./fit.ts";
import { groupKey, countsAsFailure, isActive, NodeInfo } from "./node-info.ts";
import { spreadTree, type SpreadOptions } from "./spread.ts";
import { WaitingTasks } from "./waiting-tasks.ts";
import type { WaitReason } from "../model/status/stored-texts.ts";
import { fullDiskOf } from "../model/disks/space.ts";
import { sharedStorageOf } from "../model/task/shared-storage.ts";
import { KeptRooms, type KeptRoom } from "./kept-room.ts";
import { tiersOf, type Tier } from "./tiers.ts";

export interface Placement {
  readonly taskId: string;
  readonly nodeId: string;
  readonly genericResources: readonly GenericResource[];
  /** True if the task already had a node (global services, holds), which the scheduler only validated. */
  readonly preassigned: boolean;
}

export interface UnschedulableTask {
  readonly taskId: string;
  readonly explanation: string;
  readonly reason: WaitReason;
}

export interface Round {
  readonly placements: readonly Placement[];
  readonly unschedulable: readonly UnschedulableTask[];
  /** True if the round reached its limit before trying all pending tasks. */
  readonly unfinished: boolean;
}

/**
 * Assigns tasks to nodes. The caller reports every change through the `put…` and `remove…` methods.
 * A placement reserves resources immediately; to undo it, put the stored task again.
 */
export class Scheduler {
  readonly #nodes = new Map<string, NodeInfo>();
  readonly #rooms = new KeptRooms(this.#nodes);
  readonly #waiting = new WaitingTasks();
  /** Maps task id to node id for tasks with a reservation. */
  readonly #nodeOf = new Map<string, string>();
  /** Indexed by node id, then task id. */
  readonly #tasksOfUnknownNodes = new Map<string, Map<string, Task>>();

  #defaultPlacement: "spread" | "binpack" = "spread";
  #restrictionOf: (task: Task) => Restriction | undefined = () => undefined;
  #replacesTaskOn: (task: Task, node: Node) => boolean = () => false;

  /** True if another round has pending tasks to try. */
  get hasUntried(): boolean {
    return this.#waiting.hasUntried;
  }

  get waitingCount(): number {
    return this.#waiting.size;
  }

  /** Sets the strategy for services without a placement label. */
  setDefaultPlacement(placement: "spread" | "binpack"): void {
    this.#defaultPlacement = placement;
  }

  /**
   * Sets the source of restrictions for tasks with a named volume. A task that had none when it was
   * put is placed without one, so the caller checks each placement.
   */
  setRestrictions(restrictionOf: (task: Task) => Restriction | undefined): void {
    this.#restrictionOf = restrictionOf;
  }

  /** Replaces the rooms that tasks of other services leave free. */
  keepRoom(rooms: readonly KeptRoom[]): void {
    if (this.#rooms.set(rooms)) this.#waiting.retryAll();
  }

  /** Identifies the tasks that replace one on a half-broken node. They wait for a healthy one. */
  setMoves(replacesTaskOn: (task: Task, node: Node) => boolean): void {
    this.#replacesTaskOn = replacesTaskOn;
  }

  /** Call it when a restriction may have changed. */
  retryAll(): void {
    this.#waiting.retryAll();
  }

  putNode(node: Node): void {
    const existing = this.#nodes.get(node.id);
    if (existing) {
      const before = existing.node;
      existing.update(node);
      if (isSameForScheduling(before, node)) return;
    } else {
      this.#nodes.set(node.id, new NodeInfo(node));
      const orphans = [...(this.#tasksOfUnknownNodes.get(node.id)?.values() ?? [])];
      this.#tasksOfUnknownNodes.delete(node.id);
      for (const task of orphans) this.#reserve(task);
    }
    this.#waiting.retryAll();
  }

  removeNode(nodeId: string): void {
    const existing = this.#nodes.get(nodeId);
    if (!existing) return;
    this.#nodes.delete(nodeId);
    for (const { task } of existing.holdings.values()) this.#reserve(task);
    this.#waiting.retryAll(); // The node counts in the explanations have changed.
  }

  /** Adds or updates a task. */
  putTask(task: Task, nowMs: number): void {
    const state = task.status.state;
    if (countsAsFailure(task)) this.#recordFailure(task, nowMs);
    if (state >= TaskState.PENDING && state < TaskState.ASSIGNED && isActive(task)) {
      if (this.#release(task.id)) this.#waiting.retryAll();
      if (mountsNamedVolume(task.spec) && this.#restrictionOf(task)) this.#waiting.putAlone(task);
      else this.#waiting.put(task);
      return;
    }
    this.#waiting.delete(task.id);
    if (this.#renewReservation(task)) return;
    const before = this.#release(task.id);
    const needsReservation = state >= TaskState.ASSIGNED && !isTerminal(state);
    if (needsReservation) this.#reserve(task);
    if (before && (!needsReservation || isActive(before) !== isActive(task)))
      this.#waiting.retryAll();
  }

  removeTask(taskId: string): void {
    this.#waiting.delete(taskId);
    if (this.#release(taskId)) this.#waiting.retryAll();
  }

  /**
   * Places up to `limit` pending tasks. Unschedulable tasks are retried only after a relevant
   * change. Each group of tasks visits every node, and the round also ends at `maxNodeVisits`.
   */
  scheduleRound(nowMs: number, limit: number, maxNodeVisits = Infinity): Round {
    const placements: Placement[] = [];
    const unschedulable: UnschedulableTask[] = [];
    const crowdings = new Map<string, Crowding | undefined>();
    let nodeVisits = 0;
    while (placements.length < limit && nodeVisits < maxNodeVisits) {
      const tasks = this.#waiting.takeGroup(limit - placements.length);
      const [first] = tasks ?? [];
      if (tasks === undefined || first === undefined) break;
      if (first.nodeId === "") {
        this.#placeGroup(tasks, { nowMs, placements, unschedulable, crowdings });
        nodeVisits += this.#nodes.size;
      } else {
        const rooms = this.#rooms
          .against(first)
          .firm.filter(({ nodeId }) => nodeId === first.nodeId);
        this.#rooms.reserving(rooms, (note) =>
          this.#placePreassigned(first, note, placements, unschedulable),
        );
      }
    }
    return { placements, unschedulable, unfinished: this.hasUntried };
  }

  #placePreassigned(
    task: Task,
    roomNote: string,
    placements: Placement[],
    unschedulable: UnschedulableTask[],
  ): void {
    const node = this.#nodes.get(task.nodeId);
    const checks = checksOf(task);
    if (!node || !admitsAll(checks, node)) {
      const { text, detail, reason } = explain(checks, node ? [node] : []);
      const explanation = detail === "" ? text : `${text}: ${detail}${roomNote}`;
      unschedulable.push({ taskId: task.id, explanation, reason });
      return;
    }
    const restriction = this.#restrictionOf(task);
    if (restriction?.admits(node.id) === false) {
      const explanation = restriction.explain("it is assigned to another node");
      unschedulable.push({ taskId: task.id, explanation, reason: "volume" });
    } else placements.push(this.#place(task, node, { preassigned: true }));
  }

  /** Tasks of a group have the same requirements, so if one is unschedulable, the rest are too. */
  #placeGroup(
    tasks: readonly Task[],
    round: {
      readonly nowMs: number;
      readonly placements: Placement[];
      readonly unschedulable: UnschedulableTask[];
      /** By group, so that replicas that are placed one by one scan the volumes only once. */
      readonly crowdings: Map<string, Crowding | undefined>;
    },
  ): void {
    const [first] = tasks;
    assert(first, "a group has a task");
    const group = groupKey(first);
    const checks = checksOf(first);
    const dynamicChecks = checks.filter(({ changesWithTasks }) => changesWithTasks);
    const restriction = this.#waiting.isAlone(first) ? this.#restrictionOf(first) : undefined;
    const all = [...this.#nodes.values()];
    const nodes = restriction ? all.filter(({ id }) => restriction.admits(id)) : all;
    // A full disk must not drive a task away from data that has no home.
    const mayAvoid = restriction !== undefined || sharedStorageOf(first.spec).length === 0;
    if (restriction && nodes.length > 1 && !round.crowdings.has(group))
      round.crowdings.set(group, rankingFor(first, restriction));
    const options: SpreadOptions = {
      serviceId: first.serviceId,
      preferences: first.spec.placement?.preferences ?? [],
      admits: (node) => admitsAll(checks, node),
      admitsMore: (node) => admitsAll(dynamicChecks, node),
      faultsOf: (node) =>
        node.faults(group, round.nowMs) + Number(mayAvoid && fullDiskOf(node.node) !== undefined),
      crowdingOf: round.crowdings.get(group),
      packs: (placementOf(first) ?? this.#defaultPlacement) === "binpack",
      maxPlacements: tasks.length,
    };
    const [next] = this.#spread(tasks, tiersOf(first, nodes), options, round.placements);
    if (next === undefined) {
      this.#waiting.retryGroup(first); // The round's limit may have left tasks in the group.
      return;
    }
    const rejection = this.#rooms.reserving(this.#rooms.against(first).firm, (note) => {
      const found = explain([...checks, HEALTHY], nodes);
      const lacksRoom = found.reason === "resources" || found.reason === "host_port";
      return lacksRoom ? { ...found, detail: found.detail + note } : found;
    });
    const unfit = noSuitableNode(rejection);
    const explanation = restriction?.explain(unfit) ?? unfit;
    const reason = explanation === unfit ? rejection.reason : "volume";
    for (const { id } of this.#waiting.alike(next.id)) {
      round.unschedulable.push({ taskId: id, explanation, reason });
    }
  }

  /** Places as many of a group's tasks as fit, and returns the others. */
  #spread(
    tasks: readonly Task[],
    tiers: readonly Tier[],
    options: SpreadOptions,
    placements: Placement[],
  ): readonly Task[] {
    const { all, firm } = this.#rooms.against(must(tasks[0], "a group has a task"));
    const remaining = new Set(tasks);
    const fill = ({ nodes, isLastResort }: Tier): void => {
      const tree = spreadTree(nodes, options);
      for (const task of remaining) {
        const node = tree.best?.node;
        if (node === undefined) break;
        if (isLastResort && nodes.some((each) => this.#replacesTaskOn(task, each.node))) continue;
        placements.push(this.#place(task, node, { preassigned: false }));
        tree.advance();
        remaining.delete(task);
      }
    };
    for (const tier of tiers)
      for (const rooms of all.length > firm.length ? [all, firm] : [firm])
        if (remaining.size > 0) this.#rooms.reserving(rooms, () => fill(tier));
    return [...remaining];
  }

  #place(task: Task, node: NodeInfo, { preassigned }: { preassigned: boolean }): Placement {
    assert(!this.#nodeOf.has(task.id), "a waiting task holds no reservation");
    assert(task.nodeId === "" || task.nodeId === node.id, "a preassigned task keeps its node");
    this.#waiting.delete(task.id);
    this.#nodeOf.set(task.id, node.id);
    const genericResources = node.claim(task);
    return { taskId: task.id, nodeId: node.id, genericResources, preassigned };
  }

  /** Fast path for status updates. Returns false if the task's reservation has changed. */
  #renewReservation(task: Task): boolean {
    if (isTerminal(task.status.state)) return false;
    if (this.#nodeOf.get(task.id) !== task.nodeId) return false;
    return this.#nodes.get(task.nodeId)?.renew(task) ?? false;
  }

  /** Releases a reservation and returns the version of the task that held it. */
  #release(taskId: string): Task | undefined {
    const nodeId = this.#nodeOf.get(taskId);
    if (nodeId === undefined) return undefined;
    this.#nodeOf.delete(taskId);
    const orphans = this.#tasksOfUnknownNodes.get(nodeId);
    orphans?.delete(taskId);
    if (orphans?.size === 0) this.#tasksOfUnknownNodes.delete(nodeId);
    const node = this.#nodes.get(nodeId);
    const reservation = node?.holdings.get(taskId);
    node?.remove(taskId);
    return reservation?.task;
  }

  /** If the node is unknown, the reservation is deferred until `putNode` adds it. */
  #reserve(task: Task): void {
    this.#nodeOf.set(task.id, task.nodeId);
    const node = this.#nodes.get(task.nodeId);
    if (node) {
      node.add({ task, generic: task.assignedGenericResources });
      return;
    }
    const orphans = this.#tasksOfUnknownNodes.get(task.nodeId) ?? new Map<string, Task>();
    orphans.set(task.id, task);
    this.#tasksOfUnknownNodes.set(task.nodeId, orphans);
  }

  /** Ignores global services, whose tasks cannot move. The slots of a job start at 0. */
  #recordFailure(task: Task, nowMs: number): void {
    if (task.slot === 0 && task.jobIteration === undefined) return;
    const { appliedAt, timestamp } = task.status;
    const reportedMs = timestampMs(appliedAt ?? timestamp);
    const atMs = reportedMs === 0 ? nowMs : Math.min(nowMs, reportedMs);
    this.#nodes.get(task.nodeId)?.noteFailure(task, atMs);
  }
}

function placementOf({ serviceAnnotations }: Task): string | undefined {
  return LABELS.placement.find(serviceAnnotations.labels);
}

function isSameForScheduling(before: Node, after: Node): boolean {
  return (
    before.spec === after.spec &&
    before.description === after.description &&
    before.role === after.role &&
    presenceOf(before) === presenceOf(after) &&
    takesTasks(before) === takesTasks(after) &&
    before.status.addr === after.status.addr
  );
}
