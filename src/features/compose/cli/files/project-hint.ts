import { keysOf } from "../../core/fields/read.ts";
import { SERVICE_FIELDS } from "../../core/fields/read-service.ts";
import { projectService } from "../../core/project/project-service.ts";
import { UNSUPPORTED_KEYS } from "../../core/project/unsupported-keys.ts";
import { findingText, type Finding } from "../../core/report.ts";

/** Keys that work in a project, but not in a stack. */
const PROJECT_KEYS = new Set([
  "include",
  "jobs",
  "extends",
  "deploy.resources.reservations.devices",
  ...keysOf(projectService).filter(
    (key) => !(key === "triggers" || key in SERVICE_FIELDS || key in UNSUPPORTED_KEYS),
  ),
]);

/** Formats a finding about a stack file, and recommends `skein up` if that supports the key. */
export function textWithProjectHint(finding: Finding): string {
  const isSupported = PROJECT_KEYS.has(finding.path.replace(/^services\.[^.]+\./, ""));
  return findingText(finding) + (isSupported ? ". 'skein up' supports this key" : "");
}
