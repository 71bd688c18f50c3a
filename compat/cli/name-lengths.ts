import { isExternal } from "../../src/features/compose/core/fields/read-resources.ts";
import type { Report } from "../../src/features/compose/core/report.ts";
import type { ProjectModel } from "../../src/features/compose/core/project/project-service.ts";

/** Source: swarmkit, manager/controlapi. */
const MAX_LENGTHS = { services: 63, networks: 63, secrets: 64, configs: 64 } as const;

/** Checks the names that begin with the project's name. */
export function checkNameLengths(project: string, model: ProjectModel, report: Report): void {
  for (const kind of ["services", "networks", "secrets", "configs"] as const) {
    for (const [key, object] of model[kind]) {
      const name = ("name" in object ? object.name : undefined) ?? `${project}_${key}`;
      const max = MAX_LENGTHS[kind];
      if (name.length <= max || !name.startsWith(`${project}_`) || isExternal(object)) continue;
      const remedy = "shorten it, or choose a shorter project name with --project-name";
      report.error(
        object.at,
        `${kind}.${key}`,
        `${name} has ${name.length} characters, ${max} are allowed: ${remedy}`,
      );
    }
  }
}
