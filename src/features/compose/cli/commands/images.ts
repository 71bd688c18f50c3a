import { ok } from "../../../../base/result.ts";
import { defineCommand, refuse, type CommandContext, orRefuse } from "../../../../cli/command.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { choiceFlag, listFlag, switchFlag } from "../../../../cli/flags/flag.ts";
import { cut } from "../../../../cli/notation/key-value.ts";
import { passedVariables } from "./passed-variables.ts";
import { readProject, type Project } from "../files/read-project.ts";
import { PROJECT_FLAGS, TAKE_LOCK_FLAG } from "../project/project-flags.ts";
import { withProgress, type OutputFlags } from "./output.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { buildProject, findStored, localImages } from "../images/build-project.ts";
import { withProject } from "../project/project-lock.ts";
import { NULL_OUTPUT } from "../../../../cli/progress/wait.ts";
import { defaultImageName } from "../../core/project/image.ts";
import { ownerOf, withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import { planBuild } from "../images/bake-file.ts";
import { pullAndInspect } from "../../../images/cli/inspect-image.ts";
import { storeNameOf } from "../../../images/cli/own-engine.ts";
import { listImages } from "../../../images/cli/push-image.ts";
import { ProjectPins, tagOnManager } from "../images/project-pins.ts";
import { canonicalImage, keepsPresent } from "../../../../model/images/pins.ts";
import { isStoredImage, shortImageId } from "../../../../model/images/reference.ts";
import { selectServices, withServices } from "../../core/up/select-services.ts";

const SHARED = { usage: "[OPTIONS] [SERVICE...]", arity: { least: 0, most: Infinity } };
const quiet = switchFlag("quiet", "Print nothing to stdout", { short: "q" });

export const build = defineCommand({
  ...SHARED,
  name: "build",
  summary: "Build the project's images into the cluster's store",
  details:
    "Changes no service. In this folder, up repeats each --build-arg until the next build or up --build.",
  examples: [["skein compose build --pull web", "Build one image on the latest base image"]],
  seeAlso: ["skein compose up --no-build   deploy the images that were built last"],
  flags: {
    ...PROJECT_FLAGS,
    buildArg: listFlag(
      "build-arg",
      "Set an argument: NAME=VALUE, or NAME to pass it on",
      ok<string>,
    ),
    noCache: switchFlag("no-cache", "Run every step again"),
    pull: switchFlag("pull", "Pull newer base images, also for later builds"),
    quiet,
    takeLock: TAKE_LOCK_FLAG,
    withDependencies: switchFlag("with-dependencies", "Include the services' dependencies"),
  },
  run: async (context, flags, keys) => {
    const project = await readProject(context, flags, keys);
    const named = orRefuse(
      selectServices(project, { services: keys, noDeps: !flags.withDependencies }),
    ).selected;
    const args = new Map(
      passedVariables(flags.buildArg, project.lookup)
        .map((each) => cut(each, "="))
        .map(([name, value = ""]) => [
          name,
          { value, isPassed: flags.buildArg?.includes(name) === true },
        ]),
    );
    const overrides = {
      ...(flags.noCache && { no_cache: true }),
      ...(flags.pull && { pull: true }),
    };
    const services = new Map(project.model.services);
    for (const [key, { build: old, ...service }] of services) {
      if (old) services.set(key, { ...service, build: { ...old, ...overrides } });
    }
    const selected = new Set([...named].filter((key) => services.get(key)?.build));
    if (selected.size === 0) context.stderr.write("No services to build\n");
    await withProject(
      quieted(context, flags),
      project.name,
      { command: "build", takeLock: flags.takeLock },
      (_held, inner) =>
        buildProject(inner, withServices(project, services), {
          selected,
          noBuild: false,
          build: true,
          args,
          bases: flags.pull === true ? { updated: new Set() } : undefined,
        }),
    );
  },
});

export const pull = defineCommand({
  ...SHARED,
  name: "pull",
  summary: "Fetch the latest images for the next up",
  details:
    "Looks up each tag again, and pulls it on the manager. With pull_policy: missing, a tag other " +
    "than latest keeps the image that the project has. Changes no service.",
  examples: [["skein compose pull db", "Let the next up update the database's image"]],
  seeAlso: ["skein compose up --pull always   pull and deploy"],
  flags: {
    ...PROJECT_FLAGS,
    ignoreBuildable: switchFlag("ignore-buildable", "Skip services with build"),
    ignorePullFailures: switchFlag(
      "ignore-pull-failures",
      "Exit with 0 if an image cannot be pulled",
    ),
    includeDeps: switchFlag("include-deps", "Include the services' dependencies"),
    policy: choiceFlag("policy", "When to look up a tag again; overrides pull_policy", [
      "always",
      "missing",
    ]),
    quiet,
    takeLock: TAKE_LOCK_FLAG,
    withRegistryAuth: switchFlag(
      "with-registry-auth",
      "Use the registry's credentials from docker's config.json",
    ),
  },
  run: async (outer, flags, keys) => {
    const project = await readProject(outer, flags, keys);
    const named = orRefuse(
      selectServices(project, { services: keys, noDeps: !flags.includeDeps }),
    ).selected;
    const { withRegistryAuth = false } = flags;
    await withProject(
      quieted(outer, flags),
      project.name,
      { command: "pull", takeLock: flags.takeLock },
      async (held, context) => {
        if (!held.record)
          refuse(
            "The managers cannot record images: upgrade them to 0.3.0 or newer, or use 'skein up --pull always'",
          );
        const services = await listStackObjects<Service>(context.client, "services", project.name);
        const pins = new ProjectPins(context, held.record.images, services, {
          withRegistryAuth,
          trust: held.trust,
        });
        for (const [tag, { isBuildable, isKept }] of pullableTags(project, named, flags.policy)) {
          if (isBuildable && flags.ignoreBuildable === true) continue;
          // A pin of the registry's image would take the place of the built one.
          if (
            isKept &&
            (pins.get(tag) ?? (isBuildable && (await isBuilt(context, project, tag))))
          ) {
            context.stdout.write(`Keeping ${tag}: to update it, add --policy always\n`);
            continue;
          }
          const pin = (await (isKept ? pins.add(tag) : pins.pull(tag))) ? pins.get(tag) : undefined;
          const problem = `cannot pull ${tag}: check its name, or add --with-registry-auth`;
          if (pin) {
            await pullAndInspect(context, pin.reference, withRegistryAuth);
            context.stdout.write(`${pin.reference}\n`);
          } else if (isBuildable || flags.ignorePullFailures === true)
            context.stderr.write(`WARNING: ${problem}\n`);
          else refuse(problem);
        }
        await held.update({ images: pins.recorded });
        await tagOnManager(context, await pins.lookedUp());
      },
    );
  },
});

interface Pullable {
  readonly isBuildable: boolean;
  /** True if no service with this tag wants a present image replaced. */
  readonly isKept: boolean;
}

/** Returns the tags that a registry may have. */
function pullableTags(
  project: Project,
  named: ReadonlySet<string>,
  override: string | undefined,
): ReadonlyMap<string, Pullable> {
  const local = localImages(project, planBuild(project));
  const defaults = [...project.model.services.keys()].map((key) =>
    defaultImageName(project.name, key),
  );
  const tags = new Map<string, Pullable>();
  for (const [key, { image = "", pull_policy: policy = "" }] of withPreStartJobs(
    project.model.services,
  )) {
    const isOwn =
      isStoredImage(image) || defaults.includes(image) || ["never", "build"].includes(policy);
    if (!named.has(ownerOf(key)) || isOwn || shortImageId(image) !== undefined) continue;
    const tag = canonicalImage(image);
    const isKept = keepsPresent(tag, override ?? policy) && tags.get(tag)?.isKept !== false;
    tags.set(tag, { isBuildable: local.has(key), isKept });
  }
  return tags;
}

async function isBuilt(context: CommandContext, { name }: Project, tag: string): Promise<boolean> {
  return findStored(await listImages(context), await storeNameOf(context, name, tag)) !== undefined;
}

function quieted(
  outer: CommandContext,
  flags: OutputFlags & { readonly quiet?: boolean },
): CommandContext {
  const context = withProgress(outer, flags);
  return flags.quiet === true ? { ...context, stdout: NULL_OUTPUT } : context;
}
