import { internalLabel, label, type LabelOption, type Setting } from "../schema/label.ts";
import { CRON_EXPRESSION, RUN_COUNT, TIME_ZONE } from "../schema/schedule-types.ts";
import { choice, durationMs } from "../schema/value-types.ts";

function setting(title: string, flag: string, example: LabelOption["example"]): Setting {
  return {
    title,
    onInvalid: "reject",
    replacesTasks: false,
    support: { feature: "schedules", onlyManagers: true },
    option: { flag, composeKey: flag.replaceAll("-", "_"), example },
  };
}

/** The rows of `LABELS` for jobs that run on a schedule. */
export const SCHEDULE_LABELS = {
  schedule: label({
    key: "skein.schedule",
    scopes: ["service"],
    type: CRON_EXPRESSION,
    description:
      "Times at which a job runs, as a cron expression, or off to run it only on request",
    // A job with an unreadable schedule must not run as an ordinary one.
    readInvalid: (text) => text,
    setting: setting("Schedule", "schedule", ["@daily", "Run a job every midnight"]),
  }),
  scheduleTimeZone: label({
    key: "skein.schedule.timezone",
    scopes: ["service"],
    type: TIME_ZONE,
    default: "UTC",
    description: "Time zone of the schedule",
    setting: setting("Schedule time zone", "schedule-timezone", [
      "Europe/Berlin",
      "Follow local time, with daylight saving time",
    ]),
  }),
  scheduleOverlap: label({
    key: "skein.schedule.overlap",
    scopes: ["service"],
    type: choice("skip", "wait", "replace"),
    default: "skip",
    description: "What a scheduled run does if the previous one is still in progress",
    setting: setting("Schedule overlap", "schedule-overlap", [
      "replace",
      "Stop a run that lasts until the next one",
    ]),
  }),
  scheduleCatchUp: label({
    key: "skein.schedule.catch-up",
    scopes: ["service"],
    type: durationMs(168),
    default: "1h",
    description: "Longest delay with which a scheduled run still starts, such as after an outage",
    setting: setting("Schedule catch-up", "schedule-catch-up", [
      "12h",
      "Make up for a nightly run until noon",
    ]),
  }),
  scheduleTimeout: label({
    key: "skein.schedule.timeout",
    scopes: ["service"],
    type: durationMs(168),
    default: "0s",
    description: "Time after which a run of a scheduled job is stopped and fails, or 0s for none",
    setting: {
      ...setting("Schedule timeout", "schedule-timeout", ["30m", "Stop a run that hangs"]),
      support: { feature: "runTimeouts", onlyManagers: true },
    },
  }),
  scheduleHistory: label({
    key: "skein.schedule.history",
    scopes: ["service"],
    type: RUN_COUNT,
    default: "5",
    description: "Number of runs of a scheduled job that keep their tasks and logs",
    setting: setting("Kept runs", "schedule-history", ["14", "Keep two weeks of daily runs"]),
  }),
  runTimeoutSupport: internalLabel(
    "io.skein.jobs.timeouts",
    "engine",
    "`true` if the node, as a manager, stops scheduled runs at their time limit",
  ),
  scheduleSupport: internalLabel(
    "io.skein.jobs.schedules",
    "engine",
    "`true` if the node, as a manager, runs jobs on their schedules",
  ),
};
