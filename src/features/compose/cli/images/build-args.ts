// `up` builds every time, but does not know the arguments of an earlier `compose build --build-arg`.
// So that command labels its images, and `up` deploys those as they are.

import type { CommandContext } from "../../../../cli/command.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { inspectOnBuilder } from "../../../images/cli/inspect-image.ts";
import type { Build } from "../../core/project/build.ts";
import type { Project } from "../files/read-project.ts";
import type { BuildPlan } from "./bake-file.ts";

/** The label's value is the image's tag, because images that extend it inherit the label. */
export function withBuildArgs(
  build: Build,
  image: string,
  args: ReadonlyMap<string, string>,
): Build {
  if (args.size === 0) return build;
  return {
    ...build,
    args: new Map([...(build.args ?? []), ...args]),
    labels: new Map(build.labels).set(LABELS.builtWithArgs.key, image),
  };
}

/** Returns those of `images` that a build would replace with other arguments, and names them. */
export async function builtWithArgs(
  context: CommandContext,
  { model }: Project,
  plan: BuildPlan,
  images: readonly string[],
): Promise<ReadonlySet<string>> {
  const isKept = async (image: string): Promise<boolean> => {
    const key = plan.targets.get(image)?.service ?? "";
    if (model.services.get(key)?.pull_policy === "build") return false;
    const found = await inspectOnBuilder(context, image);
    return found?.Config?.Labels?.[LABELS.builtWithArgs.key] === image;
  };
  const flags = await Promise.all(images.map(isKept));
  const kept = images.filter((_image, index) => flags[index]);
  for (const image of kept)
    context.stderr.write(
      `Using ${image} as it was built with --build-arg. To build it from the files, add --build\n`,
    );
  return new Set(kept);
}
