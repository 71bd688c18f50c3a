import { memoize } from "../../../base/object/memoize.ts";
import { TaskState, type Node, type Service, type Task } from "../../../model/generated/types.ts";
import { unreachable } from "../../../base/assert.ts";
import { presenceOf, serves } from "../../../model/node/condition.ts";
import { isAvoided } from "../../../model/node/findings.ts";
import { isExcused } from "../../../model/task/health.ts";
import { MAX_STORED_TASKS } from "../../../model/task/task-limits.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { homeSlotsOf } from "../../volumes/core/homes.ts";
import { isThrottled } from "../../orchestrator/creation-limit.ts";
import { reconcileGlobal } from "../../orchestrator/modes/global.ts";
import { reconcileJob } from "../../orchestrator/modes/jobs.ts";
import { isCompletedJobTask, isJob, isPerNode } from "../../orchestrator/mode.ts";
import { initialDesiredState, type TaskSlot } from "../../orchestrator/new-task.ts";
import { isInvalidNode } from "../../orchestrator/node-fitness.ts";
import {
  reconcileReplicas,
  removalOf,
  type Decision,
} from "../../orchestrator/modes/replicated.ts";
import { isOfIteration, isWanted } from "../../orchestrator/task-order.ts";
import { volumeView } from "../../volumes/volume-records.ts";
import { type ChangeOf, type ReadTx, type WriteTx, MAX_WRITES } from "../../store/store.ts";
import { tasksInSlotOf } from "../../orchestrator/explain/cluster-view.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { TaskLimitReports } from "./task-limit-reports.ts";
import { requestStop, createTask, tryAllocateService } from "../task-writes.ts";
import { isScheduledJob } from "../../../model/task/service-mode.ts";
import { JOB_HISTORIES } from "../../replicated-store/records/job-histories.ts";
import { startText } from "../../orchestrator/schedules/run-text.ts";
import { openRun, reconcileScheduledJob } from "../../orchestrator/schedules/runs.ts";
import { canarySlotsOf, hasCanary } from "../../orchestrator/update/canary-specs.ts";
import { withSecondVirtualIps } from "../../allocator/second-virtual-ip.ts";

/** Decisions for a service that did not fit into the previous transaction. */
interface Backlog {
  /** The backlog is discarded if the service no longer equals this version. */
  readonly service: Service | undefined;
  readonly decisions: readonly Decision[];
}

/** Retry interval for a service whose task creation is blocked by a limit. */
const THROTTLED_RECHECK_MS = 1_000;

/**
 * Creates and removes tasks to match each service's mode and replica count. Also removes the tasks
 * of deleted services.
 */
export function replicaCounts(deps: LoopDeps): Reconciler {
  const backlogs = new Map<string, Backlog>();
  const reports = new TaskLimitReports(deps.log);
  return {
    name: "replication",

    allKeys: (tx) => tx.services.all().map(({ id }) => id),

    resyncKeyOf: ({ serviceId }, tx) =>
      serviceId === "" || tx.services.get(serviceId) ? undefined : serviceId,

    keysFor(change, tx) {
      if (change.kind === "service") return [change.object.id];
      if (change.kind === "task" && leavesGap(change, tx)) return [change.object.serviceId];
      if (change.kind === "node" && affectsGlobalServices(change)) return globalServices(tx);
      const jobId = JOB_HISTORIES.keyChangedBy(change);
      return jobId === undefined ? [] : [jobId];
    },

    reconcile(tx, serviceId) {
      const service = allocateForReplicas(tx, deps, serviceId);
      const backlog = backlogs.get(serviceId);
      backlogs.delete(serviceId);
      // Deciding scans all tasks of the service, so reuse the backlog between batches.
      const resumesBacklog = backlog !== undefined && backlog.service === service;
      const wanted = resumesBacklog ? backlog.decisions : decide(tx, serviceId, service);
      const decisions = resumesBacklog ? wanted : withinTaskLimit(tx, wanted);
      const isClusterFull = decisions.length < wanted.length;
      for (const decision of decisions.slice(0, MAX_WRITES)) {
        if (!resumesBacklog || isStillValid(tx, serviceId, decision))
          apply(tx, deps, service, decision);
      }
      const rest = decisions.slice(MAX_WRITES);
      if (rest.length > 0) backlogs.set(serviceId, { service, decisions: rest });
      // Requeue after the last batch too: the tasks may have changed since the backlog was
      // computed.
      if (rest.length > 0 || resumesBacklog) return 0;
      reports.check(serviceId, service, isClusterFull);
      const throttled = service && isThrottled(service, tx.tasks.ofService(serviceId));
      return isClusterFull || throttled === true ? THROTTLED_RECHECK_MS : undefined;
    },
  };
}

/** Further replicas need the second virtual IP before they serve. */
function allocateForReplicas(
  tx: WriteTx,
  { allocator }: LoopDeps,
  id: string,
): Service | undefined {
  const service = tryAllocateService(tx, allocator, id);
  const next =
    service && withSecondVirtualIps(service, () => tx.tasks.ofService(id), allocator, tx);
  if (!next || next === service) return service;
  tx.update("service", next);
  return tx.services.get(id);
}

/** Drops task creations beyond `MAX_STORED_TASKS`, to protect the managers' memory. */
function withinTaskLimit(tx: ReadTx, decisions: readonly Decision[]): readonly Decision[] {
  const capacity = MAX_STORED_TASKS - tx.tasks.size;
  if (decisions.length <= capacity) return decisions;
  let created = 0;
  return decisions.filter(({ kind }) => kind !== "createTask" || ++created <= capacity);
}

