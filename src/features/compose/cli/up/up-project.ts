import { refuse, type CommandContext } from "../../../../cli/command.ts";
import { PROXY_TIMEOUT_NS, untilRunning } from "../../../proxy/cli/proxy-switch.ts";
import { isJob } from "../../core/up/lifecycle.ts";
import type { Services } from "../../core/up/order.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { VolumeSummary } from "../../../../model/generated/types.ts";
import { offerDataMoves } from "../data/offer-data-moves.ts";
import { checkStack, type CheckedStack } from "../stack/check-stack.ts";
import { confirmStackWriters } from "../stack/confirm-writers.ts";
import { removeOldVersions } from "../stack/stack-objects.ts";
import type { PreparedImages } from "../images/project-images.ts";
import { publishersOf } from "../project/list-effects.ts";
import { nameCluster } from "./name-cluster.ts";
import type { PathPlan } from "../data/plan-paths.ts";
import type { Project } from "../files/read-project.ts";
import { checkUnpulled } from "./check-orphans.ts";
import { takePointBeforeFiles } from "./point-before-files.ts";
import { readVolumeState, volumesToRecord } from "../project/recorded-volumes.ts";
import { listNewLogs } from "../rollout/redis-logs.ts";
import {
  isJobService,
  isOrphan,
  composeNameOf,
  warnOfOrphans,
} from "../project/project-services.ts";
import {
  anonymousVolumesOf,
  mountsAny,
  otherUserOf,
  removeVolumes,
  existingVolumes,
} from "../project/project-volumes.ts";
import { planUp, type UpRequest } from "../rollout/plan-up.ts";
import { removalOf } from "../project/plan-removal.ts";
import { planStack } from "../project/plan-stack.ts";
import { projectChanges, type ProjectPlan } from "../project/plan-project.ts";
import type { HeldProject } from "../project/held-project.ts";
import { withProject } from "../project/project-lock.ts";
import { refuseWindows, withLoginHint } from "./laptop-hints.ts";
import { reportRelease } from "../rollout/report-routes.ts";
import { offerCopies } from "../data/offer-copies.ts";
import { reportProtection } from "../rollout/report-protection.ts";
import { openCopy, type OpenedCopy } from "../data/data-from.ts";
import type { UpOptions } from "./up-options.ts";
import { selectServices, withServices, withSteps } from "./select-services.ts";
import { resolveProject } from "./resolve-project.ts";
import { removeContainers, type Adoption } from "../adoption/adoption.ts";
import { planHandover, type Handover, findHandover } from "./handover.ts";

const NO_RECORD =
  "The managers keep no record of projects, so this deployment has no lock and records no release: upgrade them to 0.3.0 or newer\n";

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
  let adoption: Adoption | undefined;
  const deploy = async (held: HeldProject, locked: CommandContext): Promise<boolean> => {
    if (!options.runInstead) await nameCluster(context, written.name, options.plan === true);
    if (!held.record) context.stderr.write(NO_RECORD);
    const opened = await openCopy(locked, held, written, options);
    const handover = await findHandover(locked, opened.project, options);
    ({ adoption } = handover);
    await deployProject(locked, held, opened, { ...options, ...handover, onPools, onReleased });
    return options.plan !== true && (handover.enablesProxy || options.proxy === "enable");
  };
  try {
    if (await withProject(context, written.name, { ...options, command: "up" }, deploy)) {
      const timeoutMs = ((options.timeout ?? 0) || PROXY_TIMEOUT_NS) / 1e6;
      context.stdout.write(`${await untilRunning(context, timeoutMs)}\n`);
    }
  } catch (error) {
    const cause = options.withRegistryAuth ? error : await withLoginHint(context, written, error);
    throw adoption ? await adoption.undo(context, cause) : cause;
  }
  if (adoption && options.plan !== true)
    await removeContainers(context, adoption.compose.containers);
  if (endMs !== undefined) await reportProtection(context, written.name, endMs);
  if (released) await reportRelease(context, written.name, released.steps);
}

async function deployProject(
  context: CommandContext,
  held: HeldProject,
  { project: written, offerFill }: OpenedCopy,
  options: UpOptions & Handover,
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
  const volumes = await existingVolumes(context, renewed);
  checkRemovals(images, checked, volumes, options);
  if (!options.removeOrphans) warnOfOrphans(context, written, checked.existing);
  const isForced = options.forceRecreate || options.renewAnonVolumes;
  const recreated = new Set(isForced ? named.keys() : options.repeated);
  const request = { ...options, held, project, deployed, recreated, removed: checked.removed };
  listNewLogs(context, checked, effects);
  await effects.addTakenPorts(publishersOf(deployed), options.compose);
  const makeWay = await planHandover(context, resolved, options);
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
  const way = await makeWay(checked);
  await fill?.begin();
  await recordData(context, held, withServices(project, deployed), { ...images, existing });
  await sendFiles(context, request, paths);
  const prepared = await way.prepareStack();
  const withMoves = { ...request, moves: [...way.moves, ...(await listMoves())] };
  if (options.runInstead) return options.runInstead(prepared, withMoves);
  await options.beforeRollout?.();
  await way.execute(prepared, withMoves, async () =>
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
  volumes: readonly VolumeSummary[],
  options: UpOptions,
): void {
  if (options.renewAnonVolumes) checkUnpulled(unpulled, checked, "-V");
  if (options.removeOrphans) checkUnpulled(unpulled, checked, "--remove-orphans");
  for (const volume of volumes) {
    const user = otherUserOf(volume, checked.removed);
    if (user !== undefined)
      refuse(`-V cannot renew volume ${volume.name}: remove it from service ${user} first`);
  }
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
