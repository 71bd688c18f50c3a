import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { hasTraefikRoute, isEngineSocket } from "../../../../model/task/project-habits.ts";
import {
  SAME_NODE_KEY,
  SAME_NODE_PATH,
  withoutSameNodeVolume,
} from "../../core/project/same-node.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";

/** Leaves out the volume that joins Traefik and its services if they already run without it: a new mount restarts them. */
export async function keepSpreadTraefik(
  { client, stderr }: CommandContext,
  project: Project,
  options: { readonly forceRecreate: boolean; readonly services: readonly string[] },
): Promise<Project> {
  const recreatesAll = options.forceRecreate && options.services.length === 0;
  if (recreatesAll || !project.model.volumes.has(SAME_NODE_KEY)) return project;
  const existing = await listStackObjects<Service>(client, "services", project.name);
  const containers = existing.flatMap(({ Spec }) => Spec.TaskTemplate.ContainerSpec ?? []);
  const readers = containers.filter(({ Mounts = [] }) =>
    Mounts.some(({ Source = "" }) => isEngineSocket(Source)),
  );
  const isSpread =
    containers.some(
      (each) => hasTraefikRoute(each.Labels) && readers.some((reader) => reader !== each),
    ) &&
    !containers.some(({ Mounts = [] }) => Mounts.some(({ Target }) => Target === SAME_NODE_PATH));
  if (!isSpread) return project;
  stderr.write(
    "Traefik finds only the containers of its own node: run up with --force-recreate once to keep its services there\n",
  );
  return { ...project, model: withoutSameNodeVolume(project.model) };
}
