// `up` builds every time, and must not lose the arguments of an earlier `compose build --build-arg`.
// It repeats them if this machine has recorded them. Otherwise a label makes it keep the image.

import type { CommandContext } from "../../../../cli/command.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { inspectOnBuilder } from "../../../images/cli/inspect-image.ts";
import { SERVICE_CONTEXT, type Build } from "../../core/project/build.ts";
import type { Project } from "../files/read-project.ts";
import type { BuildPlan } from "./bake-file.ts";
import type { BuildArgs } from "./recorded-args.ts";

/** The label's value is the image's tag, because images that extend it inherit the label. */
export function withBuildArgs(
  project: Project,
  plan: BuildPlan,
  byImage: ReadonlyMap<string, BuildArgs>,
): Project {
  const services = new Map(project.model.services);
  for (const [key, image] of plan.images) {
    const [service, args] = [services.get(key), byImage.get(image)];
    if (!service?.build || !args) continue;
    const values = [...args].map(([name, { value }]) => [name, value] as const);
    const build: Build = {
      ...service.build,
      args: new Map([...(service.build.args ?? []), ...values]),
      labels: new Map(service.build.labels).set(LABELS.builtWithArgs.key, image),
    };
    services.set(key, { ...service, build });
  }
  return { ...project, model: { ...project.model, services } };
}

/** Returns the recorded arguments by image, and names those of `images`. */
export async function repeatedArgs(
  { stderr }: CommandContext,
  { model }: Project,
  { plan, images }: { readonly plan: BuildPlan; readonly images: readonly string[] },
  read: (image: string) => Promise<BuildArgs | undefined>,
): Promise<ReadonlyMap<string, BuildArgs>> {
  const argsOf = async (key: string, path: readonly string[]): Promise<BuildArgs | undefined> => {
    const [service, image] = [model.services.get(key), plan.images.get(key)];
    if (!image || service?.pull_policy === "build" || path.includes(key)) return undefined;
    // The build of another service that it includes had arguments too.
    for (const each of service?.build?.additional_contexts?.values() ?? []) {
      const base = each.startsWith(SERVICE_CONTEXT) && each.slice(SERVICE_CONTEXT.length);
      if (base && !(await argsOf(base, [...path, key]))) return undefined;
    }
    return read(image);
  };
  const byImage = new Map<string, BuildArgs>();
  for (const [image, { service }] of plan.targets) {
    const args = await argsOf(service, []);
    if (args) byImage.set(image, args);
    if (args && images.includes(image))
      stderr.write(
        `Building ${image} with the earlier --build-arg ${[...args.keys()].join(", ")}. To build it from the files alone, add --build\n`,
      );
  }
  return byImage;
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
      `Using ${image} as it was built with --build-arg. To build it from the files, add --build\n` +
        "WARNING: it lacks any edit since then. To include those, repeat that build in this folder\n",
    );
  return new Set(kept);
}
