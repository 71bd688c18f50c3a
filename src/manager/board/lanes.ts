import type { Lane, ServiceDetails, Span } from "../../model/board/details.ts";
import { capitalized, counted, figure } from "../../model/board/text.ts";
import {
  UpdateStatus_UpdateState,
  TaskState,
  type Incident,
  type Service,
  type Task,
} from "../../model/generated/types.ts";
import { isTerminal, taskStateName } from "../../model/task/task-state.ts";
import { isDirty } from "../orchestrator/dirty.ts";
import { nodeName, slotName, tasksInSlotOf } from "../orchestrator/explain/cluster-view.ts";
import { explainPulls } from "../orchestrator/explain/explain-pulls.ts";
import { isPerNode } from "../orchestrator/mode.ts";
import { stoppingPredecessor } from "../orchestrator/restart.ts";
import { byAge, createdAtMs, isWanted, reachedAtMs, stateOf } from "../orchestrator/task-order.ts";
import type { ReadTx } from "../store/store.ts";
import { healthOf } from "./tiles.ts";
import { hasClient } from "../../model/task/one-off.ts";
import { currentOf, hasFailed, isLost } from "../orchestrator/health/failures.ts";

/** In larger services, replicas that are not running take precedence. */
const MAX_LANES = 60;

/** Describes the rollout, and each replica's tasks over time. */
export function lanesOf(
  tx: ReadTx,
  service: Service,
  nowMs: number,
): Pick<ServiceDetails, "rollout" | "lanes" | "omittedLanes"> {
  const newest = new Map<string | number, Task>();
  for (const task of tx.tasks.ofService(service.id)) {
    if (task.desiredState >= TaskState.REMOVE) continue;
    const key = isPerNode(service) ? task.nodeId : task.slot;
    newest.set(key, currentOf([task, newest.get(key) ?? task]) ?? task);
  }
  const bySlot = (left: Task, right: Task): number =>
    left.slot - right.slot || (left.nodeId < right.nodeId ? -1 : 1);
  const current = [...newest.values()].sort(bySlot);
  const isRunning = (task: Task): boolean =>
    stateOf(task) === TaskState.RUNNING && !isLost(tx, task);
  const running = current.filter(isRunning);
  const others = current.filter((task) => !isRunning(task));
  const shown = [...others, ...running].slice(0, MAX_LANES).sort(bySlot);
  const lanes = shown.map((task) => laneOf(tx, service, task));
  const omittedLanes = current.length - shown.length;
  if (!service.updateStatus?.startedAt) return { rollout: "", lanes, omittedLanes };
  const done = running.filter((task) => !isDirty(service, task, tx.nodes.get(task.nodeId))).length;
  const progress = `${capitalized(service.updateStatus.message)}. The current spec runs in ${figure(done)} of ${counted(current.length, "task")}.`;
  const pulls = explainPulls(tx, service, tx.tasks.ofService(service.id), nowMs);
  return { rollout: [progress, ...pulls].join(" "), lanes, omittedLanes };
}

/** Ends each span at the outage that ended its task. A dead host reports that end only after its return. */
export function withOutages<T extends Pick<ServiceDetails, "lanes">>(
  details: T,
  serviceId: string,
  incidents: readonly Incident[],
): T {
  const outages = incidents
    .flatMap((each) => each.outages)
    .filter((each) => each.serviceId === serviceId);
  const clip = (span: Span, next: Span | undefined): Span => {
    const replacedMs = next?.fromMs ?? Infinity;
    const outage = outages.find(
      ({ startMs, endMs }) => span.fromMs < startMs && startMs <= replacedMs && replacedMs <= endMs,
    );
    return outage ? { ...span, toMs: Math.min(span.toMs ?? Infinity, outage.startMs) } : span;
  };
  const lanes = details.lanes.map((lane) => ({
    ...lane,
    spans: lane.spans.map((span, at) => clip(span, lane.spans[at + 1])),
  }));
  return { ...details, lanes };
}

function laneOf(tx: ReadTx, service: Service, newest: Task): Lane {
  const tasks = tasksInSlotOf(tx, newest).toSorted(byAge);
  const spans = tasks.map((task, index): Span => {
    const next = task === newest ? undefined : tasks[index + 1];
    const toMs = isTerminal(stateOf(task)) ? reachedAtMs(task) : next && createdAtMs(next);
    const past = hasFailed(task) ? "failed" : task.nodeId === "" ? "waiting" : "running";
    return {
      taskId: task.id,
      node: nodeName(tx, task.nodeId),
      health: healthOf(tx, task, tasks) ?? past,
      note: task.status.err,
      fromMs: createdAtMs(task),
      ...(toMs !== undefined && { toMs }),
    };
  });
  return { name: slotName(tx, newest), spans, waitsFor: waitsFor(tx, service, newest, tasks) };
}

function waitsFor(tx: ReadTx, service: Service, task: Task, slotTasks: readonly Task[]): string {
  const state = stateOf(task);
  const error = task.status.err;
  if (error !== "") return error;
  if (isTerminal(state)) return taskStateName(state);
  if (!isWanted(task)) return "is not replaced";
  if (isLost(tx, task)) return `waits for ${nodeName(tx, task.nodeId)}, which is down`;
  if (state < TaskState.ASSIGNED) return "waits for a node";
  if (state < TaskState.READY) return "waits for its image and container";
  if (task.desiredState === TaskState.READY) {
    if (hasClient(task)) return "waits for compose run to attach";
    const old = stoppingPredecessor(task, slotTasks, (id) => tx.nodes.get(id));
    return old ? "waits for the old task to stop" : "waits for its restart delay";
  }
  if (state < TaskState.RUNNING) return "waits to start and become healthy";
  if (!isDirty(service, task, tx.nodes.get(task.nodeId))) return "";
  const isPaused = service.updateStatus?.state === UpdateStatus_UpdateState.PAUSED;
  return isPaused ? "old spec; the update is paused" : "old spec; waits for its turn";
}
