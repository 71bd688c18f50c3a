import type { Labels } from "../../../model/labels/schema/label.ts";
import type { ProjectService } from "../project/project-service.ts";

/** Returns the labels that `deploy.labels` and `x-skein` set. */
export function serviceLabelsOf({ deploy, "x-skein": settings }: ProjectService): Labels {
  return { ...Object.fromEntries(deploy?.labels ?? []), ...settings };
}
