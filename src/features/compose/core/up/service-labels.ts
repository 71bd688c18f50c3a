import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import type { ProjectService } from "../project/project-service.ts";

/** Returns the labels that `deploy.labels` and `x-skein` set. */
export function serviceLabelsOf({ deploy, "x-skein": settings }: ProjectService): Labels {
  return { ...Object.fromEntries(deploy?.labels ?? []), ...settings };
}

/** Adds the labels that the user has not set. */
export function withServiceLabels(service: ProjectService, labels: Labels): ProjectService {
  const own = serviceLabelsOf(service);
  const added = Object.entries(labels).filter(([key]) => !(key in own));
  return { ...service, "x-skein": { ...service["x-skein"], ...Object.fromEntries(added) } };
}

export function isGlobal({ deploy }: ProjectService): boolean {
  return deploy?.mode?.startsWith("global") === true;
}

/** True if the user has stated that the service's storage is the same, or disposable, on all nodes. */
export function runsAnywhere(service: ProjectService): boolean {
  return LABELS.volumes.find(serviceLabelsOf(service)) === "any";
}
