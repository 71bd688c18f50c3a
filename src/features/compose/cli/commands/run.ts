import { randomBytes } from "node:crypto";
import { servicePath } from "../../../../cli/client/services.ts";
import { defineCommand, orRefuse, refuse, type CommandContext } from "../../../../cli/command.ts";
import type { Service, ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { listFlag, switchFlag, textFlag, valueFlag } from "../../../../cli/flags/flag.ts";
import type { FlagValues } from "../../../../cli/flags/parse-flags.ts";
import { parseLabel } from "../../../../cli/notation/key-value.ts";
import { parseShellWords } from "../../../../cli/notation/shell-words.ts";
import { readProject, type Project } from "../files/read-project.ts";
import { IMAGE_FLAGS, ACCEPTED, PROJECT_FLAGS, TAKE_LOCK_FLAG } from "../project/project-flags.ts";
import type { HeldProject } from "../project/held-project.ts";
import { takeEarlyPoint } from "../rollout/release-point.ts";
import { keepGrace } from "../stack/default-grace.ts";
import { hasSameContainer } from "../stack/same-spec.ts";
import { withUpPlan } from "../up/up-project.ts";
import { PROCESS_FLAGS, streamsOf, type Streams } from "./attach.ts";
import { containerIdOf } from "../project/containers.ts";
import { attachToJob, untilStarted } from "./one-off-session.ts";
import { oneOffSpec } from "./one-off-spec.ts";
import { passedVariables } from "./passed-variables.ts";
import { checkFeatureSupport } from "../../../../cli/spec/feature-support.ts";
import { LABELS } from "../../../../model/labels/table.ts";
import { planService } from "../stack/service-change.ts";
import { composeNameOf } from "../../core/project/project-services.ts";
import { earlierJobs } from "../../core/up/order.ts";
import { withDeadline } from "../../../../system/async/deadline.ts";
import { refuseWindows } from "../up/laptop-hints.ts";
import { parsePublish } from "../../../../cli/flags/publish.ts";
import { labelPorts } from "../../../../cli/spec/publish-labels.ts";
import { mountOf } from "../stack/container-spec.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { reviewSpecs } from "../stack/project-trust.ts";
import { gatherMounts, nodeWithPaths, parseVolume } from "./run-mounts.ts";
import { hasDeployersImage } from "../../../../model/labels/stack-labels.ts";
import { withProgress } from "./output.ts";
import { selectServices } from "../../core/up/select-services.ts";
import { applyUp } from "../up/apply-up.ts";
import { endTrial } from "../project/project-client.ts";

/** After this, the removal is left to the leader. */
const DISCARD_MS = 5_000;

// After `run`, Compose reads -p as a port.
const { short: _short, ...projectName } = PROJECT_FLAGS.projectName;

/** They also apply to the jobs that run first. */
const DEPLOYMENT_FLAGS = { ...PROJECT_FLAGS, ...IMAGE_FLAGS, takeLock: TAKE_LOCK_FLAG };

const FLAGS = {
  ...PROJECT_FLAGS,
  projectName,
  ...PROCESS_FLAGS,
  ...IMAGE_FLAGS,
  entrypoint: valueFlag("entrypoint", "Override the entrypoint", parseShellWords, {
    takes: "command",
  }),
  label: listFlag("label", "Set a label of the container", parseLabel, { short: "l" }),
  name: textFlag("name", "Name of the job, after PROJECT_ (default SERVICE-run-ID)"),
  noDeps: switchFlag("no-deps", "Do not deploy the service's dependencies"),
  publish: listFlag("publish", "Publish a port, as [ADDRESS:]PUBLISHED:TARGET", parsePublish, {
    short: "p",
  }),
  quiet: switchFlag("quiet", "Print no progress", { short: "q" }),
  quietBuild: switchFlag("quiet-build", "Print no output of successful builds"),
  quietPull: switchFlag("quiet-pull", "Print no progress of pulls", ACCEPTED),
  rm: switchFlag("rm", "Remove the container afterwards; always in effect"),
  servicePorts: switchFlag("service-ports", "Publish the service's ports", { short: "P" }),
  takeLock: TAKE_LOCK_FLAG,
  useAliases: switchFlag("use-aliases", "Answer to the service's names on its networks"),
  volume: listFlag("volume", "Mount a volume or a path, as SOURCE:TARGET[:ro]", parseVolume, {
    short: "v",
  }),
} as const;

export const run = defineCommand({
  name: "run",
  usage: "[OPTIONS] SERVICE [COMMAND] [ARG...]",
  summary: "Run a command in a new container of a service",
  details:
    "Deploys the service's dependencies, then runs one container as the files describe it, on the " +
    "node with the service's data. Exits with the command's exit code. The cluster removes the " +
    "container 30 s after a lost connection, or with --detach, an hour after it has ended.",
  examples: [
    ["skein compose run web rake db:migrate", "Migrate with the new code, before it is deployed"],
    ["skein compose run --no-deps --entrypoint sh web", "Open a shell"],
    ["skein compose run -v ./out:/out web tar cf /out/a.tar /data", "Mount a path of this node"],
  ],
  seeAlso: ["skein compose exec   use a running container"],
  arity: { least: 1, most: Infinity },
  interspersed: false,
  flags: FLAGS,
  run: async (context, flags, [key = "", ...words]) => {
    const command = words[0] === "--" ? words.slice(1) : words;
    const request = { ...flags, ...streamsOf(context, flags), command };
    // The command's output may be a dump, so all other output goes to stderr.
    const loud = { ...context, stdout: context.stderr };
    const aside = withProgress(loud, flags.quiet === true ? { progress: "quiet" } : flags);
    const checked = await checkRequest(aside, key, request);
    const earlier = flags.noDeps === true ? [] : earlierJobs(checked.project.model, key);
    for (const job of earlier) checkManual(checked.project, job);
    for (const job of earlier) await runEarlierJob(loud, job, request);
    await runJob(context, await createJob(aside, key, request, checked), request);
  },
});

type RunRequest = FlagValues<typeof FLAGS> & Streams & { readonly command: readonly string[] };

interface CheckedRequest {
  readonly project: Project;
  readonly current: Service | undefined;
  readonly pathNodeId: string | undefined;
}

/** Follows a one-off job, and removes it unless it is detached. */
export async function runJob(
  context: CommandContext,
  id: string,
  request: Streams & Pick<RunRequest, "detach">,
): Promise<void> {
  let isKept = false;
  try {
    if (request.detach === true) {
      context.stdout.write(`${containerIdOf(await untilStarted(context, id))}\n`);
      isKept = true;
    } else await attachToJob(context, id, request);
  } finally {
    const discard = (signal: AbortSignal): Promise<void> =>
      context.client.sendAnyway("DELETE", servicePath(id), signal);
    if (!isKept)
      await withDeadline(context.clock, DISCARD_MS, new AbortController().signal, discard).catch(
        () => undefined,
      );
  }
}

/** Runs a dependency as the files describe it, without the flags for the named job's container. */
async function runEarlierJob(
  context: CommandContext,
  key: string,
  named: RunRequest,
): Promise<void> {
  const shared = Object.entries(named).filter(([flag]) => Object.hasOwn(DEPLOYMENT_FLAGS, flag));
  const request = { ...Object.fromEntries(shared), command: [], hasInput: false, hasTty: false };
  context.stderr.write(`Running job ${key}\n`);
  const checked = await checkRequest(context, key, request);
  await runJob(context, await createJob(context, key, request, checked), request);
}

function checkManual({ model }: Project, key: string): void {
  if (model.services.get(key)?.triggers?.manual === false)
    refuse(`job ${key} runs only on its schedule: remove "manual: false" to run it now`);
}

/** Refuses an invalid request before any dependency is deployed. */
async function checkRequest(
  context: CommandContext,
  key: string,
  request: RunRequest,
): Promise<CheckedRequest> {
  refuseWindows(context);
  if (request.servicePorts === true && request.publish)
    refuse("--publish and --service-ports conflict: use only one");
  const project = await readProject(context, request, [key]);
  orRefuse(selectServices(project, { services: [key], noDeps: true }));
  checkManual(project, key);
  if (request.name !== undefined) checkName(project.model, request.name);
  await checkFeatureSupport(context.client, {
    Labels: { [LABELS.oneOff.key]: "attached" },
    TaskTemplate: {},
  });
  const existing = await listStackObjects<Service>(context.client, "services", project.name);
  const current = existing.find((each) => composeNameOf(project.name, each) === key);
  if (request.servicePorts === true) checkPortsFree(key, current);
  return {
    project,
    current,
    pathNodeId: await nodeWithPaths(context, request.volume ?? [], current),
  };
}

/** Flags such as `--volume` can give the job more rights than its service has. */
async function refusePrivileges(
  { client }: CommandContext,
  key: string,
  job: ServiceSpec,
): Promise<void> {
  const [privilege] = (await reviewSpecs(client, [job])).privileges.values();
  if (privilege === undefined) return;
  refuse(
    `a deployer may have chosen the image of ${key}, and this job needs an admin (${privilege}): add --pull always, or name the image by digest`,
  );
}

async function createJob(
  context: CommandContext,
  key: string,
  request: RunRequest,
  { project, current, pathNodeId }: CheckedRequest,
): Promise<string> {
  const { name = `${key}-run-${randomBytes(4).toString("hex")}`, publish, volume = [] } = request;
  const published = publish && orRefuse(labelPorts(publish.flat(), {}));
  const env = passedVariables(request.env, project.lookup);
  const hasHostname = project.model.services.get(key)?.hostname !== undefined;
  const { build, pull, noBuild, noDeps, withRegistryAuth, takeLock } = request;
  const flags = { build, pull, noBuild, noDeps, withRegistryAuth, takeLock };
  const options = { ...flags, services: [key], run: key, isRelease: false };
  return withUpPlan(context, project, options, async (locked, held, plan) => {
    // The job may migrate the data, after which the old version must not return.
    if (held.trial) await endTrial(context.client, project.name);
    const { prepared } = await applyUp(locked, held, plan);
    const { spec, headers } = await planService(context, prepared, key, {
      current: undefined,
      resolveImage: "never",
      trust: held.trust,
    });
    const here = { ...prepared.stackContext, folder: context.folder };
    const mounts = volume.map((use) => mountOf(use, here));
    const nodeId = await gatherMounts(context, { spec, current, added: mounts, pathNodeId });
    const job = oneOffSpec(spec, {
      ...request,
      stack: project.name,
      key,
      name,
      env,
      nodeId,
      hasHostname,
      published,
      mounts,
    });
    if (hasDeployersImage(spec.Labels)) await refusePrivileges(context, key, job);
    if (isUnreleased(held, key, spec, current)) await takeEarlyPoint(context, held, project.name);
    return (await context.client.post<{ ID: string }>("/services/create", job, { headers })).ID;
  });
}

/** A job keeps its spec when a rollback undoes its run. */
function isUnreleased(
  { lostRuns }: HeldProject,
  key: string,
  spec: ServiceSpec,
  current: Service | undefined,
): boolean {
  return (
    !current ||
    !hasSameContainer(keepGrace(spec, current.Spec), current.Spec) ||
    lostRuns.some(({ job }) => job === key)
  );
}

function checkName({ services, disabledServices }: Project["model"], name: string): void {
  if (!/^[a-z\d]([\w.-]*[a-z\d])?$/i.test(name) || services.has(name) || disabledServices.has(name))
    refuse("--name must consist of letters, digits and hyphens, and differ from all services");
}

function checkPortsFree(key: string, service: Service | undefined): void {
  const port = service?.Spec.EndpointSpec?.Ports?.find(
    (each) => each.PublishedPort && each.PublishMode !== "host",
  );
  if (port)
    refuse(
      `--service-ports: ${key} holds port ${port.PublishedPort}, even while it is stopped: run 'skein down ${key}' first`,
    );
}
