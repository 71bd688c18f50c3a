import type { Labels } from "../../../../model/labels/schema/label.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { wantsPool } from "../../../../model/task/history.ts";
import { NO_STANDBY } from "../fields/read-labels.ts";
import type { ComposeService } from "../fields/read-service.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { isGlobal, runsAnywhere, serviceLabelsOf } from "../up/service-labels.ts";

export function optsOut(service: ProjectService): boolean {
  return serviceLabelsOf(service)[LABELS.standby.key] === NO_STANDBY;
}

/** Returns the project's settings that apply to the service's data. */
export function defaultsFor(service: ProjectService, { settings }: ProjectModel): Labels {
  const { [LABELS.confirm.key]: _forRoutes, ...others } = settings;
  return optsOut(service) ? {} : others;
}

/** True if the service's own settings, or its project's, ask for a standby or for history. */
export function wantsCover(service: ProjectService, model: ProjectModel): boolean {
  return wantsPool({ ...defaultsFor(service, model), ...serviceLabelsOf(service) });
}

export function hasCover(model: ProjectModel): boolean {
  return (
    LABELS.history.isSet(model.settings) ||
    [...model.services.values()].some((service) => wantsCover(service, model))
  );
}

/** For checks of the files alone: a service's volumes are known only with its image and its paths. */
export function withoutCover(services: ProjectModel["services"]): ProjectModel["services"] {
  return new Map([...services].map(([key, service]) => [key, uncovered(service)]));
}

export function uncovered<Service extends ComposeService>(service: Service): Service {
  const { deploy, "x-skein": own = {} } = service;
  if (isGlobal(service) || runsAnywhere(service)) return service;
  const isOther = ([key, value]: readonly [string, string]): boolean =>
    !wantsPool({ [key]: value });
  return {
    ...service,
    ...(deploy?.labels && {
      deploy: { ...deploy, labels: new Map([...deploy.labels].filter(isOther)) },
    }),
    "x-skein": Object.fromEntries(Object.entries(own).filter(isOther)),
  };
}
