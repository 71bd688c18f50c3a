import { TaskState, type Task } from "../../../model/generated/types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { Symptom } from "../../../model/node/symptoms.ts";
import { FAILED_STARTS_MS } from "../../../model/node/timers.ts";
import {
  failedBeforeRunning,
  failedByHost,
  hasStopped,
} from "../../../model/status/stored-texts.ts";
import { timestampMs } from "../../../model/time.ts";

interface Streak {
  /** The latest starts that failed, with no successful one since. */
  readonly tasks: readonly Task[];
  readonly atMs: number;
  symptom: Symptom | undefined;
}

/** The scheduler tries a node twice before it prefers another. */
const MIN_FAILURES = 2;
/** An earlier run is weaker proof than one on another node. */
const MIN_FAILURES_AT_HOME = 3;
const KEPT_FAILURES = 4;

/** Finds the nodes whose engine cannot start tasks that other nodes run. Times are monotonic. */
export class FailedStarts {
  readonly #streaks = new Map<string, Streak>();

  get isEmpty(): boolean {
    return this.#streaks.size === 0;
  }

  /** Replays the recent starts under earlier leaders. */
  inherit(tasks: readonly Task[], wallMs: number, nowMs: number): void {
    const failed = tasks.filter(({ status }) => failedByHost(status));
    if (failed.length === 0) return;
    const nodeIds = new Set(failed.map(({ nodeId }) => nodeId));
    const ageMs = ({ status }: Task): number => Math.max(0, wallMs - timestampMs(status.appliedAt));
    const recent = tasks.filter(
      (task) => nodeIds.has(task.nodeId) && ageMs(task) < FAILED_STARTS_MS,
    );
    for (const task of recent.sort((a, b) => ageMs(b) - ageMs(a)))
      this.onStateChanged(task, nowMs - ageMs(task));
  }

  onStateChanged(task: Task, nowMs: number): void {
    if (hasStarted(task)) this.forget(task.nodeId);
    if (!failedByHost(task.status)) return;
    const { tasks = [], symptom } = this.#streaks.get(task.nodeId) ?? {};
    const latest = [...tasks, task].slice(-KEPT_FAILURES);
    this.#streaks.set(task.nodeId, { tasks: latest, atMs: nowMs, symptom });
  }

  mark(nodeId: string, symptom: Symptom, nowMs: number): void {
    this.#streaks.set(nodeId, { tasks: [], atMs: nowMs, symptom });
  }

  /** Drops old failures, and looks for the starts that prove the others to be the node's fault. */
  review(tasksOf: (serviceId: string) => readonly Task[], nowMs: number): void {
    for (const [nodeId, streak] of this.#streaks) {
      if (nowMs - streak.atMs >= FAILED_STARTS_MS) this.forget(nodeId);
      if (streak.symptom || streak.tasks.length < MIN_FAILURES) continue;
      const isLong = streak.tasks.length >= MIN_FAILURES_AT_HOME;
      const proven = streak.tasks.find((task) => {
        const others = tasksOf(task.serviceId);
        return runsElsewhere(task, others) || (isLong && ranAtAnyHome(task, others));
      });
      if (!proven) continue;
      const subject = proven.serviceAnnotations.name;
      streak.symptom = { kind: "startsFail", subject, detail: proven.status.err };
    }
  }

  symptomOf(nodeId: string): Symptom | undefined {
    return this.#streaks.get(nodeId)?.symptom;
  }

  forget(nodeId: string): void {
    this.#streaks.delete(nodeId);
  }
}

function runsElsewhere({ nodeId, specVersion }: Task, others: readonly Task[]): boolean {
  return others.some(
    (other) =>
      other.nodeId !== nodeId &&
      other.specVersion?.index === specVersion?.index &&
      hasStarted(other),
  );
}

/** A service with a standby is tried on no other node until its home is unfit. */
function ranAtAnyHome(task: Task, others: readonly Task[]): boolean {
  const hasRun = ({ status }: Task): boolean =>
    status.state === TaskState.FAILED
      ? !failedBeforeRunning(status)
      : status.state === TaskState.COMPLETE || hasStopped(status);
  const hasMoved = ({ nodeId, status }: Task): boolean =>
    nodeId !== task.nodeId && status.state === TaskState.SHUTDOWN;
  return (
    LABELS.standby.isSet(task.serviceAnnotations.labels) &&
    others.some(
      (other) =>
        other.specVersion?.index === task.specVersion?.index && (hasRun(other) || hasMoved(other)),
    )
  );
}

function hasStarted({ serviceId, status: { state } }: Task): boolean {
  return serviceId !== "" && (state === TaskState.RUNNING || state === TaskState.COMPLETE);
}
