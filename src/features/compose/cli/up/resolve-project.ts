// The first step of `up`: checks the files, and then prepares the images, so that a mistake is
// reported before any build.

import type { Project } from "../files/read-project.ts";
import {
  type UpScope,
  selectServices,
  withSteps,
  subProject,
  withServices,
} from "../../core/up/select-services.ts";
import { type OpenedCopy, openCopy } from "../data/data-from.ts";
import {
  type ComposeProject,
  listComposeContainers,
  findCompose,
} from "../adoption/find-compose.ts";
import { checkVariables } from "../adoption/check-variables.ts";
import { keepOldNames } from "../adoption/keep-old-names.ts";
import { planAdoptedPaths } from "../adoption/live-directories.ts";
import {
  checkOtherProjects,
  checkProjectName,
  listAllCompose,
} from "../adoption/other-projects.ts";
import { isRunning } from "../../core/up/adoption.ts";
import type { Offer } from "../../core/up/effects.ts";
import {
  type PathPlan,
  withOwners,
  volumeUsesOf,
  hasPaths,
  planPaths,
} from "../data/plan-paths.ts";
import { type StackInputs, readInputs } from "../stack/check-stack.ts";
import { EffectList } from "../project/effect-list.ts";
import { type PreparedImages, prepareImages } from "../images/project-images.ts";
import { type CommandContext, orRefuse } from "../../../../cli/command.ts";
import type { HeldProject } from "../project/held-project.ts";
import type { UpOptions } from "./up-options.ts";
import { keepRunningImages } from "./running-images.ts";
import { listLostChoices } from "./privileged-services.ts";
import { serviceUsers } from "../images/service-users.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { hasRoutes, offerProxy } from "./offer-proxy.ts";
import { takeSnapshot } from "../../../../cli/client/snapshot.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { readPathCluster, readTraces } from "../project/path-cluster.ts";
import { readProxyStatus } from "../../../proxy/cli/proxy-status.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { checkUnclaimedVolumes } from "../project/own-host.ts";
import { checkExisting } from "./check-existing.ts";
import { joinBridges } from "./join-bridges.ts";
import { checkNewRoutes } from "./check-routes.ts";
import { listLostSchedules } from "../project/confirm-schedules.ts";
import { isTraefikSpread, SPREAD_TRAEFIK } from "../../core/project/spread-traefik.ts";
import { withoutSameNodeVolume } from "../../core/project/same-node.ts";
import { nameJobVolumes } from "../data/job-volumes.ts";
import { withSeccompProfiles } from "../project/seccomp-profiles.ts";
import { confirmPaths } from "../data/confirm-paths.ts";
import { checkOrphans } from "./check-orphans.ts";
import { checkOtherStacks } from "../project/check-other-stacks.ts";
import { withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import { withoutCover } from "../../core/cover/settings.ts";
import { reviewFiles } from "../stack/review-stack.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

export interface ResolvedProject {
  /** As in the files, but isolated if it is a project copy. */
  readonly written: Project;
  readonly scope: UpScope;
  readonly fill: OpenedCopy["fill"];
  readonly compose: ComposeProject | undefined;
  readonly proxy: Offer | undefined;
  readonly paths: PathPlan;
  /**
   * The secrets and configs that were read for the leader's review. Undefined without one, or if
   * they have changed since.
   */
  readonly inputs: StackInputs | undefined;
  readonly effects: EffectList;
  readonly images: PreparedImages;
  /** With its paths, images and the owners of its files. */
  readonly project: Project;
}

/** Builds and pushes images, but changes no service, no data and no record. */
export async function resolveProject(
  context: CommandContext,
  held: HeldProject,
  files: Project,
  options: UpOptions,
): Promise<ResolvedProject> {
  const { project: written, fill } = await openCopy(context, held, files, options);
  const scope = orRefuse(selectServices(written, options));
  const client = await snapshotForChecks(context, written, scope, options);
  const { existing, ...checked } = await checkFiles(
    { ...context, client },
    held,
    { written, scope },
    options,
  );
  const { compose, effects, paths: planned } = checked;
  const { selected } = scope;
  const running = compose?.isAdopted
    ? await keepRunningImages(context, planned.project, compose.containers)
    : undefined;
  if (compose?.isAdopted) await checkVariables(context, written, compose.containers, effects);
  const images = await prepareImages(context, running?.project ?? planned.project, {
    ...options,
    written,
    selected,
    existing,
    trust: held.trust,
    imageVolumes: held.record?.imageVolumes,
    recorded: running?.recorded ?? held.record?.images ?? [],
    pull: running ? undefined : options.pull,
    asks: !options.yes && !options.plan,
  });
  listLostChoices(context, held, images, { existing, selected }, effects);
  const { paths, project } = await withOwners(
    context,
    planned,
    images.project,
    serviceUsers(context, images),
  );
  // A new owner changes the secret or config that holds a file, so the inputs must be read again.
  const inputs = project === images.project ? checked.inputs : undefined;
  return { ...checked, written, scope, fill, images, paths, project, inputs };
}

function snapshotForChecks(
  context: CommandContext,
  project: Project,
  { selected }: UpScope,
  { proxy }: UpOptions,
): Promise<EngineClient> {
  const services = withSteps(project, selected);
  const mayEnableProxy = proxy === "enable" || (proxy && context.ask && hasRoutes(services));
  return takeSnapshot(context.client, (client) => [
    listStackObjects(client, "services", project.name),
    listComposeContainers(client, project.name),
    listAllCompose(client),
    client.get("/networks"),
    volumeUsesOf(project).length > 0 && readPathCluster(client),
    hasPaths(project) && readTraces(client, project.name),
    mayEnableProxy && readProxyStatus({ ...context, client }, [...services.keys()]),
  ]);
}

async function checkFiles(
  context: CommandContext,
  held: HeldProject,
  { written, scope }: Pick<ResolvedProject, "written" | "scope">,
  options: UpOptions,
): Promise<
  Pick<ResolvedProject, "compose" | "proxy" | "paths" | "inputs" | "effects"> & {
    readonly existing: readonly Service[];
  }
> {
  const [{ selected }, { trust, record }] = [scope, held];
  const effects = new EffectList(context, options);
  const compose = await findCompose(context, written, options);
  const existing = await listStackObjects<Service>(context.client, "services", written.name);
  if (existing.length === 0 && !compose?.containers.some(isRunning))
    await checkProjectName(context, written, options);
  const services = withSteps(written, selected);
  const proxy = await offerProxy(context, written, { services, freed: compose }, options);
  if (proxy?.question) effects.ask(proxy.question);
  if (existing.length === 0) await checkUnclaimedVolumes(context.client, written);
  const bridged = await joinBridges(context, written, options.run ? [] : [...selected]);
  await checkExisting(context, bridged, selected);
  await checkNewRoutes(context, subProject(written, scope.started), existing);
  listLostSchedules(context, subProject(written, scope.started), existing, effects);

  // These steps see all services, so that a spec does not depend on which of them are selected.
  const recreatesAll = options.forceRecreate && options.services.length === 0;
  const isSpread = !recreatesAll && isTraefikSpread(written.model, existing);
  if (isSpread) writeLines(context.stderr, [SPREAD_TRAEFIK]);
  const joined = isSpread ? { ...bridged, model: withoutSameNodeVolume(bridged.model) } : bridged;
  const aliased = await keepOldNames(context, held, joined, existing, compose);
  const named = await nameJobVolumes(context, aliased, {
    ...scope,
    existing,
    recorded: record?.volumes ?? [],
  });
  const confined = await withSeccompProfiles(context, named);
  const paths = compose?.isAdopted
    ? await planAdoptedPaths(context, confined, record?.paths, compose, effects)
    : await planPaths(context, confined, record?.paths);
  const { project, cluster, binds } = paths;
  for (const effect of await checkOtherProjects(context, subProject(project, selected), existing))
    effects.add(effect);
  if (binds && !options.yes) await confirmPaths(context, binds, effects);
  await checkOrphans(context, project, existing, { ...options, selected });
  const others = { selected, existing, record, cluster, plan: options.plan, yes: options.yes };
  for (const question of await checkOtherStacks(context, project, others)) effects.ask(question);
  const withJobs = withServices(project, withPreStartJobs(project.model.services));
  const reviewed = withServices(withJobs, withoutCover(withSteps(withJobs, selected)));
  const inputs = trust && (await readInputs(context, written.name, reviewed));
  if (inputs) trust.addSpecs(await reviewFiles(context.client, inputs));
  return { compose, proxy, existing, paths, inputs, effects };
}
