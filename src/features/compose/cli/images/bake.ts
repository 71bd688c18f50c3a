import { randomBytes } from "node:crypto";
import { resolve } from "node:path";
import { must } from "../../../../base/assert.ts";
import { ignoreNotFound } from "../../../../base/errors.ts";
import type { ProgramResult } from "../../../../cli/cli-environment.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Project } from "../files/read-project.ts";
import { buildxNeeds, buildxProblem } from "../../core/project/buildx-support.ts";
import { withDependencies } from "../../core/up/order.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { syntaxAdvice } from "../../../../model/images/dockerfile-syntax.ts";
import { splitReference } from "../../../../model/images/reference.ts";
import { planBuild } from "./bake-file.ts";
import { startDocker, withDockerHost, type DockerCall } from "../../../images/cli/docker-cli.ts";
import { inspectOnBuilder } from "../../../images/cli/inspect-image.ts";
import { buildsOnClient } from "../../../images/cli/own-engine.ts";
import { nodePlatforms, withTag } from "../../../images/cli/push-image.ts";

const NO_BUILDER =
  'build: needs Docker\'s CLI with its buildx plugin on this machine, and "docker buildx version" fails. ' +
  'Install the package docker-buildx-plugin (on Debian 13 and Ubuntu: docker-buildx), or use "image:"';

/** Without the first, the digest differs after every build. The second lets a context be anywhere. */
const BAKE_ENV = { BUILDX_NO_DEFAULT_ATTESTATIONS: "1", BUILDX_BAKE_ENTITLEMENTS_FS: "0" };
/** Limits the cleanup, which Ctrl-C does not stop. */
const UNTAG_TIMEOUT_MS = 10_000;

/**
 * Builds the images, each after those of its service's dependencies. Another build can move their
 * tags at any time, so `work` gets a private tag for each. It differs only in the host, which the
 * store drops.
 */
export async function withBuiltImages<T>(
  context: CommandContext,
  project: Project,
  images: readonly string[],
  work: (privateTags: ReadonlyMap<string, string>) => Promise<T>,
): Promise<T> {
  const privateTags = new Map(images.map((image) => [image, newPrivateTag(image)]));
  if (images.length === 0) return work(privateTags);
  const plan = planBuild(project, {
    privateTags,
    platform: await clusterPlatform(context),
    cacheFrom: folderIn(context, "SKEIN_CACHE_FROM"),
    cacheTo: folderIn(context, "SKEIN_CACHE_TO"),
  });
  await checkBuildx(
    context,
    project,
    images.flatMap((each) => plan.targets.get(each)?.service ?? []),
  );
  const started = new Set<string>();
  // Concurrent builds can each run a step that they share. The cache then serves one of the results
  // to both, and the next deployment would replace the tasks of an unchanged service.
  const build = async (image: string): Promise<void> => {
    if (started.has(image)) return;
    started.add(image);
    const { name, service } = must(plan.targets.get(image), "a service builds the image");
    const bases = [...withDependencies(project.model.services, [service])]
      .flatMap((key) => plan.images.get(key) ?? [])
      .filter((each) => each !== image && privateTags.has(each));
    for (const base of bases) await build(base);
    const startMs = context.clock.monotonicMs();
    const exitCode = await runOnBuilder(context, {
      args: ["buildx", "bake", "--file", "-", ...plan.allowFlags, "--", name],
      input: plan.bakeFile,
      folder: project.folder,
      env: { ...BAKE_ENV, ...plan.env },
    });
    await reportBuild(context, context.clock.monotonicMs() - startMs);
    if (exitCode !== 0) refuse(await describeFailure(context));
    await Promise.all(bases.map((base) => checkBase(context, image, base, privateTags)));
  };
  try {
    for (const image of images) await build(image);
    return await work(privateTags);
  } finally {
    const call = { args: ["image", "rm", "--", ...privateTags.values()], isQuiet: true };
    await withDeadline(context.clock, UNTAG_TIMEOUT_MS, new AbortController().signal, (interrupt) =>
      runOnBuilder({ ...context, interrupt }, call),
    ).catch(() => undefined);
  }
}

function folderIn({ env, folder }: CommandContext, variable: string): string | undefined {
  const path = env[variable];
  return path ? resolve(folder, path) : undefined;
}

/** Returns the platform of all nodes, for a build on this machine. Undefined if they differ, or if a manager builds. */
async function clusterPlatform(context: CommandContext): Promise<string | undefined> {
  if (!(await buildsOnClient(context))) return undefined;
  const [first, ...others] = new Set((await nodePlatforms(context)).map((each) => each.platform));
  return others.length === 0 ? first : undefined;
}

/** Lets the manager tell this build's cache from the user's. Releases up to 0.5.0 lack the route. */
async function reportBuild(context: CommandContext, durationMs: number): Promise<void> {
  if (await buildsOnClient(context)) return;
  const query = { ms: String(Math.ceil(durationMs)) };
  await context.client.post("/skein/builds", undefined, { query }).catch(() => undefined);
}

function newPrivateTag(image: string): string {
  const { name, tag } = splitReference(withTag(image));
  return `skein-${randomBytes(6).toString("hex")}.invalid/${name}:${tag}`;
}

/** `FROM` reads the public tag. Refuses if another build has moved it, and `image` has that build's layers. */
async function checkBase(
  context: CommandContext,
  image: string,
  base: string,
  privateTags: ReadonlyMap<string, string>,
): Promise<void> {
  const names = [base, privateTags.get(base), privateTags.get(image)];
  const [tagged, own, built] = await Promise.all(
    names.map((name = "") => inspectOnBuilder(context, name)),
  );
  if (!own || tagged?.Id === own.Id) return;
  if (tagged?.RootFS?.Layers?.every((layer, index) => built?.RootFS?.Layers?.[index] === layer))
    refuse(`Another build replaced ${base} during the build of ${image}: run the command again`);
}

/** Returns the exit code of `docker`, or undefined if it is not installed. */
export async function runOnBuilder(
  context: CommandContext,
  call: DockerCall,
): Promise<number | undefined> {
  const run = (engine: Partial<DockerCall>): Promise<number | undefined> => {
    const { stdout, exitCode } = startDocker(context, { ...call, ...engine });
    stdout.resume();
    return exitCode.catch(ignoreNotFound);
  };
  return (await buildsOnClient(context))
    ? run({ isOwnEngine: true })
    : withDockerHost(context, (host) => run({ host }));
}

/** Starting the plugin takes a while, so only a key that needs a recent one does. */
async function checkBuildx(
  context: CommandContext,
  { model }: Project,
  services: readonly string[],
): Promise<void> {
  const needs = services.flatMap((name) => {
    const build = model.services.get(name)?.build;
    return build ? buildxNeeds(name, build) : [];
  });
  if (needs.length === 0) return;
  const problem = buildxProblem(needs, (await buildxVersion(context))?.stdout ?? "");
  if (problem !== undefined) refuse(problem);
}

function buildxVersion(context: CommandContext): Promise<ProgramResult | undefined> {
  return context.runProgram("docker", ["buildx", "version"], "").catch(() => undefined);
}

async function describeFailure(context: CommandContext): Promise<string> {
  const result = await buildxVersion(context);
  if (result?.exitCode !== 0) return NO_BUILDER;
  const advice = syntaxAdvice(await builderVersion(context).catch(() => ""));
  return `The build failed, so no service was changed${advice ? `\nThe builder's ${advice}` : ""}`;
}

async function builderVersion(context: CommandContext): Promise<string> {
  if (await buildsOnClient(context)) return "";
  return (await context.client.get<{ Version?: string }>("/version")).Version ?? "";
}