/** Rechecks a backlog decision against the current state. */
function isStillValid(tx: ReadTx, serviceId: string, decision: Decision): boolean {
  if (decision.kind !== "createTask") return true;
  const { slot, nodeId } = decision;
  const target = { serviceId, slot, nodeId };
  // Slot 0 of a replicated job has no preassigned node either.
  const isNodeEligible = slot > 0 || nodeId === "" || !isInvalidNode(tx.nodes.get(nodeId));
  return isNodeEligible && !tasksInSlotOf(tx, target).some(isWanted);
}

/** A node that is drained or has a full disk serves until its tasks are replaced. */
function hasTraffic(node: Node | undefined): boolean {
  return serves(node) && !isHeld(node);
}

function decide(tx: ReadTx, serviceId: string, service: Service | undefined): readonly Decision[] {
  const tasks = tx.tasks.ofService(serviceId);
  if (service === undefined) return removalOf(tasks);
  if (service.spec.replicated) {
    const isUnusable = (nodeId: string): boolean => {
      const node = tx.nodes.get(nodeId);
      return isInvalidNode(node) || isHeld(node) || isAvoided(node);
    };
    const homes = homeSlotsOf(volumeView(tx), service);
    const kept = homes.size === 0 && hasCanary(service) ? canarySlotsOf(service, tasks) : homes;
    return reconcileReplicas(service, tasks, isUnusable, kept, (id) =>
      hasTraffic(tx.nodes.get(id)),
    );
  }
  if (isScheduledJob(service.spec))
    return reconcileScheduledJob(service, JOB_HISTORIES.get(tx, serviceId), tasks, tx.nodes.all());
  if (isJob(service)) return reconcileJob(service, tasks, tx.nodes.all());
  if (service.spec.global) return reconcileGlobal(service, tasks, tx.nodes.all());
  return [];
}

function apply(
  tx: WriteTx,
  deps: LoopDeps,
  service: Service | undefined,
  decision: Decision,
): void {
  switch (decision.kind) {
    case "createTask":
      if (service) fillSlot(tx, deps, service, decision);
      break;
    case "removeTask":
    case "stopTask": {
      const task = tx.tasks.get(decision.taskId);
      const desired = decision.kind === "removeTask" ? TaskState.REMOVE : TaskState.SHUTDOWN;
      if (task)
        requestStop(tx, deps, task, desired, removalCause(service, decision.kind, task, tx));
      break;
    }
    default:
      unreachable(decision);
  }
}

function fillSlot(tx: WriteTx, deps: LoopDeps, service: Service, target: TaskSlot): void {
  const slotTasks = (): readonly Task[] => tasksInSlotOf(tx, { ...target, serviceId: service.id });
  const run = isScheduledJob(service.spec) ? openRun(JOB_HISTORIES.get(tx, service.id)) : undefined;
  const reason = run && startText(run);
  createTask(
    tx,
    deps,
    service,
    { ...target, spec: "stable" },
    initialDesiredState(service, slotTasks),
    reason,
  );
}

function removalCause(
  service: Service | undefined,
  kind: "removeTask" | "stopTask",
  task: Task,
  tx: ReadTx,
): string {
  if (service === undefined) return "its service was removed";
  const run = service.jobStatus?.jobIteration;
  if (isScheduledJob(service.spec)) {
    const isOpen = isOfIteration(task, run) && openRun(JOB_HISTORIES.get(tx, service.id));
    if (!isOpen) return "its run had ended";
  }
  const isDone = tasksInSlotOf(tx, task).some(
    (other) => other.id !== task.id && isCompletedJobTask(other) && isOfIteration(other, run),
  );
  if (isDone && isOfIteration(task, run)) return "another task had already completed its work";
  if (isJob(service) && kind === "removeTask") return "the job was restarted";
  const replicas = service.spec.replicated?.replicas;
  if (replicas !== undefined) return `the service was scaled to ${replicas}`;
  return kind === "removeTask" ? "its node was removed" : "its node is no longer eligible";
}

/** True if the task change may leave its service with the wrong number of tasks. */
function leavesGap(change: ChangeOf<"task">, tx: ReadTx): boolean {
  const { object: task } = change;
  if (task.serviceId === "") return false;
  if (change.action === "create") return !tx.services.get(task.serviceId);
  if (isCompletedJobTask(task)) return change.action === "update"; // The job can start its next task.
  const before = change.action === "update" ? change.previous : task;
  const lost = isWanted(before) && (change.action === "remove" || !isWanted(task));
  const mayRestartNow = isExcused(task) && !isExcused(before);
  return (lost || mayRestartNow) && !tasksInSlotOf(tx, task).some(isWanted);
}

function affectsGlobalServices(change: ChangeOf<"node">): boolean {
  if (change.action !== "update") return true;
  const { object: after, previous: before } = change;
  return (
    after.spec !== before.spec ||
    after.description !== before.description ||
    after.role !== before.role ||
    stateAndAddress(after) !== stateAndAddress(before)
  );
}

function stateAndAddress(node: Node): string {
  return `${presenceOf(node)} ${node.status.addr}`;
}

/** Keyed by the store's list of services, so that a burst of node changes scans it once. */
const globalIds = memoize((services: readonly Service[]): readonly string[] =>
  services.filter(isPerNode).map(({ id }) => id),
);

function globalServices(tx: ReadTx): readonly string[] {
  return globalIds(tx.services.all());
}
