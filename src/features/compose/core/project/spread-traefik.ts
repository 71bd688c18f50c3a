import type { Service } from "../../../../cli/engine-api/service.ts";
import { hasTraefikRoute, isEngineSocket } from "../../../../model/task/project-habits.ts";
import { SAME_NODE_KEY, SAME_NODE_PATH } from "./same-node.ts";
import type { ProjectModel } from "./project-service.ts";

export const SPREAD_TRAEFIK =
  "Traefik finds only the containers of its own node: run up with --force-recreate once to keep its services there";

/** True if Traefik and its services already run without the empty volume that keeps them on one node. Adding it would restart them. */
export function isTraefikSpread(model: ProjectModel, existing: readonly Service[]): boolean {
  const containers = existing.flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec ?? []);
  const readers = containers.filter(({ Mounts = [] }) =>
    Mounts.some(({ Source = "" }) => isEngineSocket(Source)),
  );
  return (
    model.volumes.has(SAME_NODE_KEY) &&
    containers.some(
      (each) => hasTraefikRoute(each.Labels) && readers.some((reader) => reader !== each),
    ) &&
    !containers.some(({ Mounts = [] }) => Mounts.some(({ Target }) => Target === SAME_NODE_PATH))
  );
}
