import { posix } from "node:path";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import type { ProjectService } from "../../core/project/project-service.ts";
import { anonymousVolumeName, withAnonymousVolumes } from "../../core/project/volumes.ts";
import type { Project } from "../files/read-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";

/**
 * Compose passes the volumes that an image declares on to the next container, but a task gets new
 * ones. So they become named volumes, like the anonymous volumes in the files.
 * `written` is the project before its paths were replaced.
 */
export function withImageVolumes(
  project: Project,
  written: Project,
  inspections: ReadonlyMap<string, ImageInspection | undefined>,
  existing: readonly Service[],
): Project {
  const services = new Map(project.model.services);
  for (const [key, found] of inspections) {
    const [own, service] = [written.model.services.get(key), services.get(key)];
    if (!own || !service) continue;
    const added = (found ? declaredPaths(found) : deployedPaths(existing, project.name, key))
      .filter((path) => !isMounted(own, path))
      .map((target) => ({
        at: own.at,
        type: "volume" as const,
        source: anonymousVolumeName(project.name, key, target),
        target,
      }));
    if (added.length > 0)
      services.set(key, { ...service, volumes: [...(service.volumes ?? []), ...added] });
  }
  const model = { ...project.model, services };
  return { ...project, model: { ...model, volumes: withAnonymousVolumes(model) } };
}

export function declaredPaths(found: ImageInspection): readonly string[] {
  return [...new Set(Object.keys(found.Config?.Volumes ?? {}).map(cleanPath))].sort();
}

/** A registry that is down must not take a running service's volumes away. */
export function deployedPaths(
  existing: readonly Service[],
  stack: string,
  key: string,
): readonly string[] {
  const current = existing.find((each) => composeNameOf(stack, each) === key);
  return (current?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(
    ({ Source: source, Target: target }) =>
      source === anonymousVolumeName(stack, key, target) ? target : [],
  );
}

export function isMounted({ volumes = [], tmpfs = [] }: ProjectService, path: string): boolean {
  return [...volumes, ...tmpfs].some(({ target }) => cleanPath(target) === cleanPath(path));
}

function cleanPath(path: string): string {
  return posix.resolve("/", path);
}
