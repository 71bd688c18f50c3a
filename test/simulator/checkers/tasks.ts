import { drainsStartFirst } from "../../../src/model/labels/service-options.ts";
import { assert } from "../../../src/base/assert.ts";
import { deepEqual } from "../../../src/base/object/deep-equal.ts";
import type { Change, Commit, ReadTx } from "../../../src/manager/store/store.ts";
import {
  TaskState,
  UpdateConfig_UpdateOrder,
  type Service,
  type Task,
} from "../../../src/model/generated/types.ts";
import { taskStateName } from "../../../src/model/task/task-state.ts";
import { MoveTracker } from "./moves.ts";
import { reloadReportOf } from "../../../src/model/proxy/reload.ts";

/** True if the task's desired state is running and it has not terminated. */
export function isWanted(task: Task): boolean {
  return task.desiredState === TaskState.RUNNING && stateOf(task) <= TaskState.RUNNING;
}

export function stateOf(task: Task): TaskState {
  return task.status?.state ?? TaskState.NEW;
}

/**
 * Checks the task invariants: states never move backwards; spec, slot and node never change; a
 * removed task never returns. Source: swarmkit design/tla/Tasks.tla.
 */
export class TaskChecker {
  readonly #removed = new Set<string>();
  readonly moves = new MoveTracker();
  /** Node id of every task ever assigned. */
  readonly #nodes = new Map<string, string>();

  /** Returns the node that the task was assigned to, even after the task's removal. */
  nodeOf(taskId: string): string | undefined {
    return this.#nodes.get(taskId);
  }

