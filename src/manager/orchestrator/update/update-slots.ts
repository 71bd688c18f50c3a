import {
  NodeSpec_Availability,
  TaskState,
  UpdateStatus_UpdateState,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { earlyPullOf, hasOtherImage } from "../../../model/labels/early-pull.ts";
import { isExcused } from "../../../model/task/health.ts";
import { isOfProject } from "../../../model/task/project-habits.ts";
import { isTrial } from "../../../model/task/readiness.ts";
import { hasStop } from "../../../model/task/stopped.ts";
import { timestampMs } from "../../../model/time.ts";
import { heldTaskOf } from "../../../model/node/hold.ts";
import { dependsOnNode, isDirty } from "../dirty.ts";
import { availabilityOf, isInvalidNode } from "../node-fitness.ts";
import { tasksFillingSlot } from "../modes/replicated.ts";
import { mayRestart } from "../restart.ts";
import { byAge, createdAtMs, hasSpecVersion, isWanted, newestOf, stateOf } from "../task-order.ts";

/** An update's first task may be timestamped up to this long before the update's start. */
export const START_TOLERANCE_MS = 1000;

/** Update state of one replica slot, or of one node for a global service. */
export interface UpdateSlot {
  readonly slot: number;
  readonly nodeId: string;
  readonly clean: readonly Task[];
  readonly dirty: readonly Task[];
  /** The first task that this update created in the slot. It is monitored for failure. */
  readonly fresh: Task | undefined;
  /** True if `fresh` has exited with code 0, as its predecessor did. In a project, that is no failure. */
  readonly hasFinished: boolean;
  /** The task that the update waits for: `fresh`, or its successor if it was moved. */
  readonly awaited: Task | undefined;
  /** The tasks with another image, or with the label of an early pull. */
  readonly pullTasks: readonly Task[];
}

export interface SlotsView {
  readonly service: Service;
  /** `UpdateSlots` is fastest if they are sorted by id. */
  readonly tasks: readonly Task[];
  readonly findNode: (nodeId: string) => Node | undefined;
}

interface SlotGroup {
  readonly key: string | number;
  tasks: readonly Task[];
  /** Undefined if the slot is empty or may not be updated. */
  state: UpdateSlot | undefined;
}

/** A node that a slot's state was computed from. */
type NodeRead = readonly [id: string, node: Node | undefined];

export function isUpdating({ updateStatus }: Service): boolean {
  const state = updateStatus?.state;
  return (
    state === UpdateStatus_UpdateState.UPDATING ||
    state === UpdateStatus_UpdateState.ROLLBACK_STARTED
  );
}

/** True during the update of a service that was stopped. Its new tasks replace no others. */
export function updatesFromStop(service: Service): boolean {
  return isUpdating(service) && hasStop(service.previousSpec) && !hasStop(service.spec);
}

/**
 * The slots of one version of a service. Finds changed tasks and nodes by identity, and recomputes
 * only their slots.
 */
export class UpdateSlots {
  readonly service: Service;
  #tasks: readonly Task[] = [];
  readonly #groups = new Map<string | number, SlotGroup>();
  #sorted: readonly SlotGroup[] | undefined;
  readonly #stale = new Set<SlotGroup>();
  readonly #nodeReads = new Map<SlotGroup, readonly NodeRead[]>();

  constructor(service: Service) {
    this.service = service;
  }

  /** Catches up with `view`. Returns false if more than `limit` slots were stale: call it again. */
  prepare({ tasks, findNode }: SlotsView, limit: number): boolean {
    this.#replaceTasks(tasks);
    for (const [group, reads] of this.#nodeReads)
      if (reads.some(([id, node]) => findNode(id) !== node)) this.#stale.add(group);
    let count = 0;
    for (const group of this.#stale) {
      if (count++ === limit) return false;
      this.#stale.delete(group);
      const reads: NodeRead[] = [];
      group.state = slotOf(group.tasks, this.service, (id) => {
        const node = findNode(id);
        reads.push([id, node]);
        return node;
      });
      if (reads.length > 0) this.#nodeReads.set(group, reads);
      else this.#nodeReads.delete(group);
    }
    return true;
  }

  /** Returns the filled slots that may be updated, sorted by slot number or node. */
  list(view: SlotsView): readonly UpdateSlot[] {
    this.prepare(view, Infinity);
    this.#sorted ??= [...this.#groups.values()].sort((a, b) => (a.key < b.key ? -1 : 1));
    return this.#sorted.map(({ state }) => state).filter((state) => state !== undefined);
  }

  get #isGlobal(): boolean {
    return this.service.spec.global !== undefined;
  }

  /** Walks both lists in step, and reads a task only where they differ. */
  #replaceTasks(tasks: readonly Task[]): void {
    const removed: Task[] = [];
    const added: Task[] = [];
    let at = 0;
    for (const task of tasks) {
      let old = this.#tasks[at];
      for (; old && old !== task && old.id <= task.id; old = this.#tasks[++at]) removed.push(old);
      if (old === task) at++;
      else added.push(task);
    }
    for (const task of removed.concat(this.#tasks.slice(at))) {
      const group = this.#staleGroupOf(task);
      group.tasks = group.tasks.filter((other) => other !== task);
    }
    for (const task of added) {
      const group = this.#staleGroupOf(task);
      group.tasks = group.tasks.concat(task);
    }
    this.#tasks = tasks;
  }

  #staleGroupOf({ nodeId, slot }: Task): SlotGroup {
    const key = this.#isGlobal ? nodeId : slot;
    let group = this.#groups.get(key);
    if (!group) {
      group = { key, tasks: [], state: undefined };
      this.#groups.set(key, group);
      this.#sorted = undefined;
    }
    this.#stale.add(group);
    return group;
  }
}

function slotOf(
  tasks: readonly Task[],
  service: Service,
  findNode: SlotsView["findNode"],
): UpdateSlot | undefined {
  const group = tasks.length > 1 ? tasks.toSorted((a, b) => (a.id < b.id ? -1 : 1)) : tasks;
  const [first] = group;
  const isGlobal = service.spec.global !== undefined;
  if (first === undefined || (isGlobal && !mayUpdateOn(findNode(first.nodeId)))) return undefined;
  const currentTasks = tasksFillingSlot({ tasks: group }, service);
  if (currentTasks.length === 0) return undefined;
  const dirty = currentTasks.filter((task) =>
    isDirty(service, task, dependsOnNode(service, task) ? findNode(task.nodeId) : undefined),
  );
  const clean = currentTasks.filter((task) => !dirty.includes(task));
  // A change of labels or replicas gives the spec another version, and ends no trial.
  const fresh =
    firstUpdatedTask(group, service) ??
    clean.find((task) => isTrial(task) && stateOf(task) < TaskState.RUNNING);
  const moved = fresh && !isWanted(fresh) && stateOf(fresh) < TaskState.RUNNING;
  // A hold may last longer than the update limit.
  const awaited = moved ? newestOf(clean.filter(isNotFromHold)) : fresh;
  const pullTasks = currentTasks.filter(
    (task) => hasOtherImage(task, service) || earlyPullOf(task),
  );
  const nodeId = isGlobal ? first.nodeId : "";
  const hasFinished = fresh !== undefined && finishedAgain(fresh, group);
  return { slot: first.slot, nodeId, clean, dirty, fresh, hasFinished, awaited, pullTasks };
}

function finishedAgain(task: Task, group: readonly Task[]): boolean {
  if (stateOf(task) !== TaskState.COMPLETE || !isOfProject(task.serviceAnnotations)) return false;
  const predecessor = newestOf(group.filter((other) => byAge(other, task) < 0));
  return (
    predecessor !== undefined &&
    stateOf(predecessor) === TaskState.COMPLETE &&
    !mayRestart(task, group)
  );
}

function isNotFromHold(task: Task): boolean {
  return heldTaskOf(task) === undefined;
}

export function mayUpdateOn(node: Node | undefined): boolean {
  return (
    node !== undefined &&
    !isInvalidNode(node) &&
    availabilityOf(node) === NodeSpec_Availability.ACTIVE
  );
}

/** Returns the first task created by this update as the successor of a task with another spec. */
function firstUpdatedTask(group: readonly Task[], service: Service): Task | undefined {
  if (group.length < 2 && !updatesFromStop(service)) return undefined;
  const sinceMs = isUpdating(service)
    ? timestampMs(service.updateStatus?.startedAt) - START_TOLERANCE_MS
    : 0;
  const hasCurrentSpec = (task: Task): boolean =>
    hasSpecVersion(task, service.specVersion) || isFromBeforeScaling(task, service);
  const created = group
    .filter((task) => hasCurrentSpec(task) && isNotFromHold(task) && createdAtMs(task) >= sinceMs)
    .sort(byAge);
  const [first] = created;
  // A crash during an outage says nothing about the release.
  if (first && isTrial(first)) return created.find((task) => !isExcused(task)) ?? created.at(-1);
  if (first === undefined || updatesFromStop(service)) return first;
  return group.some((other) => !hasCurrentSpec(other) && byAge(other, first) < 0)
    ? first
    : undefined;
}

/** True for a task of the running update, if scaling has since given the spec another version. */
export function isFromBeforeScaling(task: Task, service: Service): boolean {
  const { updateStatus, previousSpecVersion: previous } = service;
  if (updateStatus?.state !== UpdateStatus_UpdateState.UPDATING || !previous) return false;
  return (task.specVersion?.index ?? 0) > previous.index && !isDirty(service, task, undefined);
}
