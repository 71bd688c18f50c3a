import { nearest } from "../../../../base/notation/nearest.ts";
import { refuse, type CommandContext } from "../../../../cli/command.ts";
import {
  PROXY_ON,
  PROXY_TIMEOUT_NS,
  changeLabels,
  untilRunning,
} from "../../../proxy/cli/proxy-switch.ts";
import { withoutCover } from "../../core/cover/settings.ts";
import { isJob, withLifecycles } from "../../core/up/lifecycle.ts";
import { withDependencies, type Services } from "../../core/up/order.ts";
import { ownerOf, withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { offerDataMoves } from "../cover/offer-data-moves.ts";
import { planCover, type CoverPlan } from "../cover/plan-cover.ts";
import {
  checkStack,
  readInputs,
  type CheckedStack,
  type StackInputs,
} from "../stack/check-stack.ts";
import { confirmStackWriters } from "../stack/confirm-writers.ts";
import { reviewFiles } from "../stack/review-stack.ts";
import { prepareStack, removeOldVersions, type PreparedStack } from "../stack/stack-objects.ts";
import { prepareImages, type PreparedImages } from "../images/project-images.ts";
import { listProtection, publishersOf } from "./list-effects.ts";
import { nameCluster } from "./name-cluster.ts";
import { serviceUsers } from "../images/service-users.ts";
import { planPaths, type PathPlan } from "./plan-paths.ts";
import type { Project } from "../files/read-project.ts";
import { withSeccompProfiles } from "../files/seccomp-profiles.ts";
import { checkExisting } from "./check-existing.ts";
import { checkOrphans, checkUnpulled } from "./check-orphans.ts";
import { checkOtherStacks } from "./check-other-stacks.ts";
import { checkNewRoutes } from "./check-routes.ts";
import { checkComposeContainers, removeComposeNetworks } from "./docker-compose.ts";
import { keepEarlierSteps } from "./earlier-steps.ts";
import { takePointBeforeFiles } from "./point-before-files.ts";
import { readVolumeState, volumesToRecord } from "./recorded-volumes.ts";
import { listNewLogs } from "./redis-logs.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { isJobService, isOrphan, composeNameOf, warnOfOrphans } from "./project-services.ts";
import {
  anonymousVolumesOf,
  mountsAny,
  otherUserOf,
  removeVolumes,
  existingVolumes,
} from "./project-volumes.ts";
import { executeUp, planUp, type UpRequest } from "./plan-up.ts";
import { removalOf } from "../plan/plan-removal.ts";
import { planStack } from "../plan/plan-stack.ts";
import { projectChanges, type ProjectPlan } from "../plan/plan-project.ts";
import { EffectList } from "../releases/effect-list.ts";
import type { HeldProject } from "../releases/held-project.ts";
import { withProject } from "../releases/project-lock.ts";
import { refuseWindows, withLoginHint } from "./laptop-hints.ts";
import { reportRelease } from "./report-routes.ts";
import { keepSpreadTraefik } from "./spread-traefik.ts";
import { listLostSchedules } from "./confirm-schedules.ts";
import { nameJobVolumes } from "./job-volumes.ts";
import { listNewMounts } from "./unnamed-volumes.ts";
import { listOwnImages } from "./privileged-services.ts";
import { offerCopies } from "./offer-copies.ts";
import { checkUnclaimedVolumes } from "./own-host.ts";
import { reportProtection } from "./report-protection.ts";
import type { DataFromOptions } from "./data-from-fill.ts";
import { openCopy, type OpenedCopy } from "./data-from.ts";
import { mustEnableProxy, type ProxyChoice } from "./offer-proxy.ts";

const NO_RECORD =
  "The managers keep no record of projects, so this deployment has no lock and no history: upgrade them to 0.3.0 or newer\n";

export interface UpOptions
  extends
    DataFromOptions,
    Pick<UpRequest, "timeout" | "isRelease" | "noRecreate" | "noPoint" | "onPools" | "onReleased"> {
  /** Overrides each service's `pull_policy`. */
  readonly pull: string | undefined;
  readonly withRegistryAuth: boolean;
  /** Names of the services to deploy. Empty for all. */
  readonly services: readonly string[];
  readonly forceRecreate: boolean;
  readonly build?: boolean | undefined;
  readonly noBuild: boolean;
  readonly noDeps: boolean;
  readonly removeOrphans: boolean;
  readonly renewAnonVolumes: boolean;
  /** Undefined unless a flag decides about the data of a mount whose source has changed. */
  readonly copyData?: boolean | undefined;
  readonly yes?: boolean;
  readonly takeLock?: boolean;
  readonly proxy?: ProxyChoice | undefined;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
  /** Jobs that run again even if they are unchanged. */
  readonly repeated?: readonly string[];
  /** Called with the lock, before the first change of a service. */
  readonly beforeRollout?: () => Promise<void>;
  /** Replaces the rollout, for `run`. The named service is prepared, but never removed. */
  readonly runInstead?: (prepared: PreparedStack, request: UpRequest) => Promise<void>;
}

/** Deploys a project as a stack, in dependency order. Resolves when its services are ready. */
export async function upProject(
  context: CommandContext,
  written: Project,
  options: UpOptions,
): Promise<void> {
  refuseWindows(context);
  let endMs: number | undefined;
  const onPools = (): void =>
    void (endMs = context.clock.monotonicMs() + ((options.timeout ?? 0) || Infinity) / 1e6);
  let released: ProjectPlan | undefined;
  const onReleased = (plan: ProjectPlan): void => void (released = plan);
  const awaitsProxy = await withProject(
    context,
    written.name,
    { ...options, command: "up" },
    async (held, locked) => {
      if (!options.runInstead) await nameCluster(context, written.name, options.plan === true);
      if (!held.record) context.stderr.write(NO_RECORD);
      const opened = await openCopy(locked, held, written, options);
      const services = withSteps(opened.project, selectServices(opened.project, options));
      const enablesProxy = await mustEnableProxy(locked, services, options.proxy);
      await deployProject(locked, held, opened, { ...options, onPools, onReleased, enablesProxy });
      return options.plan !== true && (enablesProxy || options.proxy === "enable");
    },
  ).catch(async (error: unknown) => {
    throw options.withRegistryAuth ? error : await withLoginHint(context, written, error);
  });
  if (awaitsProxy) {
    const timeoutMs = ((options.timeout ?? 0) || PROXY_TIMEOUT_NS) / 1e6;
    context.stdout.write(`${await untilRunning(context, timeoutMs)}\n`);
  }
  if (endMs !== undefined) await reportProtection(context, written.name, endMs);
  if (released) await reportRelease(context, written.name, released.steps);
}

async function deployProject(
  context: CommandContext,
  held: HeldProject,
  { project: written, offerFill }: OpenedCopy,
  options: UpOptions & { readonly enablesProxy: boolean },
): Promise<void> {
  const selected = selectServices(written, options);
  // Destructive flags do not reach the dependencies.
  const targets = options.services.length > 0 ? new Set(options.services) : selected;
  const renewing = new Set(options.renewAnonVolumes ? targets : []);
  const resolved = await resolveProject(context, held, written, { ...options, selected, renewing });
  const { project, paths, images, existing, effects, inputs: read } = resolved;
  const deployed = withSteps(project, selected);
  const named = withSteps(project, targets);
  const renewed = renewedVolumes(written, project, renewing);
  const scope = { ...options, selected, targets, named, deployed, renewing, renewed };
  const isReplaced = replacementRule(written.name, scope);
  const checked = await checkStack(context, written.name, withServices(project, deployed), {
    isRemoved: (each) => isReplaced(each) || (options.removeOrphans && isOrphan(written, each)),
    sendsLogin: (image) => images.pins.logins.isUsed(image),
    inputs: read,
  });
  checkRemovals(images, checked, options);
  if (!options.removeOrphans) warnOfOrphans(context, written, checked.existing);
  const volumes = await existingVolumes(context, renewed);
  checkRenewable(volumes, checked.removed);
  const isForced = options.forceRecreate || options.renewAnonVolumes;
  const recreated = new Set(isForced ? named.keys() : options.repeated);
  const request = { ...options, held, project, deployed, recreated, removed: checked.removed };
  listNewLogs(context, checked, effects);
  await effects.addTakenPorts(publishersOf(deployed));
  await offerCopies(context, withServices(project, deployed), options);
  const listMoves = await offerDataMoves(context, { ...resolved, ...scope, ...request }, options);
  const fill = await offerFill?.(project);
  await effects.confirm();
  if (options.plan === true)
    return planStack(context, checked, {
      changesOf: async (inputs) => projectChanges(await planUp(context, inputs, request)),
      isRelease: true,
      enablesProxy: options.enablesProxy,
      prune: options.removeOrphans,
      nodes: await paths.nodeChanges(project),
      objects: volumes.map(({ name }) => removalOf("volume", name)),
    });
  if (options.yes !== true)
    await confirmStackWriters(context, checked, options.runInstead && options.services);
  await held.confirm();
  if (options.enablesProxy) await changeLabels(context, PROXY_ON);
  await fill?.begin();
  await recordData(context, held, withServices(project, deployed), { ...images, existing });
  await sendFiles(context, request, paths);
  await removeComposeNetworks(context, checked.planned);
  const prepared = await prepareStack(context, { ...checked, removed: [] });
  const withMoves = { ...request, moves: await listMoves() };
  if (options.runInstead) return options.runInstead(prepared, withMoves);
  await options.beforeRollout?.();
  await executeUp(context, prepared, withMoves, async () =>
    fill ? fill.run() : removeVolumes(context, await existingVolumes(context, renewed)),
  );
  await removeOldVersions(context, prepared, options.removeOrphans);
}

async function sendFiles(
  context: CommandContext,
  request: UpRequest,
  paths: PathPlan,
): Promise<void> {
  const { held, project } = request;
  await takePointBeforeFiles(context, request, paths.updated);
  await held.update({ paths: paths.pending });
  await held.update({ paths: await paths.apply(project) });
}

/** Returns a test for the services that must be removed before the rollout. */
function replacementRule(
  stack: string,
  scope: UpOptions &
    Record<"selected" | "targets" | "renewed", ReadonlySet<string>> &
    Record<"named" | "deployed", Services>,
): (service: Service) => boolean {
  const { selected, targets, named, deployed, renewed } = scope;
  return (service) => {
    // The jobs must run again on the new data.
    if (scope.dataFrom !== undefined) return true;
    const key = composeNameOf(stack, service);
    if (scope.noRecreate || (scope.runInstead && targets.has(ownerOf(key)))) return false;
    if (named.has(key) && mountsAny(service, renewed)) return true;
    const next = deployed.get(key);
    // A service cannot become a job, or the reverse. A step can have left the files.
    return next ? isJob(next) !== isJobService(service) : selected.has(ownerOf(key));
  };
}

function checkRemovals(
  { unpulled }: PreparedImages,
  checked: CheckedStack,
  options: UpOptions,
): void {
  if (options.renewAnonVolumes) checkUnpulled(unpulled, checked, "-V");
  if (options.removeOrphans) checkUnpulled(unpulled, checked, "--remove-orphans");
}

function checkRenewable(volumes: readonly VolumeSummary[], removed: readonly Service[]): void {
  for (const volume of volumes) {
    const user = otherUserOf(volume, removed);
    if (user !== undefined)
      refuse(`-V cannot renew volume ${volume.name}: remove it from service ${user} first`);
  }
}

interface ResolvedProject {
  readonly project: Project;
  readonly paths: PathPlan;
  readonly images: PreparedImages;
  readonly cover: CoverPlan;
  readonly effects: EffectList;
  readonly existing: readonly Service[];
  /** Set if the leader had to review the files. */
  readonly inputs: StackInputs | undefined;
}

/** Decides on paths, images and lifecycles. Builds images, but changes no service. */
async function resolveProject(
  context: CommandContext,
  held: HeldProject,
  written: Project,
  options: UpOptions & Readonly<Record<"selected" | "renewing", ReadonlySet<string>>>,
): Promise<ResolvedProject> {
  const { selected } = options;
  const [existing] = await Promise.all([
    listStackObjects<Service>(context.client, "services", written.name),
    checkComposeContainers(context, written.name),
  ]);
  if (existing.length === 0) await checkUnclaimedVolumes(context.client, written);
  await checkExisting(context, written, selected);
  // `compose run` deploys only the dependencies of its service.
  const deployed = new Set(
    [...selected].filter((key) => !options.runInstead || !options.services.includes(key)),
  );
  await checkNewRoutes(context, subProject(written, deployed), existing);
  const asks = options.yes !== true && options.plan !== true;
  const effects = new EffectList(context, options);
  listLostSchedules(context, subProject(written, deployed), existing, effects);

  // These steps see all services, so that a spec does not depend on which of them are selected.
  const joined = await keepSpreadTraefik(context, written, options);
  const recorded = held.record?.volumes ?? [];
  const named = await nameJobVolumes(context, joined, { ...options, existing, recorded });
  const paths = await planPaths(
    context,
    await withSeccompProfiles(context, named),
    held.record?.paths,
  );
  if (options.yes !== true) await paths.confirm(effects);
  await checkOrphans(context, paths.project, existing, options);
  const { trust, record } = held;
  await checkOtherStacks(context, paths.project, { ...options, ...paths, existing, record });
  const withJobs = withServices(paths.project, withPreStartJobs(paths.project.model.services));
  const reviewed = withServices(withJobs, withoutCover(withSteps(withJobs, selected)));
  const inputs = trust && (await readInputs(context, written.name, reviewed));
  if (inputs) trust.addSpecs(await reviewFiles(context.client, inputs));
  const known = { written, selected, existing, trust, recorded: held.record?.images ?? [] };
  const images = await prepareImages(context, paths.project, {
    ...held.record,
    ...options,
    ...known,
    asks,
  });
  listOwnImages(context, held, images, { existing, selected }, effects);
  const kept = new Set([...deployed].filter((key) => !options.renewing.has(key)));
  await listNewMounts(context, subProject(images.project, kept), existing, effects);
  const owned =
    (await paths.withOwners?.(images.project, serviceUsers(context, images))) ?? images.project;
  const completed = await completeServices(context, owned, { paths, existing, trust });
  if (!options.noRecreate)
    await listProtection(context, subProject(completed.project, deployed), existing, effects);
  // Copies with other owners have other data.
  const read = owned === images.project ? inputs : undefined;
  return { ...completed, paths, images, existing, effects, inputs: read };
}

function subProject(project: Project, keys: ReadonlySet<string>): Project {
  return withServices(project, withSteps(project, keys));
}

/** Adds the steps, and the settings that depend on other services. */
async function completeServices(
  context: CommandContext,
  withImages: Project,
  {
    paths,
    existing,
    trust,
  }: Pick<ResolvedProject, "paths" | "existing"> & Pick<HeldProject, "trust">,
): Promise<Pick<ResolvedProject, "project" | "cover">> {
  const withJobs = withServices(withImages, withPreStartJobs(withImages.model.services));
  const cover = await planCover(context, withJobs, paths, existing);
  const project = withServices(cover.project, withLifecycles(cover.project.model.services));
  const trusted = existing.filter((each) => trust?.keeps(each) !== false);
  const services = keepEarlierSteps(context, project, trusted);
  return { project: paths.withSharing(withServices(project, services)), cover };
}

/** Precedes the first change, so that `down` and a repeated `up` know of an interrupted deployment. */
async function recordData(
  { client }: CommandContext,
  held: HeldProject,
  project: Project,
  { pins, imageVolumes, existing }: PreparedImages & { readonly existing: readonly Service[] },
): Promise<void> {
  const state = await readVolumeState(client, project.name, existing);
  const volumes = volumesToRecord(held.record?.volumes ?? [], state, project);
  await held.update({ images: pins.recorded, imageVolumes, volumes });
  await pins.tagOnManager();
}

/** Only `written` has the templates of a job's volumes, and only `resolved` those of the images. */
function renewedVolumes(
  written: Project,
  resolved: Project,
  keys: ReadonlySet<string>,
): ReadonlySet<string> {
  return new Set(
    [written, resolved].flatMap((each) => [...anonymousVolumesOf(withSteps(each, keys))]),
  );
}

/** Returns these services and their `pre_start` jobs. */
function withSteps({ model }: Project, keys: ReadonlySet<string>): Services {
  return new Map([...model.services].filter(([key]) => keys.has(ownerOf(key)) || keys.has(key)));
}

export function withServices(project: Project, services: Services): Project {
  return { ...project, model: { ...project.model, services } };
}

export function selectServices(
  { model }: Project,
  options: Pick<UpOptions, "services" | "noDeps">,
): ReadonlySet<string> {
  const all = [...model.services.keys()];
  for (const name of options.services.filter((each) => !all.includes(each))) {
    const closest = nearest(name, all);
    const remedy =
      closest === undefined ? `use one of ${all.join(", ")}` : `did you mean ${closest}?`;
    refuse(`no such service: ${name}: ${remedy}`);
  }
  if (options.services.length === 0) return new Set(all);
  return options.noDeps
    ? new Set(options.services)
    : withDependencies(model.services, options.services);
}
