import { must, unreachable } from "../../../base/assert.ts";
import {
  TaskState,
  UpdateStatus_UpdateState,
  makeUpdateStatus,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { specVersionOf, withEarlyPull } from "../../../model/labels/early-pull.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { withTaskLabel } from "../../../model/labels/task-cause.ts";
import { troubleOf } from "../../../model/task/health.ts";
import { mountsNamedVolume } from "../../../model/task/named-volumes.ts";
import { readinessOf, readinessText } from "../../../model/task/readiness.ts";
import { isTerminal } from "../../../model/task/task-state.ts";
import { timestampMs, timestampOf } from "../../../model/time.ts";
import { isHeld } from "../../../model/node/hold.ts";
import { mayHaveOutcome, outcomeOf } from "../../orchestrator/explain/outcome.ts";
import { acceptsNewTasks } from "../../orchestrator/modes/global.ts";
import { isJob } from "../../orchestrator/mode.ts";
import { hasSpecVersion, isWanted, reachedAtMs, stateOf } from "../../orchestrator/task-order.ts";
import {
  isUpdating,
  planUpdate,
  type UpdateStep,
  type UpdateView,
} from "../../orchestrator/update/update.ts";
import { START_TOLERANCE_MS, UpdateSlots } from "../../orchestrator/update/update-slots.ts";
import { type ChangeOf, type ReadTx, type WriteTx, MAX_WRITES } from "../../store/store.ts";
import { updateTask } from "../../store/update-task.ts";
import type { LoopDeps } from "../loop-deps.ts";
import type { Reconciler } from "../reconciler.ts";
import { storedAges } from "../stored-ages.ts";
import { excuseTrials, outageWatch } from "./outages.ts";
import { startIfDue } from "./replacements.ts";
import { requestStop, createTask, tryAllocateService } from "../task-writes.ts";
import { completedOrFailed } from "../../orchestrator/restart.ts";
import { hasCanary } from "../../orchestrator/update/canary-specs.ts";
import { planCanary } from "../../orchestrator/update/canary.ts";
import { defersUpdate } from "../../volumes/core/pool-waits.ts";
import { volumeView } from "../../volumes/volume-records.ts";
import { setUpdateStatus, writeUpdateStatus } from "./update-status.ts";

/** Each step writes the old task and the new one. */
const MAX_STEPS = MAX_WRITES / 2;
/** About 10 ms of work. A larger service is planned after several passes. */
const SLOTS_PER_PASS = 1500;

/** Steps of a plan that did not fit into its transaction, with the state that they were based on. */
interface Backlog {
  readonly service: Service;
  readonly tasks: ReadonlySet<Task>;
  readonly steps: readonly UpdateStep[];
}

/** Runs rolling updates: replaces outdated tasks according to the service's update config. */
export function updates(deps: LoopDeps): Reconciler {
  // Start times of ended tasks. The store records only their end time.
  const startTimesMs = new Map<string, number>();
  const ageMs = storedAges(deps.clock);
  const outages = outageWatch(deps.clock);
  const backlogs = new Map<string, Backlog>();
  const slotCaches = new Map<string, UpdateSlots>();
  return {
    name: "updates",
    // Tasks change often during an update, and each pass compares all tasks of the service.
    batchDelayMs: 20,
    allKeys: (tx) => tx.services.all().map(({ id }) => id),

    keysFor(change, tx) {
      if (change.kind === "service") return [change.object.id];
      if (change.kind === "node")
        return [...outdatedServicesOn(tx, change), ...canariesOn(tx, change)];
      if (change.kind !== "task") return [];
      const { object: task } = change;
      if (change.action === "remove") startTimesMs.delete(task.id);
      const service = tx.services.get(task.serviceId);
      if (service === undefined) return [];
      if (isUpdating(service) || hasCanary(service)) {
        recordStartTime(change, startTimesMs);
        // A failure may pause the update.
        if (completedOrFailed(task)) backlogs.delete(service.id);
        return [service.id];
      }
      if (mayHaveOutcome(service) && affectsOutcome(change)) return [service.id];
      return becomesOutdated(change, service) ? [service.id] : [];
    },

    reconcile(tx, serviceId) {
      const service = tryAllocateService(tx, deps.allocator, serviceId);
      if (service && correctStart(tx, deps, service)) return 0;
      if (resumeBacklog(tx, deps, backlogs, serviceId)) return 0;
      const cached = slotCaches.get(serviceId);
      slotCaches.delete(serviceId);
      if (service && isJob(service) && isUpdating(service)) {
        // Swarm and Skein 1659a7a leave a rolled-back job in this state.
        tx.update("service", { ...service, updateStatus: undefined });
        return 0;
      }
      if (service && writeOutcome(tx, deps, service)) return 0;
      if (!service || !(service.spec.replicated ?? service.spec.global)) return undefined;
      if (isUpdating(service)) excuseTrials(tx, service);
      const tasks = tx.tasks.ofService(serviceId);
      const isCurrent = (task: Task): boolean => hasSpecVersion(task, service.specVersion);
      if (!isUpdating(service) && !hasCanary(service) && tasks.every(isCurrent)) return undefined;
      const view = { ...viewOf(tx, ageMs, service, tasks, startTimesMs), ...outages(tx, service) };
      const slots = cached?.service === service ? cached : new UpdateSlots(service);
      const isPrepared = slots.prepare(view, SLOTS_PER_PASS);
      if (!isPrepared || isUpdating(service)) slotCaches.set(serviceId, slots);
      if (!isPrepared) return 0;
      const plan = (hasCanary(service) ? planCanary : planUpdate)(view, slots);
      for (const step of plan.steps.slice(0, MAX_STEPS)) applyStep(tx, deps, service, step);
      writeUpdateStatus(tx, deps, service, plan.verdict);
      const steps = plan.steps.slice(MAX_STEPS);
      if (steps.length === 0) return plan.lookAgainInMs;
      backlogs.set(serviceId, { service, tasks: new Set(tasks), steps });
      return 0;
    },
  };
}

function viewOf(
  tx: ReadTx,
  ageMs: UpdateView["ageMs"],
  service: Service,
  tasks: readonly Task[],
  startTimesMs: ReadonlyMap<string, number>,
): UpdateView {
  return {
    service,
    tasks,
    findNode: (nodeId) => tx.nodes.get(nodeId),
    allNodes: () => tx.nodes.all(),
    runningSinceMs: (taskId) => startTimesMs.get(taskId),
    ageMs,
    ...(mountsNamedVolume(service.spec.task) && {
      isDeferred: (task: Task) => defersUpdate(volumeView(tx), service, task),
    }),
  };
}

/**
 * Applies the next steps without planning, which scans all tasks of the service. Returns false if
 * there are none, or if the service or one of their slots has changed.
 */
function resumeBacklog(
  tx: WriteTx,
  deps: LoopDeps,
  backlogs: Map<string, Backlog>,
  serviceId: string,
): boolean {
  const backlog = backlogs.get(serviceId);
  backlogs.delete(serviceId);
  if (!backlog) return false;
  const { service, tasks, steps } = backlog;
  // The steps of a global service also depend on the nodes.
  if (!service.spec.replicated) return false;
  if (service !== tx.services.get(serviceId) || !isUpdating(service)) return false;
  const isStillValid = (step: UpdateStep): boolean => {
    const current = step.kind === "replace" ? tx.tasks.inSlot(serviceId, step.slot) : [];
    const isSame = (task: Task): boolean => tasks.has(task) && !isHeld(tx.nodes.get(task.nodeId));
    return current.length > 0 && current.every(isSame);
  };
  const next = steps.slice(0, MAX_STEPS);
  if (!next.every(isStillValid)) return false;
  for (const step of next) applyStep(tx, deps, service, step);
  if (steps.length > MAX_STEPS)
    backlogs.set(serviceId, { service, tasks, steps: steps.slice(MAX_STEPS) });
  return true;
}

/** Updates skip held nodes, and those of global services all unavailable nodes. They must catch up. */
function outdatedServicesOn(tx: ReadTx, change: ChangeOf<"node">): readonly string[] {
  if (change.action !== "update") return [];
  const { object: after, previous: before } = change;
  const isReleased = isHeld(before) && !isHeld(after);
  if (!isReleased && (acceptsNewTasks(before) || !acceptsNewTasks(after))) return [];
  return tx.tasks.onNode(after.id).flatMap((task) => {
    const version = tx.services.get(task.serviceId)?.specVersion;
    return isWanted(task) && !hasSpecVersion(task, version) ? [task.serviceId] : [];
  });
}

/** A canary on an unavailable node is not ready, and a global service needs another one. */
function canariesOn(tx: ReadTx, change: ChangeOf<"node">): readonly string[] {
  if (change.action !== "update") return [];
  if (acceptsNewTasks(change.previous) === acceptsNewTasks(change.object)) return [];
  return tx.tasks.onNode(change.object.id).flatMap(({ serviceId }) => {
    const service = tx.services.get(serviceId);
    return service && hasCanary(service) ? serviceId : [];
  });
}

function becomesOutdated(change: ChangeOf<"task">, { specVersion }: Service): boolean {
  const { object: task } = change;
  // A proxy loses its version if it fails to reload.
  const wasCurrent = change.action === "update" && hasSpecVersion(change.previous, specVersion);
  const isOutdated = isWanted(task) && !hasSpecVersion(task, specVersion);
  return isOutdated && (change.action === "create" || wasCurrent);
}

function affectsOutcome({ action, object: task }: ChangeOf<"task">): boolean {
  return action !== "update" || !isWanted(task) || isTerminal(stateOf(task));
}

/**
 * Moves an update's start out of the future. Its new tasks would otherwise seem to predate it, and
 * it would replace all slots without waiting for them. Returns true if the service changed.
 */
function correctStart(tx: WriteTx, { clock }: LoopDeps, service: Service): boolean {
  const nowMs = clock.wallMs();
  const isAhead = timestampMs(service.updateStatus?.startedAt) > nowMs + START_TOLERANCE_MS;
  if (!isAhead || !isUpdating(service)) return false;
  setUpdateStatus(tx, service, { ...service.updateStatus, startedAt: timestampOf(nowMs) });
  return true;
}

/** Sets or clears the service's outcome. Returns true if it changed. */
function writeOutcome(tx: WriteTx, { clock }: LoopDeps, service: Service): boolean {
  if (!mayHaveOutcome(service)) return false;
  const outcome = outcomeOf(service, tx.tasks.ofService(service.id), tx.nodes.all());
  if (outcome?.state === service.updateStatus?.state) return false;
  const completedAt = timestampOf(clock.wallMs());
  const updateStatus = outcome && makeUpdateStatus({ ...outcome, completedAt });
  tx.update("service", { ...service, updateStatus });
  return true;
}

function recordStartTime(change: ChangeOf<"task">, startTimesMs: Map<string, number>): void {
  if (change.action !== "update") return;
  const { object: task, previous } = change;
  // The report of a trouble also replaces the status and its time.
  const isOver = isTerminal(stateOf(task)) || troubleOf(task) !== undefined;
  if (stateOf(previous) === TaskState.RUNNING && isOver && !startTimesMs.has(task.id)) {
    startTimesMs.set(task.id, reachedAtMs(previous));
  }
}

function applyStep(tx: WriteTx, deps: LoopDeps, service: Service, step: UpdateStep): void {
  switch (step.kind) {
    case "replace": {
      const reason = step.spec ? "the update had too many canaries" : updateCause(service);
      const target = { spec: "current", ...step } as const;
      for (const taskId of step.stopTaskIds) stop(tx, deps, taskId, reason);
      const replacement = createTask(tx, deps, service, target, step.desiredState, reason);
      if (replacement.desiredState === TaskState.READY) startIfDue(tx, deps, replacement);
      break;
    }
    case "stopTask":
      stop(tx, deps, step.taskId, updateCause(service));
      break;
    case "probe": {
      const task = must(tx.tasks.get(step.taskId), "a plan names stored tasks");
      const asked = { round: specVersionOf(service), askedMs: Math.floor(deps.clock.wallMs()) };
      const text = readinessText({ ...readinessOf(task), ...asked });
      updateTask(tx, withTaskLabel(task, LABELS.readiness.key, text));
      break;
    }
    case "startPull":
    case "forgetPull": {
      const task = must(tx.tasks.get(step.taskId), "a plan names stored tasks");
      const pull = { state: "pulling", specVersion: specVersionOf(service), error: "" } as const;
      updateTask(tx, withEarlyPull(task, step.kind === "startPull" ? pull : undefined));
      break;
    }
    default:
      unreachable(step);
  }
}

function stop(tx: WriteTx, deps: LoopDeps, taskId: string, reason: string): void {
  const task = tx.tasks.get(taskId);
  if (task) requestStop(tx, deps, task, TaskState.SHUTDOWN, reason);
}

function updateCause(service: Service): string {
  const { updateStatus } = service;
  const isRollback = updateStatus?.state === UpdateStatus_UpdateState.ROLLBACK_STARTED;
  if (isRollback) return `the service is rolled back (${updateStatus.message})`;
  return `the service was updated to version ${specVersionOf(service)} of its spec`;
}
