import type { Dependency } from "../project/depends-on.ts";
import type { ProjectService, NamedModel } from "../project/project-service.ts";
import { withDependencies, type Services } from "./order.ts";
import { isGlobal, runsAnywhere } from "./service-labels.ts";
import { mountedLocalVolumes } from "./volume-groups.ts";

/**
 * Makes each new global service depend on the new services that give its volumes a home. Started
 * first, it would create them on every node, and the user would have to choose a copy.
 */
export function withHomesFirst(
  { name, model }: NamedModel,
  services: Services,
  isNew: (key: string) => boolean,
): Services {
  const volumesOf = (service: ProjectService): readonly string[] =>
    mountedLocalVolumes(name, model, service, new Set());
  const added = [...services].filter(([key]) => isNew(key));
  const owners = added.filter(([, each]) => !isGlobal(each) && !runsAnywhere(each));
  const ordered = new Map(services);
  for (const [key, service] of added.filter(([, each]) => isGlobal(each))) {
    const volumes = new Set(volumesOf(service));
    const awaited = owners
      .filter(([, owner]) => volumesOf(owner).some((each) => volumes.has(each)))
      .filter(([other]) => !withDependencies(ordered, [other]).has(key))
      .map(([other]): [string, Dependency] => [
        other,
        { at: service.at, condition: "service_started", required: true, restart: false },
      ]);
    const dependencies = new Map([...awaited, ...(service.depends_on ?? [])]);
    ordered.set(key, { ...service, depends_on: dependencies });
  }
  return ordered;
}
