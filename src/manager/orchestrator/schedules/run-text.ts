import { durationText } from "../../../model/duration-text.ts";
import {
  JobRun_State,
  type JobHistory,
  type JobRun,
  type Service,
} from "../../../model/generated/types.ts";
import { SCHEDULE_OFF } from "../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { isEntryJob } from "../../../model/task/service-mode.ts";
import { utcText } from "../../../model/time.ts";

/** Says why the run started. */
export function startText({ number, scheduledMs, requestedBy, entry }: JobRun): string {
  if (scheduledMs > 0) return `run ${number} was due at ${utcText(scheduledMs)}`;
  if (requestedBy !== "") return `run ${number} was requested by ${requestedBy}`;
  return entry
    ? `run ${number} began for the entry addresses`
    : `run ${number} began before the job had a schedule`;
}

/** Describes the run's state, for events, logs and explanations. */
export function runText(run: JobRun): string {
  const { state, number, scheduledMs, startedMs, endedMs, reason } = run;
  switch (state) {
    case JobRun_State.SUCCEEDED:
      return `run ${number} succeeded after ${durationText(Math.max(0, endedMs - startedMs))}`;
    case JobRun_State.FAILED:
      return `run ${number} failed: ${reason}`;
    case JobRun_State.REPLACED:
      return `run ${number} was stopped: ${reason}`;
    case JobRun_State.SKIPPED:
      return `the run of ${utcText(scheduledMs)} was skipped: ${reason}`;
    case JobRun_State.MISSED:
      return `the run of ${utcText(scheduledMs)} was missed: ${reason}`;
    default:
      return `${startText(run)} and is in progress`;
  }
}

/** Keeps the explanation short. `skein job ls` lists all. */
const EXPLAINED_RUNS = 3;

export function explainSchedule(
  { spec }: Service,
  history: JobHistory | undefined,
  nowMs: number,
): readonly string[] {
  const { name, labels } = spec.annotations;
  const schedule = LABELS.schedule.read(labels) ?? SCHEDULE_OFF;
  const { runs = [], nextMs = 0, error = "", requestedBy = "" } = history ?? {};
  const triggers = [
    isEntryJob(spec) && "when the entry addresses change",
    schedule !== SCHEDULE_OFF &&
      `on the schedule "${schedule}" (${LABELS.scheduleTimeZone.read(labels)})`,
  ].filter(Boolean);
  return [
    triggers.length === 0
      ? `${name} runs only on request.`
      : `${name} runs ${triggers.join(", and ")}.`,
    ...(error === "" ? [] : [`The schedule is invalid: ${error}.`]),
    ...(nextMs === 0 ? [] : [nextText(nextMs, nowMs)]),
    ...(requestedBy === "" ? [] : [`A run that ${requestedBy} requested waits to start.`]),
    ...(runs.length === 0 ? ["It has not run yet."] : []),
    ...runs
      .slice(-EXPLAINED_RUNS)
      .toReversed()
      .map((run) => `${runText(run).replace(/^./, (first) => first.toUpperCase())}.`),
  ];
}

function nextText(nextMs: number, nowMs: number): string {
  return nextMs > nowMs
    ? `The next run is due at ${utcText(nextMs)}, in ${durationText(nextMs - nowMs)}.`
    : `The run of ${utcText(nextMs)} waits for the previous one to end.`;
}
