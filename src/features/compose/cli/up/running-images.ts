import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { makeProjectImage, type ProjectImage } from "../../../../model/generated/types.ts";
import { canonicalImage, hasDigest } from "../../../../model/images/pins.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { writesStorage } from "../../../../model/task/shared-storage.ts";
import { inspectOnManager } from "../../../images/cli/inspect-image.ts";
import { anonymousMountsOf, keyOf } from "../../core/up/adoption.ts";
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
        `services.${key}.image: docker compose runs ${config.Image} on its data: adopt the project with that image, and change it afterwards`,
      );
    const repository = tag.slice(0, tag.lastIndexOf(":"));
    const digest = (await inspectOnManager(context, id))?.RepoDigests?.find((each) =>
      canonicalImage(each).startsWith(`${repository}@`),
    );
    const isTagged = (await inspectOnManager(context, image))?.Id === id;
    const isPublished = !build && service.pull_policy !== "never" && digest !== undefined;
    if (isPublished && !isTagged) {
      const reference = `${tag}@${splitReference(digest).digest}`;
      recorded.set(tag, makeProjectImage({ name: tag, reference }));
    }
    if (isPublished || hasDigest(image))
      services.set(key, { ...service, image, pull_policy: "missing" });
    else if (isTagged && service.pull_policy === "never" && !build) continue;
    else services.set(key, { ...service, image: id });
    if (build || !isTagged)
      context.stderr.write(`${key} keeps the image that docker compose has run on the data\n`);
  }
  return { project: withServices(project, services), recorded: [...recorded.values()] };
}
