import { posix } from "node:path";
import { OperationalError } from "../../../base/errors.ts";
import { isStoredImage } from "../../../images/model/reference.ts";
import type { CommandContext } from "../../../cli/command.ts";
import type { ProjectService } from "../../core/project/project-service.ts";
import { anonymousVolumeName, withAnonymousVolumes } from "../../core/project/volumes.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { registryAuthHeader } from "../../../cli/spec/registry-auth.ts";
import { localImages } from "../../../images/cli/build-project.ts";
import { planBuild } from "../../../images/cli/bake-file.ts";
import type { Project } from "../files/read-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { composeNameOf } from "./project-services.ts";
import { withTag } from "../../../images/cli/push-image.ts";
import {
  inspectOwnImage,
  buildsOnClient,
  type ImageInspection,
} from "../../../images/cli/own-engine.ts";

export interface ImageVolumeOptions {
  /** The project before its paths and images were replaced. */
  readonly written: Project;
  readonly selected: ReadonlySet<string>;
  readonly withRegistryAuth: boolean;
}

/**
 * Compose passes the volumes that an image declares on to the next container, but a task gets new
 * ones. So they become named volumes, like the anonymous volumes in the files.
 * Also returns each service's image that could not be pulled.
 */
export async function withImageVolumes(
  context: CommandContext,
  project: Project,
  { written, selected, withRegistryAuth }: ImageVolumeOptions,
): Promise<{ readonly project: Project; readonly unpulled: ReadonlyMap<string, string> }> {
  const unpulled = new Map<string, string>();
  const built = localImages(written, planBuild(written));
  const services = new Map(project.model.services);
  const pathsByImage = new Map<string, readonly string[] | undefined>();
  for (const [key, own] of [...written.model.services].filter(([each]) => selected.has(each))) {
    const image = built.get(key) ?? own.image ?? "";
    const mayPull = !built.has(key) && !isStoredImage(image);
    if (!pathsByImage.has(image)) {
      const isOwn = await (built.has(key) ? buildsOnClient(context) : context.client.isDeployer());
      const found = await (isOwn
        ? inspectOwnImage(context, image, mayPull)
        : inspectOnManager(context, image, { mayPull, withRegistryAuth }));
      pathsByImage.set(image, found && declaredPaths(found));
    }
    if (mayPull && !pathsByImage.get(image)) unpulled.set(key, image);
    const paths = pathsByImage.get(image) ?? (await deployedPaths(context, project.name, key));
    const added = paths
      .filter((path) => !isMounted(own, path))
      .map((target) => ({
        at: own.at,
        type: "volume" as const,
        source: anonymousVolumeName(project.name, key, target),
        target,
      }));
    const service = services.get(key);
    if (service && added.length > 0)
      services.set(key, { ...service, volumes: [...(service.volumes ?? []), ...added] });
  }
  const model = { ...project.model, services };
  const volumes = withAnonymousVolumes(model);
  return { project: { ...project, model: { ...model, volumes } }, unpulled };
}

/** Asks the manager's engine. Returns undefined if that cannot get the image. */
async function inspectOnManager(
  context: CommandContext,
  image: string,
  { mayPull, withRegistryAuth }: { readonly mayPull: boolean; readonly withRegistryAuth: boolean },
): Promise<ImageInspection | undefined> {
  const { client, stdout } = context;
  const inspect = (): Promise<ImageInspection | undefined> =>
    client.get<object>(`/images/${encodeURIComponent(image)}/json`).catch(ignoreFailure);
  const pull = async (): Promise<void> => {
    const headers = withRegistryAuth ? await registryAuthHeader(image, context) : {};
    const query = { fromImage: image.includes("@") ? image : withTag(image) };
    let hasBegun = false;
    for await (const _progress of client.download("/images/create", { query, headers })) {
      if (!hasBegun) stdout.write(`Pulling ${image}\n`);
      hasBegun = true;
    }
  };
  return (await inspect()) ?? (mayPull ? await pull().then(inspect, ignoreFailure) : undefined);
}

function declaredPaths(found: ImageInspection): readonly string[] {
  return [...new Set(Object.keys(found.Config?.Volumes ?? {}).map(cleanPath))].sort();
}

/** A registry that is down must not take a running service's volumes away. */
async function deployedPaths(
  { client }: CommandContext,
  stack: string,
  key: string,
): Promise<readonly string[]> {
  const services = await listStackObjects<Service>(client, "services", stack);
  const current = services.find((each) => composeNameOf(stack, each) === key);
  return (current?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(
    ({ Source: source, Target: target = "" }) =>
      source === anonymousVolumeName(stack, key, target) ? target : [],
  );
}

function isMounted({ volumes = [], tmpfs = [] }: ProjectService, path: string): boolean {
  return [...volumes, ...tmpfs].some(({ target }) => cleanPath(target) === cleanPath(path));
}

function cleanPath(path: string): string {
  return posix.resolve("/", path);
}

function ignoreFailure(error: unknown): undefined {
  if (!(error instanceof OperationalError) || error.code === "cancelled") throw error;
}
