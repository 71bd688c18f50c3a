import { refuse, type CommandContext } from "../../../cli/command.ts";
import { confirm } from "../../../cli/commands/advice/confirm.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { escapeForTerminal } from "../../../cli/format/terminal-text.ts";
import type { PreparedImages } from "../../../images/cli/project-images.ts";
import { ProjectPins } from "../../../images/cli/project-pins.ts";
import { canonicalImage, hasDigest } from "../../../images/model/pins.ts";
import type { HeldProject } from "../../../projects/cli/held-project.ts";
import type { ProjectTrust } from "../../../projects/cli/project-trust.ts";
import type { Project } from "../files/read-project.ts";
import { readStackData } from "../files/stack-data.ts";
import { plannedContext, throwErrors } from "../stack/check-stack.ts";
import { plannedObjects } from "../stack/dry-run.ts";
import { stackServiceSpec } from "../stack/service-spec.ts";
import { validateStack } from "../stack/validate-stack.ts";
import { composeNameOf } from "./project-services.ts";

/** Tells `trust` which services of the files need an admin. That does not depend on their images. */
export async function reviewProject(
  context: CommandContext,
  trust: ProjectTrust,
  project: Project,
): Promise<void> {
  const data = await readStackData(context, project.name, project);
  throwErrors(validateStack(project.name, project, data));
  const planned = await plannedContext(context, project.name, project, data);
  const { created, stackContext } = await plannedObjects(context.client, planned, data);
  const specs = [...project.model.services].map(([key, each]) =>
    stackServiceSpec(key, each, stackContext),
  );
  await trust.review(specs, created);
}

/** A service that needs an admin keeps nothing that a deployer chose. Its data may depend on that. */
export async function confirmOwnImages(
  context: CommandContext,
  { trust, deployersImages }: HeldProject,
  { project: { name: stack, model }, unpulled }: PreparedImages,
  {
    existing,
    selected,
  }: { readonly existing: readonly Service[]; readonly selected: ReadonlySet<string> },
): Promise<void> {
  const theirs = new ProjectPins(context, deployersImages, existing);
  for (const [key, { image = "", volumes = [] }] of model.services) {
    const tag = canonicalImage(image);
    const deployed = existing.find((each) => composeNameOf(stack, each) === key);
    const isKept = deployed ? trust?.keeps(deployed) : trust?.tags.has(tag);
    if (!selected.has(key) || isKept !== false) continue;
    const mounts = deployed?.Spec.TaskTemplate.ContainerSpec?.Mounts ?? [];
    const former = theirs.get(tag, deployed)?.reference ?? "";
    const hasData = volumes.some(({ type }) => type === "volume");
    const losesImage = hasData && hasDigest(former) && former !== model.pins?.get(key)?.reference;
    const losesVolumes =
      unpulled.has(key) &&
      mounts.some(
        ({ Type, Target }) => Type === "volume" && volumes.every(({ target }) => target !== Target),
      );
    if (!losesImage && !losesVolumes) continue;
    const lost = losesImage ? `the image ${former}` : "the volumes that are not in the files";
    const text = `${key} or its image needs an admin, so it does not keep ${lost}, which ${trust?.deployer ?? ""} may have chosen. To keep that, write it in the file.`;
    context.stderr.write(`${escapeForTerminal(context.stderr, text)}\n`);
    if ((await confirm(context, "Continue without it?")) !== true)
      refuse('Nothing was changed. To continue without it, run "skein up --yes"');
  }
}
