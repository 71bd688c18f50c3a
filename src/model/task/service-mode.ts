import type { ServiceSpec } from "../generated/types.ts";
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

/** True for a job that runs on its schedule or on request, and not when it is created or updated. */
export function isScheduledJob(spec: ServiceSpec | undefined): boolean {
  return isJobSpec(spec) && LABELS.schedule.isSet(spec?.annotations.labels);
}
