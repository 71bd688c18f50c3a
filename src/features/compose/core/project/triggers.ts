import { labelValue } from "../../../../model/labels/schema/value-types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { choice, flag, list, notation, record } from "../fields/read.ts";

const schedule = record({
  cron: notation((text) => labelValue(LABELS.schedule.type, text)),
  timezone: notation((text) => labelValue(LABELS.scheduleTimeZone.type, text)),
  concurrency: choice("forbid", "queue"),
  missed_fires: choice("one", "skip"),
});

/** Source: Compose Specification, jobs. */
export const triggers = record({ manual: flag, schedule: list(schedule) });
