import { LABELS } from "../../../../model/labels/table.ts";
import { type ProjectService, type ProjectModel } from "../project/project-service.ts";
import { serviceLabelsOf } from "../up/service-labels.ts";

/**
 * Returns the converted directories that stay in their volumes, whether or not the files ask for a pool.
 * A return to the path deletes the points, so a missing key must not cause it.
 */
export function keptConversions(
  model: ProjectModel,
  converted: ReadonlyMap<string, string>,
): ReadonlyMap<string, string> {
  const isOff = (service: ProjectService): boolean =>
    (LABELS.history.read(serviceLabelsOf(service)) ?? LABELS.history.read(model.settings)) === 0;
  const keeps = (service: ProjectService, name: string): boolean => {
    const directories = LABELS.directories.read(Object.fromEntries(service.labels ?? [])) ?? [];
    return !isOff(service) && directories.some((each) => each.name === name);
  };
  const services = [...model.services.values()];
  return new Map([...converted].filter(([name]) => services.some((each) => keeps(each, name))));
}