  /** Notes assignments that no witness saw: a forced cluster commits its log's tail as it starts. */
  readonly noteAssignments = (tx: ReadTx): void => {
    for (const { id, nodeId } of tx.tasks.all())
      if (nodeId !== "" && !this.#nodes.has(id)) this.#nodes.set(id, nodeId);
  };

  /** Pass this to `HistoryChecker.witness`. */
  readonly onCommit = ({ version, changes }: Commit, tx: ReadTx): void => {
    const services = new Set<string>();
    for (const change of changes) {
      if (change.kind === "service") services.add(change.object.id);
      if (change.kind !== "task") continue;
      services.add(change.object.serviceId);
      this.#checkTask(version, change);
    }
    this.moves.observe(changes, tx);
    for (const serviceId of services) checkService(version, changes, serviceId, tx, this.moves);
  };

  #checkTask(version: number, change: Extract<Change, { kind: "task" }>): void {
    const { object: task } = change;
    const describe = (problem: string): string => `Task ${task.id} at ${version}: ${problem}`;
    if (change.action === "create") {
      assert(!this.#removed.has(task.id), describe("it was removed before"));
      assert(task.serviceId !== "", describe("it belongs to no service"));
    }
    if (change.action === "remove") this.#removed.add(task.id);
    if (change.action === "update") checkUpdate(change.previous, task, describe);
    if (task.nodeId !== "") this.#nodes.set(task.id, task.nodeId);
    checkState(task, describe);
  }
}

function checkState(task: Task, describe: (problem: string) => string): void {
  const state = stateOf(task);
  assert(state !== TaskState.REMOVE, describe("remove is only valid as a desired state"));
  const placed = state >= TaskState.ASSIGNED && state <= TaskState.COMPLETE;
  assert(!placed || task.nodeId !== "", describe(`it is ${taskStateName(state)} on no node`));
}

function checkUpdate(before: Task, after: Task, describe: (problem: string) => string): void {
  const [oldState, newState] = [stateOf(before), stateOf(after)];
  assert(
    newState >= oldState,
    describe(`observed ${taskStateName(newState)} after ${taskStateName(oldState)}`),
  );
  assert(
    after.desiredState >= before.desiredState,
    describe(
      `desired ${taskStateName(after.desiredState)} after ${taskStateName(before.desiredState)}`,
    ),
  );
  assert(
    after.serviceId === before.serviceId && after.slot === before.slot,
    describe("its service or slot changed"),
  );
  assert(
    before.nodeId === "" || after.nodeId === before.nodeId,
    describe(`moved from ${before.nodeId} to ${after.nodeId}`),
  );
  const isReload =
    reloadReportOf(before.status) !== undefined &&
    before.spec.container?.image === after.spec.container?.image;
  assert(
    before.spec === after.spec || isReload || deepEqual(before.spec, after.spec),
    describe("its spec changed"),
  );
}

/** Checks that a commit that adds active tasks does not exceed the replica count. */
function checkService(
  version: number,
  changes: readonly Change[],
  serviceId: string,
  tx: ReadTx,
  moves: MoveTracker,
): void {
  const service = tx.services.get(serviceId);
  if (service?.spec?.replicated === undefined || startsFirst(service)) return;
  const replicas = maxReplicas(service, changes);
  const isActive = (task: Task): boolean => isWanted(task) && !moves.isExtra(task, tx);
  const active = tx.tasks.ofService(serviceId).filter(isActive);
  const activeBefore = active.length - growth(changes, serviceId, isActive);
  // Replacements and delayed starts are exempt. After a scale-down they may exceed the new count
  // until the next reconciliation.
  const exemptCount = replacementsIn(changes, serviceId) + startsIn(changes, serviceId);
  if (active.length <= activeBefore + exemptCount) return;
  const slots = new Set(active.map(({ slot }) => slot));
  assert(
    active.length <= replicas && slots.size === active.length,
    `Service ${serviceId} at ${version}: ${active.length} active tasks in ${slots.size} slots for ${replicas} replicas`,
  );
}

/** Counts the new tasks that replace another task in the same slot. */
function replacementsIn(changes: readonly Change[], serviceId: string): number {
  const ofService = changes.flatMap((change) =>
    change.kind === "task" && change.object.serviceId === serviceId ? [change] : [],
  );
  const newTasks = ofService.filter(
    ({ action, object }) => action === "create" && isWanted(object),
  );
  const vacatedSlots = new Set(
    ofService.flatMap((change) => (vacatesSlot(change) ? [change.object.slot] : [])),
  );
  return newTasks.filter(({ object }) => vacatedSlots.has(object.slot)).length;
}

/** Counts the delayed tasks whose desired state becomes running. */
function startsIn(changes: readonly Change[], serviceId: string): number {
  return changes.filter(
    (change) =>
      change.kind === "task" &&
      change.action === "update" &&
      change.object.serviceId === serviceId &&
      change.previous.desiredState < TaskState.RUNNING &&
      isWanted(change.object),
  ).length;
}

/** True if the change shuts down a task that had terminated or was waiting to start. */
function vacatesSlot(change: Extract<Change, { kind: "task" }>): boolean {
  if (change.action !== "update" || isWanted(change.previous)) return false;
  return occupiesSlot(change.previous) && !occupiesSlot(change.object);
}

function occupiesSlot({ desiredState }: Task): boolean {
  return desiredState <= TaskState.RUNNING;
}

/** Returns the highest replica count in the commit, which may create tasks and then scale down. */
function maxReplicas(service: Service, changes: readonly Change[]): number {
  const specs = [service.spec];
  for (const change of changes) {
    if (change.kind !== "service" || change.object.id !== service.id) continue;
    specs.push(change.object.spec);
    if (change.action === "update") specs.push(change.previous.spec);
  }
  return Math.max(...specs.map((spec) => Number(spec?.replicated?.replicas ?? 0)));
}

/** Returns the net change in the number of the service's tasks that satisfy `counts`. */
export function growth(
  changes: readonly Change[],
  serviceId: string,
  counts: (task: Task) => boolean,
): number {
  let growth = 0;
  for (const change of changes) {
    if (change.kind !== "task" || change.object.serviceId !== serviceId) continue;
    if (change.action !== "remove" && counts(change.object)) growth++;
    if (change.action === "update" && counts(change.previous)) growth--;
    if (change.action === "remove" && counts(change.object)) growth--;
  }
  return growth;
}

function startsFirst(service: Service): boolean {
  const { spec } = service;
  if (drainsStartFirst(service)) return true;
  return [spec?.update, spec?.rollback].some(
    (config) => config?.order === UpdateConfig_UpdateOrder.START_FIRST,
  );
}
