import { durationText } from "../../../model/duration-text.ts";
import {
  JobRun_State,
  makeJobRun,
  type JobHistory,
  type JobRun,
  type Node,
  type Service,
  type Task,
} from "../../../model/generated/types.ts";
import type { Timetable } from "../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isDown } from "../../../model/node/condition.ts";
import type { EntryJob } from "../entry/names.ts";
import { timestampMs, utcText } from "../../../model/time.ts";
import { isLive, isOfIteration, isUnassigned, isWanted } from "../task-order.ts";
import { firstUnhandledMs, handledUntilMs, latestTimeMs, withSpan } from "./handled-times.ts";
import { iterationOf, lastRun, lastRuns, openRun, resultOf, type RunResult } from "./runs.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { entryDueMs, entryInput, interruptionOf } from "../entry/runs.ts";

/** A shorter catch-up window would lose runs to an election or a busy leader. */
const MIN_CATCH_UP_MS = 10_000;
/** Default time limit of an entry job. A run that hangs would otherwise never be retried. */
const ENTRY_TIMEOUT_MS = 120_000;

export interface ScheduleView {
  readonly service: Service;
  readonly history: JobHistory;
  readonly timetable: Timetable;
  readonly tasks: readonly Task[];
  readonly nodes: readonly Node[];
  /** The entry addresses, if the job runs when they change. */
  readonly addresses?: readonly string[] | undefined;
  readonly zone?: EntryJob["zone"];
  /** A whole number. */
  readonly nowMs: number;
}

export interface ScheduleStep {
  readonly history: JobHistory;
  /** The run that this step starts, ends, skips or reports as missed. */
  readonly run?: JobRun;
}

/** Identifies the times at which a job runs. */
export function timetableKey({ spec }: Service): string {
  const { labels } = spec.annotations;
  return `${LABELS.schedule.read(labels) ?? ""} ${LABELS.scheduleTimeZone.read(labels)}`;
}

/**
 * Returns the job's history after one step, which is equal to the present one if nothing is to do.
 * A scheduled time becomes handled in the step that starts its run, so no leader can repeat it.
 */
export function nextScheduleStep(view: ScheduleView): ScheduleStep {
  const { service, timetable, nowMs } = view;
  const step =
    adoptTimetable(view) ??
    endRun(view) ??
    startRequestedRun(view) ??
    handleDueTime(view) ??
    startEntryRun(view);
  const history = step?.history ?? view.history;
  const afterMs = handledUntilMs(history.handled, nowMs) ?? nowMs;
  const nextMs = firstUnhandledMs(timetable, history.handled, afterMs) ?? 0;
  const runs = lastRuns(history.runs, LABELS.scheduleHistory.read(service.spec.annotations.labels));
  return { ...step, history: { ...history, nextMs, runs } };
}

/** Returns the time of the next step if nothing else changes, or Infinity. */
export function nextStepMs(view: ScheduleView): number {
  const { service, history, addresses } = view;
  const entryMs = addresses && !openRun(history) ? entryDueMs(view, addresses) : Infinity;
  return Math.min(history.nextMs || Infinity, runDeadlineMs(service, history), entryMs);
}

/** Returns the time at which the run in progress is stopped, or Infinity. */
function runDeadlineMs({ spec }: Service, history: JobHistory): number {
  const limitMs =
    LABELS.scheduleTimeout.find(spec.annotations.labels) ??
    (isEntryJob(spec) ? ENTRY_TIMEOUT_MS : 0);
  const run = openRun(history);
  return run && limitMs > 0 ? run.startedMs + limitMs : Infinity;
}

/** A new schedule counts from the time at which it was stored, also if the leader has changed since. */
function adoptTimetable({
  service,
  history,
  tasks,
  nowMs,
}: ScheduleView): ScheduleStep | undefined {
  const timetable = timetableKey(service);
  if (history.timetable === timetable) {
    // The clock went back to before all that is known.
    const isKnown = handledUntilMs(history.handled, nowMs) !== undefined;
    return isKnown
      ? undefined
      : { history: { ...history, handled: withSpan(history.handled, nowMs) } };
  }
  const sinceMs = Math.min(Math.floor(timestampMs(service.meta.updatedAt)) || nowMs, nowMs);
  const next = { ...history, timetable, handled: withSpan(history.handled, sinceMs) };
  const hasRun = tasks.some((task) => isOfIteration(task, service.jobStatus?.jobIteration));
  if (lastRun(history) || !hasRun) return { history: next };
  // The job ran before it had a schedule, and may still be running.
  const startedMs = Math.floor(timestampMs(service.jobStatus?.lastExecution));
  return added(next, { number: iterationOf(service), startedMs });
}

