import { ignoreNotFound } from "../../base/errors.ts";
import { isStoredImage, splitReference, storeReference } from "../model/reference.ts";
import { refuse, type CommandContext } from "../../cli/command.ts";
import type { Image, PushedImage } from "./image-types.ts";
import type { Project } from "../../compose/cli/files/read-project.ts";
import { planBuild, type BuildPlan } from "./bake-file.ts";
import { startDocker, withDockerHost, type DockerCall } from "./docker-cli.ts";
import {
  uploadImage,
  withTag,
  listImages,
  needsSending,
  pushImage,
  sendLocalImage,
  warnOfOtherPlatforms,
} from "./push-image.ts";
import { stackImageName, buildsOnClient } from "./own-engine.ts";

const NO_BUILDER =
  'build: needs Docker\'s CLI with its buildx plugin on this machine, and "docker buildx version" fails. ' +
  'Install the package docker-buildx-plugin (on Debian and Ubuntu: docker-buildx), or use "image:"';

const BUILT_ELSEWHERE =
  "was last built with another engine's cache, so its tasks are replaced even if its source is unchanged. --no-build avoids that";

/** Without the first, the digest differs after every build. The second lets a context be anywhere. */
const BAKE_ENV = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1", BUILDX_BAKE_ENTITLEMENTS_FS: "0" };

export interface BuildOptions {
  /** The services that will be deployed. */
  readonly selected: ReadonlySet<string>;
  /** Uses the images that were pushed last. */
  readonly noBuild: boolean;
  /** Builds, but pushes nothing. */
  readonly plan?: boolean;
}

/**
 * Builds the project's images and pushes them to the cluster's store, with
 * the local images that must not be pulled. Returns the project with their pinned references.
 */
export async function buildProject(
  context: CommandContext,
  project: Project,
  { selected, noBuild, plan: isPlan = false }: BuildOptions,
): Promise<Project> {
  const plan = planBuild(project);
  const built = plan.targets;
  const sources = new Map([...localImages(project, plan)].filter(([name]) => selected.has(name)));
  if (sources.size === 0) return project;
  const stored = await listImages(context);
  const images = [...new Set(sources.values())];
  const targets = images.flatMap((image) => built.get(image)?.name ?? []);
  const [isOwn, isDeployer] = [await buildsOnClient(context), await context.client.isDeployer()];
  const nameOf = (source: string): string =>
    isDeployer ? stackImageName(project.name, source) : source;
  const fresh = images.filter((image) => !noBuild && built.has(image));
  const foreign = await builtElsewhere(context, stored, isOwn ? [] : fresh);
  // Concurrent builds can each run a step that they share. The cache then serves one of the results
  // to both, and the next deployment would replace the tasks of an unchanged service.
  for (const target of noBuild ? [] : targets) await bake(context, project, plan, target);
  if (isPlan) {
    const local = images.filter((image) => !built.has(image));
    // The digest of an upload is unknown until the manager has read it.
    const changed = new Set([
      ...(isOwn ? fresh.map(nameOf) : await builtElsewhere(context, stored, fresh)),
      ...(isDeployer ? local.map(nameOf) : await changedLocalImages(context, stored, local)),
    ]);
    const names = new Map([...sources].map(([service, source]) => [service, nameOf(source)]));
    return withUnpushed(project, names, stored, changed);
  }
  const references = new Map<string, string>();
  const pushed: PushedImage[] = [];
  for (const source of images) {
    if (noBuild && built.has(source)) {
      references.set(source, lastPushed(stored, nameOf(source)));
      continue;
    }
    const isUpload = built.has(source) ? isOwn : isDeployer;
    if (!isUpload && !built.has(source)) await sendLocalImage(context, source);
    const image = await (isUpload
      ? uploadImage(context, source, nameOf(source))
      : pushImage(context, source));
    if (foreign.has(source) && findStored(stored, source)?.Digest !== image.Digest)
      context.stderr.write(`${source} ${BUILT_ELSEWHERE}\n`);
    pushed.push(image);
    references.set(source, image.Reference);
  }
  await warnOfOtherPlatforms(
    context,
    pushed,
    (platforms) =>
      `To include them, set build.platforms to [${platforms.join(", ")}]. The engine that builds then needs the containerd image store and QEMU`,
  );
  return withImages(project, (service) => references.get(sources.get(service) ?? ""));
}

function withImages(project: Project, imageOf: (service: string) => string | undefined): Project {
  const services = new Map(project.model.services);
  for (const [name, service] of services) {
    const image = imageOf(name);
    if (image !== undefined) services.set(name, { ...service, image });
  }
  return { ...project, model: { ...project.model, services } };
}

/** An image has no digest before its push, so a new or `changed` one appears under its tag. */
function withUnpushed(
  project: Project,
  sources: ReadonlyMap<string, string>,
  stored: readonly Image[],
  changed: ReadonlySet<string>,
): Project {
  const services = new Map(project.model.services);
  for (const [name, service] of services) {
    const source = sources.get(name);
    if (source === undefined) continue;
    const isStored = findStored(stored, source) !== undefined && !changed.has(source);
    const image = isStored ? lastPushed(stored, source) : withTag(source);
    services.set(name, { ...service, image, ...(!isStored && { pull_policy: "never" }) });
  }
  return { ...project, model: { ...project.model, services } };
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

function findStored(stored: readonly Image[], source: string): Image | undefined {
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
  { client }: CommandContext,
  stored: readonly Image[],
  sources: readonly string[],
): Promise<ReadonlySet<string>> {
  const foreign = new Set<string>();
  for (const source of sources) {
    const digest = findStored(stored, source)?.Digest;
    if (digest === undefined) continue;
    const local = await client
      .get<{ RepoDigests?: string[] | null }>(`/images/${encodeURIComponent(source)}/json`)
      .catch(ignoreNotFound);
    if (local?.RepoDigests?.some((each) => each.endsWith(digest)) !== true) foreign.add(source);
  }
  return foreign;
}

async function changedLocalImages(
  context: CommandContext,
  stored: readonly Image[],
  sources: readonly string[],
): Promise<ReadonlySet<string>> {
  const changed = new Set(await builtElsewhere(context, stored, sources));
  for (const source of sources) if (await needsSending(context, source)) changed.add(source);
  return changed;
}

async function bake(
  context: CommandContext,
  { folder }: Project,
  { bakeFile: input, allowFlags, env }: BuildPlan,
  target: string,
): Promise<void> {
  const args = ["buildx", "bake", "--file", "-", ...allowFlags, "--", target];
  const run = (engine: Partial<DockerCall>): Promise<number | undefined> => {
    const call = { ...engine, args, input, folder, env: { ...BAKE_ENV, ...env } };
    const { stdout, exitCode } = startDocker(context, call);
    stdout.resume();
    return exitCode.catch(ignoreNotFound);
  };
  const exitCode = (await buildsOnClient(context))
    ? await run({ isOwnEngine: true })
    : await withDockerHost(context, (host) => run({ host }));
  if (exitCode === 0) return;
  await checkBuilder(context);
  refuse("The build failed, so no service was changed");
}

/** Runs only after a failure, because starting the plugin takes a while. */
async function checkBuilder(context: CommandContext): Promise<void> {
  const result = await context
    .runProgram("docker", ["buildx", "version"], "")
    .catch(() => undefined);
  if (result?.exitCode !== 0) refuse(NO_BUILDER);
}
