import type { CommandContext } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import { withImageVolumes } from "../project/image-volumes.ts";
import { readScheduledImages } from "./unread-images.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { defaultImageName } from "../../core/project/image.ts";
import { pinOfSpec } from "../../core/spec-image.ts";
import type { StackTrust } from "../../core/up/stack-trust.ts";
import { ownerOf, withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import type { ProjectImage, ProjectState } from "../../../../model/generated/types.ts";
import { canonicalImage, hasDigest, pullsAlways, type Pin } from "../../../../model/images/pins.ts";
import { isStoredImage } from "../../../../model/images/reference.ts";
import { planBuild } from "./bake-file.ts";
import {
  buildProject,
  findStored,
  localImages,
  type BuildOptions,
  type BuiltProject,
} from "./build-project.ts";
import { digestWarning } from "../../../images/cli/image-digest.ts";
import { storeNameOf } from "../../../images/cli/own-engine.ts";
import { withTaggedIds } from "./image-ids.ts";
import { ProjectPins } from "./project-pins.ts";
import type { LoginOptions } from "./registry-logins.ts";
import { listImages } from "../../../images/cli/push-image.ts";

export interface ImageOptions extends BuildOptions, LoginOptions {
  readonly forceRecreate?: boolean | undefined;
  /** Overrides each service's `pull_policy`. */
  readonly pull?: string | undefined;
  /** The project before its paths were replaced. */
  readonly written: Project;
  readonly recorded: readonly ProjectImage[];
  readonly imageVolumes?: ProjectState["imageVolumes"] | undefined;
  readonly existing: readonly Service[];
  readonly trust?: StackTrust | undefined;
}

export interface PreparedImages extends Pick<BuiltProject, "inspections"> {
  /** With a pin and the image's volumes for each selected service. */
  readonly project: Project;
  readonly pins: ProjectPins;
  readonly imageVolumes: ProjectState["imageVolumes"];
  /** Each service's image that could not be pulled. */
  readonly unpulled: ReadonlyMap<string, string>;
}

/** Builds or looks up the images of the selected services. No later step asks a registry. */
export async function prepareImages(
  context: CommandContext,
  given: Project,
  options: ImageOptions,
): Promise<PreparedImages> {
  const project = await withTaggedIds(context, given, options);
  const { selected, written, recorded, trust } = options;
  const pins = new ProjectPins(context, recorded, options.existing, options);
  const existing = options.existing.filter((each) => trust?.keeps(each) !== false);
  const local = await servicesWithLocalImage(context, project, pins, options);
  const bases = options.pull === "always" ? { updated: selected } : undefined;
  const built = await buildProject(context, project, { ...options, selected: local, bases });
  const chosen = await pinServices(context, built.project, pins, { ...options, existing, local });
  const inspections = new Map(built.inspections);
  const unpulled = new Map<string, string>();
  const pulled = [...chosen].filter(([key]) => selected.has(key) && !local.has(key));
  // A digest's volumes never change, so an image that is deployed needs no request.
  const inUse = new Set(existing.map(({ Spec: spec }) => pinOfSpec(spec).reference));
  const declared = new Map(
    Object.entries(options.imageVolumes ?? {}).filter(([each]) => inUse.has(each)),
  );
  const inspect = async (reference: string): Promise<void> => {
    const paths = declared.get(reference)?.split("\n").filter(Boolean);
    const found = paths
      ? { Config: { Volumes: Object.fromEntries(paths.map((path) => [path, {}])) } }
      : await pins.logins.pull(reference);
    if (found && hasDigest(reference))
      declared.set(reference, Object.keys(found.Config?.Volumes ?? {}).join("\n"));
    for (const [key] of pulled.filter(([, pin]) => pin.reference === reference)) {
      inspections.set(key, found);
      if (!found && !isStoredImage(reference))
        unpulled.set(key, written.model.services.get(key)?.image ?? "");
    }
  };
  await Promise.all([...new Set(pulled.map(([, pin]) => pin.reference))].map(inspect));
  const pinned = { ...built.project, model: { ...built.project.model, pins: chosen } };
  const read = await readScheduledImages(context, pinned, unpulled, existing);
  for (const [key, found] of read.inspections) inspections.set(key, found);
  return {
    project: withImageVolumes(read.project, written, inspections, existing),
    pins,
    unpulled,
    inspections,
    imageVolumes: Object.fromEntries(declared),
  };
}

/** Returns the selected services whose image reaches the nodes through the cluster's store. */
async function servicesWithLocalImage(
  context: CommandContext,
  project: Project,
  pins: ProjectPins,
  { selected, noBuild = false, build = false, pull }: ImageOptions,
): Promise<ReadonlySet<string>> {
  const plan = planBuild(project);
  const sources = [...localImages(project, plan)].filter(([key]) => selected.has(key));
  const isPublished = async (image: string): Promise<boolean> => {
    const key = plan.targets.get(image)?.service;
    // Anyone could publish an image under the default name.
    if (key === undefined || image === defaultImageName(project.name, key)) return false;
    const tag = canonicalImage(image);
    const policy = project.model.services.get(key)?.pull_policy;
    if (!noBuild && (build || ["build", "never"].includes(policy ?? "build"))) return false;
    if (pullsAlways(pull ?? policy))
      return noBuild || (await pins.pull(tag)) || pins.get(tag) !== undefined;
    if (["build", "never"].includes(pull ?? policy ?? "")) return false;
    if (pins.get(tag)) return true;
    const name = await storeNameOf(context, project.name, image);
    return !findStored(await listImages(context), name) && pins.add(tag);
  };
  const local = new Set<string>();
  for (const image of new Set(sources.map(([, each]) => each))) {
    if (await isPublished(image)) continue;
    local.add(image);
    pins.forget(canonicalImage(image));
  }
  return new Set(sources.flatMap(([key, image]) => (local.has(image) ? key : [])));
}

/** Returns the image of each selected service and of its `pre_start` jobs. */
async function pinServices(
  { stderr }: CommandContext,
  { name: stack, model }: Project,
  pins: ProjectPins,
  { selected, existing, pull, local }: ImageOptions & { readonly local: ReadonlySet<string> },
): Promise<ReadonlyMap<string, Pin>> {
  const deployed = new Map(existing.map((each) => [composeNameOf(stack, each), each]));
  const uses = [...withPreStartJobs(model.services)]
    .filter(([key]) => selected.has(key) || selected.has(ownerOf(key)))
    .map(([key, { image = "", pull_policy: policy }]) => ({
      key,
      tag: canonicalImage(image),
      pulls: pullsAlways(pull ?? policy) && !hasDigest(image),
    }));
  // In a plan, an image that is yet to be pushed has only its name.
  const unpushed = uses.flatMap(({ key, tag }) => (local.has(key) && !hasDigest(tag) ? tag : []));
  const pinOf = (key: string, tag: string): Pin | undefined =>
    unpushed.includes(tag) ? undefined : pins.get(tag, deployed.get(key));
  const resolve = async (tag: string): Promise<void> => {
    const users = uses.filter((use) => use.tag === tag);
    const hasFailed = users.some(({ pulls }) => pulls) && !(await pins.pull(tag));
    if (users.some(({ key }) => !pinOf(key, tag)) && !(await pins.add(tag)))
      stderr.write(`${digestWarning(tag)}\n`);
    else if (hasFailed)
      stderr.write(`WARNING: cannot look up ${tag} in its registry, so the image stays as it is\n`);
    if (new Set(users.map(({ key }) => pinOf(key, tag)?.reference ?? tag)).size > 1) {
      const names = users.map(({ key }) => key).join(", ");
      stderr.write(
        `WARNING: ${names} have different images of ${tag}: --pull always updates all\n`,
      );
    }
  };
  const tags = new Set(uses.flatMap(({ tag }) => (unpushed.includes(tag) ? [] : tag)));
  await Promise.all([...tags].map(resolve));
  return new Map(
    uses.map(({ key, tag }) => [key, pinOf(key, tag) ?? { reference: tag, platforms: [] }]),
  );
}
