import {
  type Replacements,
  subProject,
  decideReplacements,
  withServices,
} from "../../core/up/select-services.ts";
import type { UpOptions } from "./up-options.ts";
import type { Project } from "../files/read-project.ts";
import type { Services } from "../../core/up/order.ts";
import type { Question, Offer } from "../../core/up/effects.ts";
import { type Survivor, offerCopies } from "../data/offer-copies.ts";
import {
  type Leftovers,
  type AdoptionPlan,
  planAdoption,
  offerRemoval,
} from "../adoption/adoption.ts";
import { type Fill, offerFill } from "../data/data-from-fill.ts";
import type { ProjectState, ProjectImage } from "../../../../model/generated/types.ts";
import { type PathPlan, volumeUsesOf, withSharing } from "../data/plan-paths.ts";
import { type CheckedStack, checkStack } from "../stack/check-stack.ts";
import type { CarryOver } from "../data/copy-steps.ts";
import type { PlannedConversion } from "../data/plan-conversions.ts";
import type { CommandContext } from "../../../../cli/command.ts";
import type { HeldProject } from "../project/held-project.ts";
import type { ResolvedProject } from "./resolve-project.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { listProtection, publishersOf } from "../project/list-effects.ts";
import { listChangedValues } from "../project/changed-values.ts";
import { checkRemovals } from "./check-orphans.ts";
import { existingVolumes } from "../project/project-volumes.ts";
import { orphanNotes } from "../../core/project/project-services.ts";
import { listNewLogs } from "../rollout/redis-logs.ts";
import { offerDataMoves } from "../data/offer-data-moves.ts";
import { writersQuestions } from "../stack/confirm-writers.ts";
import { readVolumeState, volumesToRecord } from "../project/recorded-volumes.ts";
import type { EngineClient } from "../../../../cli/client/client.ts";
import { takeSnapshot } from "../../../../cli/client/snapshot.ts";
import { listVolumes } from "../../../volumes/cli/volume-client.ts";
import { readPathCluster } from "../project/path-cluster.ts";
import { type CoverPlan, planCover } from "../data/plan-cover.ts";
import { listNewMounts } from "../project/unnamed-volumes.ts";
import { withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import { withLifecycles } from "../../core/up/lifecycle.ts";
import { keepEarlierSteps } from "../../core/up/earlier-steps.ts";
import { writeLines } from "../../../../cli/format/terminal-text.ts";

/** All that one `up` will do, as plain data. `applyUp` does it in this order. */
export interface UpPlan extends Replacements {
  readonly options: UpOptions;
  /** The whole project, as it will run. */
  readonly project: Project;
  /** The selected services with their `pre_start` jobs. `checked` covers the same ones. */
  readonly deployed: Services;
  /** `deployed` without the service of `compose run`. */
  readonly started: Services;
  readonly questions: readonly Question[];
  readonly survivors: readonly Survivor[];
  readonly leftovers: Leftovers | undefined;
  /** Set if the deployment enables the proxy. */
  readonly proxy: Offer | undefined;
  readonly fill: Fill | undefined;
  readonly record: Pick<ProjectState, "images" | "imageVolumes" | "volumes">;
  /** The images whose tags move in the manager's engine. */
  readonly tagged: readonly ProjectImage[];
  readonly paths: PathPlan;
  readonly checked: CheckedStack;
  readonly carryOver: CarryOver | undefined;
  readonly conversions: readonly PlannedConversion[];
  readonly adoption: AdoptionPlan | undefined;
}

/** Decides from one snapshot of the cluster, and prints what it notices. Asks nothing. */
export async function decideUp(
  live: CommandContext,
  held: HeldProject,
  resolved: ResolvedProject,
  options: UpOptions,
): Promise<UpPlan> {
  const { written, scope, paths, images, effects, compose } = resolved;
  const { name: stack } = written;
  const context = { ...live, client: await snapshotForPlan(live.client, resolved.project) };
  const existing = await listStackObjects<Service>(context.client, "services", stack);
  const { cover, project } = await completeServices(context, held, resolved, existing);
  const selected = subProject(project, scope.selected);
  const deployed = selected.model.services;
  const started = subProject(project, scope.started);
  if (!options.noRecreate) await listProtection(context, started, existing, effects);
  const { isRemoved, ...replacements } = decideReplacements(written, project, scope, options);
  const checked = await checkStack(context, stack, selected, {
    isRemoved,
    sendsLogin: (image) => images.pins.logins.isUsed(image),
    inputs: resolved.inputs,
  });
  checkRemovals(images, checked, await existingVolumes(context, replacements.renewed), options);
  if (!options.removeOrphans) writeLines(context.stderr, orphanNotes(written, existing));
  if (!options.noRecreate) await listChangedValues(context, checked, started, effects);
  listNewLogs(context, checked, effects);
  await effects.addTakenPorts(publishersOf(deployed), compose);
  const adoption = compose?.isAdopted
    ? await planAdoption(context, compose, { written, cover }, effects)
    : undefined;
  const leftovers =
    compose && !adoption
      ? await offerRemoval(context, stack, compose, effects, options)
      : undefined;
  const survivors = await offerCopies(context, selected, options, effects);
  const data = { held, project, paths, existing, deployed, renewing: scope.renewing };
  const moves = await offerDataMoves(
    context,
    { ...data, cover, removed: checked.removed },
    options,
    effects,
  );
  const fill =
    resolved.fill &&
    (await offerFill(context, held, { ...resolved.fill, model: project.model }, options, effects));
  if (!options.yes && !options.plan)
    for (const question of await writersQuestions(context, checked, options.run))
      effects.ask(question);
  const state = await readVolumeState(context.client, stack, existing);
  const volumes = volumesToRecord(held.record?.volumes ?? [], state, selected);
  return {
    ...{ options, project, deployed, started: started.model.services, ...replacements },
    ...{ survivors, leftovers, proxy: resolved.proxy, fill, paths, checked, ...moves, adoption },
    record: { images: images.pins.recorded, imageVolumes: images.imageVolumes, volumes },
    tagged: await images.pins.lookedUp(),
    questions: effects.close(),
  };
}

/** Reads the cluster again, because the builds since the first checks can take long. */
function snapshotForPlan(live: EngineClient, project: Project): Promise<EngineClient> {
  const { name: stack, model } = project;
  return takeSnapshot(live, (client) => [
    listStackObjects(client, "services", stack),
    listStackObjects(client, "networks", stack),
    model.secrets.size > 0 && listStackObjects(client, "secrets", stack),
    model.configs.size > 0 && listStackObjects(client, "configs", stack),
    listVolumes(client),
    ...(volumeUsesOf(project).length > 0
      ? [listStackObjects(client, "tasks", stack), readPathCluster(client)]
      : []),
  ]);
}

/** Adds the `pre_start` jobs, and the settings that depend on other services. */
async function completeServices(
  context: CommandContext,
  { trust }: HeldProject,
  { project: withImages, paths, scope, effects }: ResolvedProject,
  existing: readonly Service[],
): Promise<{ readonly cover: CoverPlan; readonly project: Project }> {
  const kept = new Set([...scope.started].filter((key) => !scope.renewing.has(key)));
  await listNewMounts(context, subProject(withImages, kept), existing, effects);
  const withJobs = withServices(withImages, withPreStartJobs(withImages.model.services));
  const cover = await planCover(context, withJobs, paths, existing);
  const project = withServices(cover.project, withLifecycles(cover.project.model.services));
  const trusted = existing.filter((each) => trust?.keeps(each) !== false);
  const { services, warnings } = keepEarlierSteps(project, trusted);
  writeLines(context.stderr, warnings);
  return { cover, project: withSharing(withServices(project, services), paths) };
}
