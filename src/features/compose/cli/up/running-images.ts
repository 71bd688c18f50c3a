import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { makeProjectImage, type ProjectImage } from "../../../../model/generated/types.ts";
import { canonicalImage, hasDigest } from "../../../../model/images/pins.ts";
import { writesStorage } from "../../../../model/task/shared-storage.ts";
import { inspectOnManager } from "../../../images/cli/inspect-image.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { anonymousMountsOf, containerNameOf, keyOf } from "../../core/up/adoption.ts";
import { composeFlagsOf, withAdoptionAdvice } from "../../core/adoption/compose-flags.ts";
import { suppliedDigest } from "../images/supplied-digest.ts";
import type { Project } from "../files/read-project.ts";
import { wantedSpecs } from "../project/changed-sources.ts";
import { withServices } from "../../core/up/select-services.ts";
import { COMPOSE_LABELS, STAND_IN_HASH } from "../../../../model/labels/compose-labels.ts";

export interface RunningImages {
  readonly project: Project;
  readonly recorded: readonly ProjectImage[];
}

/** Gives each service with data the image of its container. A newer one could change the data, and bar the way back. */
export async function keepRunningImages(
  context: CommandContext,
  project: Project,
  containers: readonly ContainerDetails[],
): Promise<RunningImages> {
  const specs = wantedSpecs(context, project);
  const hasData = (each: ContainerDetails): boolean =>
    writesStorage(specs.get(keyOf(each))) || anonymousMountsOf(each).length > 0;
  const hasImage = ({ Config }: ContainerDetails): boolean =>
    Config.Labels[COMPOSE_LABELS.configHash] !== STAND_IN_HASH;
  const keptIds = new Set(
    containers
      .filter(hasImage)
      .filter(hasData)
      .map(({ Image: id }) => id),
  );
  const services = new Map(project.model.services);
  const recorded = new Map<string, ProjectImage>();
  for (const container of containers.filter(({ Image: id }) => keptIds.has(id))) {
    const key = keyOf(container);
    const { Image: id, Config: config } = container;
    const written = project.model.services.get(key);
    if (!written) continue;
    const { build, image = "", ...service } = written;
    const tag = canonicalImage(image);
    if (!build && config.Image !== id && canonicalImage(config.Image) !== tag && hasData(container))
      refuse(
        withAdoptionAdvice(
          `services.${key}.image: docker compose runs ${config.Image} on its data: adopt the project with that image, and change it afterwards`,
          config.Labels,
        ),
      );
    const found = await inspectRunning(context, container);
    const isTagged =
      found !== undefined && (await inspectOnManager(context, image))?.Id === found.Id;
    const mayPull = !build && service.pull_policy !== "never";
    const digest = found && mayPull ? await suppliedDigest(context, tag, found) : undefined;
    if (digest !== undefined && !isTagged)
      recorded.set(tag, makeProjectImage({ name: tag, reference: `${tag}@${digest}` }));
    if (digest !== undefined || hasDigest(image))
      services.set(key, { ...service, image, pull_policy: "missing" });
    else if (isTagged && service.pull_policy === "never" && !build) continue;
    else services.set(key, { ...service, image: found?.Id ?? refuseLostImage(container) });
    if (build || !isTagged)
      context.stderr.write(`${key} keeps the image that docker compose has run on the data\n`);
  }
  return { project: withServices(project, services), recorded: [...recorded.values()] };
}

/**
 * containerd's image store drops an image whose tag a build has moved, even under a container. After a
 * build without changes, only the attestation differs, and the tag still has the container's manifest.
 */
async function inspectRunning(
  context: CommandContext,
  { Image: id, Config: config, ImageManifestDescriptor: manifest }: ContainerDetails,
): Promise<ImageInspection | undefined> {
  const own = await inspectOnManager(context, id);
  if (own || !manifest) return own;
  const tagged = await inspectOnManager(context, config.Image, { manifests: true });
  const isSame = tagged?.Manifests?.some((each) => each.Available && each.ID === manifest.digest);
  return isSame === true ? tagged : undefined;
}

function refuseLostImage(container: ContainerDetails): never {
  const key = keyOf(container);
  return refuse(
    `services.${key}.image: the engine no longer has the image that ${containerNameOf(container)} runs on its data. First let Compose run the present one, on its host:\n` +
      `  docker compose ${composeFlagsOf(container.Config.Labels)} up -d --force-recreate --no-deps ${key}`,
  );
}
