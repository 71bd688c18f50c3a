// The builder prefers the engine's copy of a base image, and its own pull does not replace that copy.
// So the next build would return to the older base. Without a copy, each build asks the registry.

import { resolve } from "node:path";
import type { CommandContext } from "../../../../cli/command.ts";
import { canonicalImage, hasDigest } from "../../../../model/images/pins.ts";
import { inspectOnBuilder } from "../../../images/cli/inspect-image.ts";
import type { ImageInspection } from "../../../images/cli/own-engine.ts";
import { baseImagesOf } from "../../core/project/base-images.ts";
import type { Project } from "../files/read-project.ts";
import { runOnBuilder } from "./bake.ts";
import { suppliedDigest } from "./supplied-digest.ts";

export interface BasePulls {
  /** The services that will be built. */
  readonly services: readonly string[];
  /** The images that the project builds or takes from this machine. */
  readonly local: readonly string[];
  /** The services whose own image the command updates too. */
  readonly updated: ReadonlySet<string>;
  readonly isPlan: boolean;
}

/** Replaces the copies of base images in the engine that builds with the registry's. */
export async function pullBases(
  context: CommandContext,
  project: Project,
  { services, local, updated, isPlan }: BasePulls,
): Promise<void> {
  const { stderr } = context;
  const named = await Promise.all(services.map((key) => readBases(context, project, key)));
  const own = local.map(canonicalImage);
  for (const tag of new Set(named.flat().map(canonicalImage))) {
    const copy = !hasDigest(tag) && !own.includes(tag) && (await inspectOnBuilder(context, tag));
    if (!copy) continue;
    const reason = isPlan
      ? "this is a plan"
      : await reasonToKeep(context, project, tag, copy, updated);
    if (reason === undefined && (await pull(context, tag, copy))) {
      if ((await inspectOnBuilder(context, tag))?.Id !== copy.Id)
        stderr.write(`Updated the base image ${tag}\n`);
    } else {
      stderr.write(
        `WARNING: up builds on the engine's present version of ${tag}, because ${reason ?? "its pull failed"}\n`,
      );
    }
  }
}

/** A remote context has no Dockerfile here. The builder reports one that is missing. */
async function readBases(
  context: CommandContext,
  { folder, model }: Project,
  key: string,
): Promise<readonly string[]> {
  const build = model.services.get(key)?.build;
  if (!build) return [];
  const path = resolve(folder, build.context ?? ".", build.dockerfile ?? "Dockerfile");
  const text = build.dockerfile_inline ?? (await context.readTextFile(path).catch(() => ""));
  return baseImagesOf(text, build);
}

async function reasonToKeep(
  context: CommandContext,
  { model }: Project,
  tag: string,
  copy: ImageInspection,
  updated: ReadonlySet<string>,
): Promise<string | undefined> {
  // Anyone could publish an image under the name of a local one.
  if ((await suppliedDigest(context, tag, copy)) === undefined)
    return `no registry has supplied it. To replace it, run "docker pull ${tag}" there`;
  // A first `up` pins the engine's copy, and the data may depend on its version.
  const [user] =
    [...model.services].find(
      ([key, { image = "", volumes = [] }]) =>
        canonicalImage(image) === tag && volumes.length > 0 && !updated.has(key),
    ) ?? [];
  return user && `${user} runs that tag with volumes. To update both, run "skein up --pull always"`;
}

async function pull(
  context: CommandContext,
  tag: string,
  { Os, Architecture, Variant }: ImageInspection,
): Promise<boolean> {
  const platform = [Os, Architecture, Variant].filter(Boolean).join("/");
  const args = ["image", "pull", "--quiet", `--platform=${platform}`, "--", tag];
  return (await runOnBuilder(context, { args })) === 0;
}
