import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { shortImageId } from "../../../../model/images/reference.ts";
import { sendLocalImage } from "../../../images/cli/push-image.ts";
import { pinOfSpec } from "../../core/spec-image.ts";
import type { Project } from "../files/read-project.ts";
import { composeNameOf } from "../../core/project/project-services.ts";

interface IdOptions {
  readonly selected: ReadonlySet<string>;
  readonly existing: readonly Service[];
  readonly forceRecreate?: boolean | undefined;
}

/** No registry serves an image by its ID. So it gets a tag on the manager, and is pushed like any local image. */
export async function withTaggedIds(
  context: CommandContext,
  project: Project,
  { selected, existing, forceRecreate = false }: IdOptions,
): Promise<Project> {
  const services = new Map(project.model.services);
  for (const [key, service] of project.model.services) {
    const { image = "", build } = service;
    const tag = shortImageId(image);
    // The leader refuses a deployer's ID with its own message.
    if (tag === undefined || build || !selected.has(key) || (await context.client.isDeployer()))
      continue;
    // Earlier releases passed `sha256:…` on to the engines, and an upgrade must restart nothing.
    const current = existing.find((each) => composeNameOf(project.name, each) === key);
    if (current && pinOfSpec(current.Spec).reference === image && !forceRecreate) continue;
    const repo = `${project.name}-image`;
    await sendLocalImage(context, image);
    await context.client.post(`/images/${image}/tag`, undefined, { query: { repo, tag } });
    services.set(key, { ...service, image: `${repo}:${tag}`, pull_policy: "never" });
  }
  return { ...project, model: { ...project.model, services } };
}
