// The leader drops a preview's standby and history. `up` does the same, so that it plans what will be stored.

import {
  ignoredInPreview,
  previewLabels,
} from "../../../../model/access/rules/preview-settings.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { listNames } from "../../../../base/text.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import { serviceLabelsOf } from "../up/service-labels.ts";

/** The labels of the preview's deployed services, by key. */
type Deployed = ReadonlyMap<string, Labels>;

/** For `decideCover`: keeps a setting that any deployed service has, because services that share data inherit it. */
export function withUsedSettings(model: ProjectModel, deployed: Deployed): ProjectModel {
  const all = [...deployed.values()];
  return { ...withOnly(model, () => all), settings: previewLabels(model.settings, all) };
}

/** For the result of `decideCover`: leaves each service only the settings that it is deployed with. */
export function withOwnSettings(model: ProjectModel, deployed: Deployed): ProjectModel {
  return withOnly(model, (key) => [deployed.get(key) ?? {}]);
}

function withOnly(model: ProjectModel, storedOf: (key: string) => readonly Labels[]): ProjectModel {
  const reduced = (service: ProjectService, stored: readonly Labels[]): ProjectService => {
    const { deploy, "x-skein": own = {} } = service;
    const labels = previewLabels(Object.fromEntries(deploy?.labels ?? []), stored);
    return {
      ...service,
      ...(deploy?.labels && { deploy: { ...deploy, labels: new Map(Object.entries(labels)) } }),
      "x-skein": previewLabels(own, stored),
    };
  };
  const services = [...model.services].map(
    ([key, service]) => [key, reduced(service, storedOf(key))] as const,
  );
  return { ...model, services: new Map(services) };
}

/** Returns undefined if the files ask for no protection. */
export function previewNote(
  stack: string,
  { settings, services }: ProjectModel,
  deployed: Deployed,
): string | undefined {
  const asked = [settings, ...[...services.values()].map(serviceLabelsOf)];
  const rows = new Set(asked.flatMap((labels) => ignoredInPreview(labels)));
  if (rows.size === 0) return undefined;
  const names = [...rows].map(({ key, setting }) => setting?.option?.composeKey ?? key);
  const hasSome = [...deployed.values()].some((labels) => ignoredInPreview(labels).length > 0);
  const rest = hasSome ? `. Its existing pools stay until "skein down -v -p ${stack}"` : "";
  return `${stack} is a preview, so it ignores ${listNames(names)}${rest}`;
}
