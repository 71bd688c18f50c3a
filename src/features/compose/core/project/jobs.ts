import { SCHEDULE_OFF } from "../../../../model/labels/schema/schedule-types.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { keyAt } from "../fields/read.ts";
import { withServiceLabels } from "../up/service-labels.ts";
import type { Translation } from "./translation.ts";

/** Compose makes up for a missed run after any outage. This is the longest delay that a label allows. */
const CATCH_UP = { one: "168h", skip: "0s" };

/** Makes an entry of `jobs` a scheduled job. One without a schedule runs only on request. */
export const translateJob: Translation = (service, { name, model, path, report }) => {
  const { triggers, depends_on: dependencies = [] } = service;
  if (triggers && !model.jobs.has(name)) {
    const message = "is a key of jobs: move the service to the top-level jobs";
    report.error(keyAt(service, "triggers"), `${path}.triggers`, message);
  }
  const required = new Map(dependencies);
  for (const [other, dependency] of required) {
    if (!model.jobs.has(other)) continue;
    // A deployment only creates both jobs in this order. `compose run` runs one after the other.
    required.set(other, { ...dependency, condition: "service_started" });
    if (model.jobs.has(name)) continue;
    const remedy = `the job ${other} runs only on its triggers. Move it to services, and await it with service_completed_successfully`;
    report.unsupported(dependency.at, `${path}.depends_on`, remedy);
    required.delete(other);
  }
  const checked = service.depends_on ? { ...service, depends_on: required } : service;
  if (!model.jobs.has(name)) return checked;

  const [schedule, second] = triggers?.schedule ?? [];
  const field = `${path}.triggers.schedule`;
  if (second) report.unsupported(second.at, field, "a job has one schedule. Add a job for each");
  if (!schedule) return withServiceLabels(checked, { [LABELS.schedule.key]: SCHEDULE_OFF });
  const { cron = SCHEDULE_OFF, timezone, concurrency, missed_fires: missed = "one" } = schedule;
  if (schedule.cron === undefined && report.errors.length === 0)
    report.error(schedule.at, field, 'has no cron: add one, such as "0 3 * * *"');
  return withServiceLabels(checked, {
    [LABELS.schedule.key]: cron,
    [LABELS.scheduleCatchUp.key]: CATCH_UP[missed],
    ...(timezone !== undefined && { [LABELS.scheduleTimeZone.key]: timezone }),
    ...(concurrency === "queue" && { [LABELS.scheduleOverlap.key]: "wait" }),
  });
};