function endRun(view: ScheduleView): ScheduleStep | undefined {
  const { service, history, tasks, nodes, addresses } = view;
  const run = openRun(history);
  if (!run) return undefined;
  const result =
    run.number === iterationOf(service)
      ? (resultOf(service, tasks, nodes) ?? (addresses && interruptionOf(view, run, addresses)))
      : replaced("a leader without schedules restarted the job");
  if (result) return ended(view, run, result);
  const deadlineMs = runDeadlineMs(service, history);
  if (view.nowMs >= deadlineMs) {
    const reason = `it reached its time limit of ${durationText(deadlineMs - run.startedMs)}`;
    return ended(view, run, { state: JobRun_State.FAILED, reason });
  }
  if (history.requestedBy === "") return undefined;
  return ended(view, run, replaced(`${history.requestedBy} requested a new run`));
}

function startRequestedRun(view: ScheduleView): ScheduleStep | undefined {
  const { history } = view;
  if (history.requestedBy === "" || isBusy(view)) return undefined;
  return started(view, { ...history, requestedBy: "" }, { requestedBy: history.requestedBy });
}

function startEntryRun(view: ScheduleView): ScheduleStep | undefined {
  const { history, addresses, nowMs } = view;
  if (!addresses || isBusy(view) || entryDueMs(view, addresses) > nowMs) return undefined;
  return started(view, history, {});
}

function handleDueTime(view: ScheduleView): ScheduleStep | undefined {
  const { service, history, timetable, nowMs } = view;
  const { labels } = service.spec.annotations;
  const untilMs = handledUntilMs(history.handled, nowMs) ?? nowMs;
  const scheduledMs = timetable(untilMs);
  if (scheduledMs === undefined || scheduledMs > nowMs) return undefined;
  const missed = missTimes(view, scheduledMs);
  if (missed) return missed;
  const handled = { ...history, handled: withSpan(history.handled, untilMs, scheduledMs) };
  const previous = openRun(history);
  if (!previous) return isBusy(view) ? undefined : started(view, handled, { scheduledMs });
  switch (LABELS.scheduleOverlap.read(labels)) {
    case "skip": {
      const reason = `run ${previous.number} was still in progress`;
      return added(handled, { state: JobRun_State.SKIPPED, scheduledMs, endedMs: nowMs, reason });
    }
    case "replace":
      return ended(view, previous, replaced("it was still in progress when the next run was due"));
    case "wait":
      return undefined;
  }
}

/** A time is missed once its catch-up window has passed or the next time is due. */
function missTimes(view: ScheduleView, firstMs: number): ScheduleStep | undefined {
  const { service, history, timetable, nowMs } = view;
  const catchUpMs = LABELS.scheduleCatchUp.read(service.spec.annotations.labels);
  const latestMs = latestTimeMs(timetable, firstMs, nowMs);
  const canCatchUp = nowMs - latestMs <= Math.max(catchUpMs, MIN_CATCH_UP_MS);
  if (canCatchUp && latestMs === firstMs) return undefined;
  const cause = isBusy(view)
    ? `run ${iterationOf(service)} had not ended`
    : "the swarm had no leader or its clock jumped";
  const lastMs = canCatchUp ? latestTimeMs(timetable, firstMs, latestMs - 1) : latestMs;
  const others = lastMs > firstMs ? `, as were all up to ${utcText(lastMs)}` : "";
  const reason = `it was ${durationText(nowMs - firstMs)} late${others}, because ${cause}`;
  // The missed times stay outside the spans: they are still to come if this clock is ahead.
  const handled = withSpan(history.handled, canCatchUp ? latestMs - 1 : nowMs);
  const run = { state: JobRun_State.MISSED, scheduledMs: firstMs, endedMs: nowMs, reason };
  return added({ ...history, handled }, run);
}

/**
 * True while a run is in progress or its tasks are stopping. A down node reports no end. An entry job
 * also waits for its first addresses: without any, it might delete the site's records.
 */
function isBusy({ history, tasks, nodes, addresses }: ScheduleView): boolean {
  if (addresses?.length === 0) return true;
  const isPresent = (nodeId: string): boolean =>
    nodes.some((node) => node.id === nodeId && !isDown(node));
  const mayRun = (task: Task): boolean =>
    isUnassigned(task) ? isWanted(task) : isLive(task) && isPresent(task.nodeId);
  return openRun(history) !== undefined || tasks.some(mayRun);
}

function replaced(reason: string): RunResult {
  return { state: JobRun_State.REPLACED, reason };
}

function started(view: ScheduleView, history: JobHistory, cause: Partial<JobRun>): ScheduleStep {
  const { service, addresses, nowMs } = view;
  const entry = addresses && entryInput(view, addresses);
  return added(history, { ...cause, entry, number: iterationOf(service) + 1, startedMs: nowMs });
}

function added(history: JobHistory, fields: Partial<JobRun>): ScheduleStep {
  const run = makeJobRun(fields);
  return { history: { ...history, runs: [...history.runs, run] }, run };
}

function ended({ history, nowMs }: ScheduleView, open: JobRun, result: RunResult): ScheduleStep {
  const run = { ...open, ...result, endedMs: nowMs };
  const runs = history.runs.map((each) => (each === open ? run : each));
  return { history: { ...history, runs }, run };
}
