import {
  JobRun_State,
  type JobHistory,
  type JobRun,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import { causeOf, currentTasks } from "../explain/outcome.ts";
import { isCompletedJobTask } from "../mode.ts";
import { reconcileJob } from "../modes/jobs.ts";
import { removalOf, type Decision } from "../modes/replicated.ts";
import { isOfIteration, isWanted } from "../task-order.ts";

export type RunResult = Pick<JobRun, "state" | "reason">;

export function hasStarted({ state }: JobRun): boolean {
  return state !== JobRun_State.SKIPPED && state !== JobRun_State.MISSED;
}

/** A job has at most one run in progress. */
export function openRun(history: JobHistory | undefined): JobRun | undefined {
  return history?.runs.find(({ state }) => state === JobRun_State.RUNNING);
}

export function lastRun(history: JobHistory | undefined): JobRun | undefined {
  return history?.runs.findLast(hasStarted);
}

export function iterationOf({ jobStatus }: Service): number {
  return jobStatus?.jobIteration?.index ?? 0;
}

/** Keeps the last `count` runs that started, and as many that did not. */
export function lastRuns(runs: readonly JobRun[], count: number): readonly JobRun[] {
  const started = runs.filter(hasStarted).slice(-count);
  const others = runs.filter((run) => !hasStarted(run)).slice(-count);
  return runs.filter((run) => started.includes(run) || others.includes(run));
}

/**
 * Creates tasks only while a run is in progress. The tasks of earlier runs are stopped, and keep
 * their containers and logs until the history drops the run. Idempotent.
 */
export function reconcileScheduledJob(
  service: Service,
  history: JobHistory | undefined,
  tasks: readonly Task[],
  nodes: readonly Node[],
): readonly Decision[] {
  // The first history takes over the tasks of a job that had no schedule before.
  if (history === undefined || history.timetable === "") return [];
  const open = openRun(history)?.number;
  const kept = new Set(history.runs.filter(hasStarted).map(({ number }) => number));
  const runOf = (task: Task): number => task.jobIteration?.index ?? 0;
  const current = tasks.filter((task) => runOf(task) === open);
  // `service ls` and the Docker CLI count the completed tasks of the last run.
  const isLastResult = (task: Task): boolean =>
    isCompletedJobTask(task) && runOf(task) === iterationOf(service);
  return [
    ...tasks
      .filter((task) => kept.has(runOf(task)) && runOf(task) !== open)
      .filter((task) => isWanted(task) && !isLastResult(task))
      .map(({ id }): Decision => ({ kind: "stopTask", taskId: id })),
    ...removalOf(tasks.filter((task) => !kept.has(runOf(task)))),
    ...(open === iterationOf(service) ? reconcileJob(service, current, nodes) : []),
  ];
}

/** Returns the result of the current iteration, or undefined while it has work left. */
export function resultOf(
  service: Service,
  allTasks: readonly Task[],
  nodes: readonly Node[],
): RunResult | undefined {
  const tasks = allTasks.filter((task) => isOfIteration(task, service.jobStatus?.jobIteration));
  if (reconcileJob(service, tasks, nodes).length > 0) return undefined;
  const current = currentTasks(service, tasks, new Map(nodes.map((node) => [node.id, node])));
  const incomplete = current.filter((task) => !isCompletedJobTask(task));
  if (incomplete.some(isWanted)) return undefined;
  const [failed] = incomplete;
  if (failed) {
    const count = `${current.length - incomplete.length} out of ${current.length} tasks complete; `;
    const cause = causeOf(failed).replace(/^failed: /, "");
    return { state: JobRun_State.FAILED, reason: (current.length > 1 ? count : "") + cause };
  }
  return service.spec.globalJob && !tasks.some(isCompletedJobTask)
    ? { state: JobRun_State.FAILED, reason: "no eligible node was available" }
    : { state: JobRun_State.SUCCEEDED, reason: "" };
}

/** Returns the run that needs attention: the last that did not succeed, unless a later one has. */
export function unresolvedRun({ runs }: JobHistory): JobRun | undefined {
  const { SUCCEEDED, RUNNING, FAILED } = JobRun_State;
  const since = runs.slice(runs.findLastIndex(({ state }) => state === SUCCEEDED) + 1);
  const ended = since.filter(({ state }) => state !== RUNNING);
  return ended.findLast(({ state }) => state === FAILED) ?? ended.at(-1);
}
