// Traefik's Docker provider sees only the containers of its own node. Services that share a volume
// run on one node and move together, so Traefik shares an empty one with the services that it routes to.
import { hasTraefikRoute, isEngineSocket } from "../../../../model/task/project-habits.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import { serviceLabelsOf, isGlobal, runsAnywhere } from "../up/service-labels.ts";
import type { ProjectModel, ProjectService } from "./project-service.ts";
import { ANCHOR_SUFFIX } from "../../../../model/task/named-volumes.ts";

/** Compose allows no colon in a key. */
export const SAME_NODE_KEY = "skein:same-node";
export const SAME_NODE_PATH = "/.skein-same-node";

export function withSameNodeVolume(project: string, model: ProjectModel): ProjectModel {
  const movable = [...model.services].filter(([, each]) => !isGlobal(each) && !runsAnywhere(each));
  const members = movable.filter(([, each]) => readsEngine(each) || isRouted(each));
  const at = members.find(([, each]) => readsEngine(each))?.[1].at;
  if (!at || members.length < 2 || !members.some(([, each]) => isRouted(each))) return model;
  const use: VolumeUse = {
    at,
    type: "volume",
    source: SAME_NODE_KEY,
    target: SAME_NODE_PATH,
    read_only: true,
  };
  const services = new Map(model.services);
  for (const [key, each] of members)
    services.set(key, { ...each, volumes: [...(each.volumes ?? []), use] });
  const volumes = new Map(model.volumes).set(SAME_NODE_KEY, {
    at,
    name: project + ANCHOR_SUFFIX,
  });
  return { ...model, services, volumes };
}

export function withoutSameNodeVolume(model: ProjectModel): ProjectModel {
  const services = new Map(model.services);
  for (const [key, each] of services) {
    const volumes = each.volumes?.filter(({ source }) => source !== SAME_NODE_KEY);
    if (volumes) services.set(key, { ...each, volumes });
  }
  return { ...model, services };
}

/** Includes a socket proxy, through which Traefik may read. */
function readsEngine({ volumes = [] }: ProjectService): boolean {
  return volumes.some(({ type, source = "" }) => type === "bind" && isEngineSocket(source));
}

/** Labels below `deploy` are for the Swarm provider, which sees all nodes. */
function isRouted(service: ProjectService): boolean {
  return (
    hasTraefikRoute(Object.fromEntries(service.labels ?? [])) &&
    !hasTraefikRoute(serviceLabelsOf(service))
  );
}
