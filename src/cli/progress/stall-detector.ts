import { MultiMap } from "../../base/object/multi-map.ts";
import type { Service } from "../engine-api/service.ts";
import type { Task } from "../engine-api/task.ts";
import type { Assessment } from "./assess.ts";
import { hasFailed, isBlocked, isCurrent } from "./task-failure.ts";

export const SERVICE_STALL_MS = 30_000;
/** Longer, because services of a stack often fail until a database has initialized. */
export const STACK_STALL_MS = 120_000;
/** After this many failures in a slot, further attempts do not count as progress. */
const CRASH_LOOP_FAILURES = 3;
/** Extra time for a task on a down node, which is replaced only after the cluster's patience. */
const DOWN_NODE_MS = 30_000;
const NS_PER_MS = 1e6;

export interface Observation {
  readonly service: Service;
  /** Tasks of the current spec. */
  readonly tasks: readonly Task[];
  readonly assessment: Assessment;
}

interface History {
  readonly updateState: string;
  /** IDs of failed tasks by slot. The manager retains only the last few. */
  readonly failures: MultiMap;
  mostDone: number;
  lastBusyMs: number;
}

/**
 * Detects services that will not converge without help. Services that share a detector may depend
 * on each other, so none is stalled while another makes progress.
 */
export class StallDetector {
  readonly limitMs: number;
  readonly #histories = new Map<string, History>();
  #lastProgressMs = 0;

  constructor(limitMs: number) {
    this.limitMs = limitMs;
  }

  /** Records one poll. Returns true if the service is stalled. */
  observe({ service, tasks, assessment }: Observation, nowMs: number): boolean {
    const history = this.#historyOf(service, nowMs);
    const newFailures = recordFailures(history, service, tasks);
    const isLooping = (task: Task): boolean =>
      history.failures.get(slotOf(service, task)).size >= CRASH_LOOP_FAILURES;
    const { lost = [] } = assessment;
    const lostIds = new Set(lost.map(({ id }) => id));
    const awaitsNode = lost.some(({ isAwaited }) => isAwaited);
    // Pulls, health checks and running jobs may take any time.
    const busy = tasks
      .filter((task) => isCurrent(task) && !isBlocked(task) && !lostIds.has(task.ID))
      .filter((task) => assessment.isJob || task.Status.State !== "running")
      .concat(newFailures);
    if (assessment.done > history.mostDone || !busy.every(isLooping)) this.#lastProgressMs = nowMs;
    history.mostDone = Math.max(history.mostDone, assessment.done);

    const isUpdating = ["updating", "rollback_started"].includes(history.updateState);
    const isBetweenBatches = isUpdating && !awaitsNode && !tasks.some(isBlocked);
    if (busy.length > 0 || assessment.converged || isBetweenBatches) history.lastBusyMs = nowMs;

    // In a fast crash loop, every poll may find a running task.
    const isSteady = assessment.converged && (assessment.isJob || newFailures.length === 0);
    if (isSteady || nowMs - this.#lastProgressMs < this.limitMs) return false;
    // A new task may need the port or the memory of an old task that is still stopping.
    const grace = isUpdating ? service.Spec.TaskTemplate.ContainerSpec?.StopGracePeriod : 0;
    const idleMs = nowMs - history.lastBusyMs - Number(grace ?? 0) / NS_PER_MS;
    return newFailures.length > 0 || idleMs >= this.limitMs + (awaitsNode ? DOWN_NODE_MS : 0);
  }

  /** Starts again when the update state changes, because a rollback has different tasks. */
  #historyOf(service: Service, nowMs: number): History {
    const updateState = service.UpdateStatus?.State ?? "";
    const known = this.#histories.get(service.ID);
    if (known?.updateState === updateState) return known;
    const history: History = {
      updateState,
      failures: new MultiMap(),
      mostDone: 0,
      lastBusyMs: nowMs,
    };
    this.#histories.set(service.ID, history);
    this.#lastProgressMs = nowMs;
    return history;
  }
}

/** Returns the failed tasks that were not recorded before. */
function recordFailures({ failures }: History, service: Service, tasks: readonly Task[]): Task[] {
  const added: Task[] = [];
  for (const task of tasks.filter(hasFailed)) {
    const slot = slotOf(service, task);
    if (!failures.get(slot).has(task.ID)) added.push(task);
    failures.add(slot, task.ID);
  }
  return added;
}

function slotOf({ Spec: { Mode: mode } }: Service, task: Task): string {
  return (mode?.Global ?? mode?.GlobalJob) ? (task.NodeID ?? "") : String(task.Slot ?? 0);
}
