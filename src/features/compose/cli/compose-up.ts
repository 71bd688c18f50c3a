import { defineCommand, orRefuse, PLAN_FLAG } from "../../../cli/command.ts";
import { choiceFlag, listFlag, switchFlag } from "../../../cli/flags/flag.ts";
import { readProject } from "./files/read-project.ts";
import { upProject, withServices } from "./up/up-project.ts";
import { PROJECT_FLAGS, ROLLOUT_FLAGS, timeoutOf, TAKE_LOCK_FLAG } from "./project-flags.ts";
import { parseReplicas, withScales } from "../core/up/scale.ts";
import { refuseWindows } from "./up/laptop-hints.ts";

const ACCEPTED = { heading: "Accepted for docker compose's command lines, and always in effect" };

/** Flags of `up` and `run`. */
export const IMAGE_FLAGS = {
  build: switchFlag("build", "Also build images that have --build-arg values or a pull_policy"),
  noBuild: switchFlag(
    "no-build",
    "Deploy the images that were built last, or else the published ones",
  ),
  pull: choiceFlag("pull", "When to look up an image's tag again; overrides pull_policy", [
    "always",
    "missing",
  ]),
  withRegistryAuth: ROLLOUT_FLAGS.withRegistryAuth,
} as const;

export const up = defineCommand({
  name: "up",
  usage: "[OPTIONS] [SERVICE...]",
  summary: "Build and deploy the Compose project in this directory",
  details:
    "Deploys the services in the order of depends_on, and returns when all are ready. Unchanged " +
    "services keep running. A failed job or service stops the deployment, and its output is " +
    "printed. The result is a stack with the project's name.",
  examples: [
    ["skein compose up", "Deploy the project, or update it"],
    ["skein compose up -f compose.yaml -f production.yaml", "Override settings with a second file"],
    ["skein compose up --plan", "See what would change"],
    ["skein compose up --no-deps web", "Deploy one service"],
    [
      "skein compose up --remove-orphans --wait-timeout 300",
      "For a pipeline: exits with 1 if it fails",
    ],
  ],
  seeAlso: [
    "skein compose ps     see where the tasks run",
    "skein compose logs   read their output",
    "skein compose down   remove the project",
  ],
  arity: { least: 0, most: Infinity },
  flags: {
    ...PROJECT_FLAGS,
    ...IMAGE_FLAGS,
    forceRecreate: switchFlag(
      "force-recreate",
      "Replace the tasks of the named services, or of all, and run such jobs again",
    ),
    noDeps: switchFlag("no-deps", "Do not deploy the dependencies of the named services"),
    plan: PLAN_FLAG,
    removeOrphans: switchFlag("remove-orphans", "Remove services that are no longer in the files"),
    renewAnonVolumes: switchFlag(
      "renew-anon-volumes",
      "Restart the named services, or all, on empty anonymous volumes",
      { short: "V" },
    ),
    scale: listFlag("scale", "Override a replica count: SERVICE=REPLICAS", parseReplicas),
    ...ROLLOUT_FLAGS,
    takeLock: TAKE_LOCK_FLAG,
    yes: switchFlag(
      "yes",
      "Do not ask before a path starts without its data or changes, or a job runs without its schedule",
      {
        short: "y",
      },
    ),
    detach: switchFlag("detach", "Leave the services running", { short: "d", ...ACCEPTED }),
    wait: switchFlag("wait", "Wait until the services are ready", ACCEPTED),
  },
  run: async (context, flags, services) => {
    const {
      forceRecreate = false,
      noDeps = false,
      removeOrphans = false,
      withRegistryAuth = false,
    } = flags;
    refuseWindows(context); // Before its paths cause other errors.
    const project = await readProject(context, flags, services);
    const scaled = orRefuse(withScales(project.model.services, flags.scale ?? []));
    await upProject(context, withServices(project, scaled), {
      services,
      forceRecreate,
      build: flags.build,
      noBuild: flags.noBuild ?? false,
      noDeps,
      removeOrphans,
      withRegistryAuth,
      renewAnonVolumes: flags.renewAnonVolumes === true,
      plan: flags.plan === true,
      yes: flags.yes === true,
      takeLock: flags.takeLock === true,
      pull: flags.pull,
      timeout: timeoutOf(flags),
    });
  },
});
