import type { CommandContext } from "../../../../cli/command.ts";
import { withoutCover } from "../../core/cover/settings.ts";
import { withLifecycles } from "../../core/up/lifecycle.ts";
import { withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { planCover, type CoverPlan } from "../data/plan-cover.ts";
import { readInputs, type StackInputs } from "../stack/check-stack.ts";
import { reviewFiles } from "../stack/review-stack.ts";
import { prepareImages, type PreparedImages } from "../images/project-images.ts";
import { listProtection } from "../project/list-effects.ts";
import { serviceUsers } from "../images/service-users.ts";
import { planPaths, type PathPlan } from "../data/plan-paths.ts";
import type { Project } from "../files/read-project.ts";
import { withSeccompProfiles } from "../project/seccomp-profiles.ts";
import { checkExisting } from "./check-existing.ts";
import { checkOrphans } from "./check-orphans.ts";
import { checkOtherStacks } from "../project/check-other-stacks.ts";
import { keepEarlierSteps } from "./earlier-steps.ts";
import { listStackObjects } from "../stack/stack-labels.ts";
import { EffectList } from "../project/effect-list.ts";
import type { HeldProject } from "../project/held-project.ts";
import { keepSpreadTraefik } from "./spread-traefik.ts";
import { listLostSchedules } from "../project/confirm-schedules.ts";
import { nameJobVolumes } from "../data/job-volumes.ts";
import { listNewMounts } from "../project/unnamed-volumes.ts";
import { listOwnImages } from "./privileged-services.ts";
import { checkUnclaimedVolumes } from "../project/own-host.ts";
import type { UpOptions } from "./up-options.ts";
import { withServices, withSteps } from "./select-services.ts";
import { keepRunningImages } from "./running-images.ts";
import type { Adoption } from "../adoption/adoption.ts";
import { checkNewRoutes } from "./check-routes.ts";

export interface ResolvedProject {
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
export async function resolveProject(
  context: CommandContext,
  held: HeldProject,
  written: Project,
  options: UpOptions & { readonly adoption: Adoption | undefined } & Readonly<
      Record<"selected" | "renewing", ReadonlySet<string>>
    >,
): Promise<ResolvedProject> {
  const { selected } = options;
  const existing = await listStackObjects<Service>(context.client, "services", written.name);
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
  const adopted = options.adoption?.compose.containers;
  const running = adopted && (await keepRunningImages(context, paths.project, adopted));
  const images = await prepareImages(context, running?.project ?? paths.project, {
    ...held.record,
    ...options,
    ...known,
    ...(running && { recorded: running.recorded, pull: undefined }),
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
