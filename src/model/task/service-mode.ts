import type { ServiceSpec } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";

/** The spec's field for each mode, and the mode's name in Docker's API. */
const MODES = [
  ["replicated", "replicated"],
  ["global", "global"],
  ["replicatedJob", "replicated-job"],
  ["globalJob", "global-job"],
] as const;

/** Returns "" if the spec has no mode, which validation rejects. */
export function modeOf(spec: ServiceSpec | undefined): (typeof MODES)[number][1] | "" {
  return MODES.find(([field]) => spec?.[field] !== undefined)?.[1] ?? "";
}

export function isJobSpec(spec: ServiceSpec | undefined): boolean {
  return spec?.replicatedJob !== undefined || spec?.globalJob !== undefined;
}

/** True if a job with these labels runs on its schedule, on an event or on request. */
export function hasTrigger(labels: Labels | undefined): boolean {
  return LABELS.schedule.isSet(labels) || LABELS.runOn.isSet(labels);
}

/** True for a job that keeps a history of runs. Creating or updating it does not start a task. */
export function isScheduledJob(spec: ServiceSpec | undefined): boolean {
  return isJobSpec(spec) && hasTrigger(spec?.annotations.labels);
}

/** True for a scheduled job that runs whenever the entry addresses change. */
export function isEntryJob(spec: ServiceSpec | undefined): boolean {
  return isJobSpec(spec) && LABELS.runOn.read(spec?.annotations.labels) === "entry";
}
