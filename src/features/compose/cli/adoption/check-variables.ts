import type { CommandContext } from "../../../../cli/command.ts";
import type { ContainerDetails } from "../../../../cli/engine-api/container.ts";
import { inspectOnManager } from "../../../images/cli/inspect-image.ts";
import { changedVariables } from "../../core/adoption/changed-variables.ts";
import type { Project } from "../files/read-project.ts";
import type { EffectList } from "../project/effect-list.ts";

/** Adds an effect if the files change a variable of Compose's containers, as after a forgotten `--env-file`. */
export async function checkVariables(
  context: CommandContext,
  { model }: Project,
  containers: readonly ContainerDetails[],
  effects: EffectList,
): Promise<void> {
  const defaults = containers.map(async ({ Id: id, Image: image, Config: config }) => {
    // containerd's image store drops the container's image when a build moves its tag.
    const found =
      (await inspectOnManager(context, image)) ?? (await inspectOnManager(context, config.Image));
    return [id, found?.Config?.Env ?? []] as const;
  });
  const effect = changedVariables(containers, model.services, new Map(await Promise.all(defaults)));
  if (effect) effects.add(effect);
}
