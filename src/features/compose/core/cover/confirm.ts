import { err, ok, type Result } from "../../../../base/result.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { failsOverAlone } from "../../../../model/node/leases.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { serviceLabelsOf, withServiceLabels } from "../up/service-labels.ts";

/** Gives the project's `confirm` to its services with a route. They must have their standbys' labels. */
export function withConfirm(model: ProjectModel): Result<ProjectModel, string> {
  const isForAll = LABELS.confirm.read(model.settings);
  const hasRoute = (service: ProjectService): boolean =>
    LABELS.route.isSet(serviceLabelsOf(service));
  const all = [...model.services.values()];
  const own = [...model.services].filter(([, each]) => LABELS.confirm.read(serviceLabelsOf(each)));
  const misplaced = own.find(([, service]) => !hasRoute(service));
  if (misplaced)
    return err(
      `services.${misplaced[0]}: confirm holds replies in the proxy, but this service has no route: move the key to the top-level x-skein`,
    );
  const path = isForAll ? "x-skein" : own[0] && `services.${own[0][0]}`;
  if (path === undefined) return ok(model);
  if (!all.some(hasRoute))
    return err(
      `${path}: confirm holds replies in the proxy, but no service has a route: add one, or remove the key`,
    );
  if (!all.some((service) => failsOverAlone(serviceLabelsOf(service))))
    return err(
      `${path}: confirm waits for a standby, but no data has standby: auto: set that in the top-level x-skein, or remove the key`,
    );
  const services = new Map(model.services);
  for (const [key, service] of services)
    if (isForAll && hasRoute(service))
      services.set(key, withServiceLabels(service, { [LABELS.confirm.key]: "true" }));
  return ok({ ...model, services });
}
