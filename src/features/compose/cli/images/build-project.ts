import { must } from "../../../../base/assert.ts";
import {
  isStoredImage,
  splitReference,
  storeReference,
} from "../../../../model/images/reference.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Image, PushedImage } from "../../../../model/images/image-types.ts";
import type { Project } from "../files/read-project.ts";
import { planBuild, type BuildPlan } from "./bake-file.ts";
import { withBuiltImages } from "./bake.ts";
import { builtWithArgs, repeatedArgs, withBuildArgs } from "./build-args.ts";
import { pullBases } from "./pull-bases.ts";
import { RecordedArgs, type BuildArgs } from "./recorded-args.ts";
import { inspectOnBuilder, inspectOnManager } from "../../../images/cli/inspect-image.ts";
import {
  uploadImage,
  withTag,
  listImages,
  needsSending,
  pushImage,
  sendLocalImage,
  warnOfOtherPlatforms,
} from "../../../images/cli/push-image.ts";
import {
  storeNameOf,
  buildsOnClient,
  type ImageInspection,
} from "../../../images/cli/own-engine.ts";

const BUILT_ELSEWHERE =
  "was last built with another engine's cache, so its tasks are replaced even if its source is unchanged. --no-build avoids that";

export interface BuildOptions {
  /** The services that will be deployed. */
  readonly selected: ReadonlySet<string>;
  /** Uses the images that were pushed last. */
  readonly noBuild?: boolean | undefined;
  /** Drops earlier `--build-arg` values, and builds also the images that `pull_policy` takes from a registry. */
  readonly build?: boolean | undefined;
  /** The values of `--build-arg`. Needs `build`. */
  readonly args?: BuildArgs;
  /** Pulls the base images first. `updated` are the services whose own image is pulled too. */
  readonly bases?: { readonly updated: ReadonlySet<string> } | undefined;
  /** Builds, but pushes nothing. */
  readonly plan?: boolean | undefined;
}

export interface BuiltProject {
  /** With the references of the images in the store. */
  readonly project: Project;
  /** By service. Undefined if the builder's engine does not have the image. */
  readonly inspections: ReadonlyMap<string, ImageInspection | undefined>;
}

interface LocalImage {
  /** The image's tag in the engine. */
  readonly source: string;
  /** Its name in the store. */
  readonly name: string;
  readonly isBuilt: boolean;
}

/**
 * Builds the project's images and pushes them to the cluster's store, with the local images that
 * must not be pulled.
 */
export async function buildProject(
  context: CommandContext,
  project: Project,
  options: BuildOptions,
): Promise<BuiltProject> {
  const { selected, noBuild, plan: isPlan = false } = options;
  const plan = planBuild(project);
  const sources = [...localImages(project, plan)].filter(([key]) => selected.has(key));
  const inspections = new Map<string, ImageInspection | undefined>();
  if (sources.length === 0) return { project, inspections };
  const stored = await listImages(context);
  const images = [...new Set(sources.map(([, image]) => image))];
  const buildable = images.filter((image) => !noBuild && plan.targets.has(image));
  const recorded = new RecordedArgs(context, project);
  const { fresh, args } = await chooseBuilds(
    context,
    project,
    { ...options, plan, images: buildable },
    async (image) =>
      recorded.read(findStored(stored, await storeNameOf(context, project.name, image))?.Digest),
  );
  const foreign = await builtElsewhere(context, stored, fresh);
  const services = new Map(project.model.services);
  const pushed: PushedImage[] = [];
  const referenceOf = async (local: LocalImage, used?: BuildArgs): Promise<string> => {
    const { name, isBuilt } = local;
    if (noBuild && isBuilt) return lastPushed(stored, name);
    // An image has no digest before its push, so a changed one appears under its tag.
    if (isPlan)
      return (await isUnchanged(context, stored, local)) ? lastPushed(stored, name) : withTag(name);
    const image = await push(context, local);
    const former = findStored(stored, name)?.Digest;
    await recorded.replace(former, image.Digest, used);
    if (foreign.has(name) && former !== image.Digest)
      context.stderr.write(`${name} ${BUILT_ELSEWHERE}\n`);
    pushed.push(image);
    return image.Reference;
  };
  const withArgs = withBuildArgs(project, plan, args);
  await prepareBases(context, withArgs, fresh, options);
  await withBuiltImages(context, withArgs, fresh, async (privateTags) => {
    for (const image of images) {
      const source = privateTags.get(image) ?? image;
      const name = await storeNameOf(context, project.name, image);
      const isBuilt = plan.targets.has(image);
      const reference = await referenceOf({ source, name, isBuilt }, args.get(image));
      const inspection = await inspectOnBuilder(context, source);
      for (const [key] of sources.filter(([, each]) => each === image)) {
        const service = must(services.get(key), "the project has this service");
        services.set(key, { ...service, image: reference });
        inspections.set(key, inspection);
      }
    }
  });
  await warnOfOtherPlatforms(context, pushed, platformAdvice);
  return { project: { ...project, model: { ...project.model, services } }, inspections };
}

async function prepareBases(
  context: CommandContext,
  project: Project,
  images: readonly string[],
  { bases, plan: isPlan = false }: BuildOptions,
): Promise<void> {
  if (!bases) return;
  const plan = planBuild(project);
  const services = images.flatMap((image) => plan.targets.get(image)?.service ?? []);
  const tags = [...project.model.services.values()].flatMap(({ build }) => build?.tags ?? []);
  const local = [...localImages(project, plan).values(), ...tags];
  await pullBases(context, project, { ...bases, services, local, isPlan });
}

function platformAdvice(platforms: readonly string[]): string {
  return `To include them, set build.platforms to [${platforms.join(", ")}]. The engine that builds then needs the containerd image store and QEMU`;
}

/** Returns those of `images` to build, and the arguments by image. */
async function chooseBuilds(
  context: CommandContext,
  project: Project,
  wanted: Pick<BuildOptions, "build" | "args"> & {
    readonly plan: BuildPlan;
    readonly images: readonly string[];
  },
  read: (image: string) => Promise<BuildArgs | undefined>,
): Promise<{ fresh: readonly string[]; args: ReadonlyMap<string, BuildArgs> }> {
  const { plan, images, build, args: given } = wanted;
  if (build === true) {
    const all = [...plan.targets.keys()];
    return { fresh: images, args: new Map(given?.size ? all.map((each) => [each, given]) : []) };
  }
  const args = await repeatedArgs(context, project, wanted, read);
  const unknown = images.filter((image) => !args.has(image));
  const kept = await builtWithArgs(context, project, plan, unknown);
  return { fresh: images.filter((image) => !kept.has(image)), args };
}

function isUploaded(context: CommandContext, { isBuilt }: LocalImage): Promise<boolean> {
  return isBuilt ? buildsOnClient(context) : context.client.isDeployer();
}

async function push(context: CommandContext, local: LocalImage): Promise<PushedImage> {
  const { source, name, isBuilt } = local;
  if (await isUploaded(context, local)) return uploadImage(context, source, name);
  if (!isBuilt) await sendLocalImage(context, source);
  return pushImage(context, name, { source });
}

async function isUnchanged(
  context: CommandContext,
  stored: readonly Image[],
  local: LocalImage,
): Promise<boolean> {
  // The digest of an upload is unknown until the manager has read it.
  if (await isUploaded(context, local)) return false;
  if (!local.isBuilt && (await needsSending(context, local.source))) return false;
  const last = findStored(stored, local.name);
  return last !== undefined && wasPushedAs(context, local.source, last);
}

async function wasPushedAs(
  context: CommandContext,
  source: string,
  { Digest: digest }: Image,
): Promise<boolean> {
  const digests = (await inspectOnManager(context, source))?.RepoDigests ?? [];
  return digests.some((each) => each.endsWith(digest));
}

/** Maps services to images that no registry has. A service may use the image that another builds. */
export function localImages({ model }: Project, plan: BuildPlan): ReadonlyMap<string, string> {
  const sources = new Map(plan.images);
  const builtByName = new Map<string, string>();
  for (const [name, image] of [...plan.images].reverse()) {
    for (const tag of [image, ...(model.services.get(name)?.build?.tags ?? [])])
      builtByName.set(withTag(tag), image);
  }
  for (const [name, { image = "", pull_policy: policy }] of model.services) {
    const isLocal = policy === "never" && !image.includes("@") && !isStoredImage(image);
    const source = builtByName.get(withTag(image)) ?? (isLocal ? image : undefined);
    if (source !== undefined && !sources.has(name)) sources.set(name, source);
  }
  return sources;
}

export function findStored(stored: readonly Image[], source: string): Image | undefined {
  const { name, tag } = splitReference(withTag(source));
  return stored.find(({ Name, Tags }) => Name === name && Tags.includes(tag));
}

function lastPushed(stored: readonly Image[], source: string): string {
  const image = findStored(stored, source);
  if (!image) refuse(`The cluster does not have the image ${source}: omit --no-build`);
  return storeReference({ ...splitReference(withTag(source)), digest: image.Digest });
}

/** Returns the images whose stored version is not the last one that this manager's engine built. */
async function builtElsewhere(
  context: CommandContext,
  stored: readonly Image[],
  sources: readonly string[],
): Promise<ReadonlySet<string>> {
  const foreign = new Set<string>();
  for (const source of (await buildsOnClient(context)) ? [] : sources) {
    const last = findStored(stored, source);
    if (last && !(await wasPushedAs(context, source, last))) foreign.add(source);
  }
  return foreign;
}
