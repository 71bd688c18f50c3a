import { nearest } from "../../../base/notation/nearest.ts";
import { refuse, type CommandContext } from "../../../cli/command.ts";
import { isJob, withLifecycles } from "../../core/up/lifecycle.ts";
import { withDependencies, type Services } from "../../core/up/order.ts";
import { ownerOf, withPreStartJobs } from "../../core/up/pre-start-jobs.ts";
import type { Service } from "../../../cli/engine-api/service.ts";
import { checkStack } from "../stack/check-stack.ts";
import { prepareStack, removeOldVersions } from "../stack/stack-objects.ts";
import { buildProject } from "../../../images/cli/build-project.ts";
import { planPaths } from "./plan-paths.ts";
import type { Project } from "../files/read-project.ts";
import { withSeccompProfiles } from "../files/seccomp-profiles.ts";
import { checkExisting } from "./check-existing.ts";
import { checkComposeContainers, removeComposeNetworks } from "./docker-compose.ts";
import { withImageVolumes } from "./image-volumes.ts";
import { isJobService, isOrphan, keyOf, warnOfOrphans } from "./project-services.ts";
import {
  anonymousVolumesOf,
  mountsAny,
  removeVolumes,
  existingVolumes,
} from "./project-volumes.ts";
import { rollOut, type RolloutOptions } from "./rollout.ts";
import { colocateVolumeUsers } from "./shared-volumes.ts";
import { removalOf } from "../../../plans/cli/plan-removal.ts";
import { planStack } from "../../../plans/cli/plan-stack.ts";
import { projectChanges } from "../../../plans/cli/plan-project.ts";

export interface UpOptions extends RolloutOptions {
  /** Names of the services to deploy. Empty for all. */
  readonly services: readonly string[];
  readonly noBuild: boolean;
  readonly noDeps: boolean;
  readonly removeOrphans: boolean;
  readonly renewAnonVolumes: boolean;
  /** Prints the changes instead of making them. */
  readonly plan?: boolean;
}

/** Deploys a project as a stack, in dependency order. Resolves when its services are ready. */
export async function upProject(
  context: CommandContext,
  written: Project,
  options: UpOptions,
): Promise<void> {
  const selected = selectServices(written, options);
  await checkComposeContainers(context, written.name);
  await checkExisting(context.client, written, selected);

  // These steps see all services, so that a spec does not depend on which of them are selected.
  const paths = await planPaths(context, await withSeccompProfiles(context, written));
  let project = await buildProject(context, paths.project, { ...options, selected });
  project = await withImageVolumes(context, project, { ...options, written, selected });
  project = withServices(project, withLifecycles(withPreStartJobs(project.model.services)));
  project = await colocateVolumeUsers(context, project);

  const deployed = new Map(
    [...project.model.services].filter(([key]) => selected.has(ownerOf(key)) || selected.has(key)),
  );
  const renewed = options.renewAnonVolumes ? anonymousVolumesOf(deployed) : new Set<string>();
  const isReplaced = (service: Service): boolean => {
    if (mountsAny(service, renewed)) return true;
    const key = keyOf(written.name, service);
    const next = deployed.get(key);
    // A service cannot become a job, or the reverse. A step can have left the files.
    return next ? isJob(next) !== isJobService(service) : selected.has(ownerOf(key));
  };
  const checked = await checkStack(context, written.name, withServices(project, deployed), {
    isRemoved: (each) => isReplaced(each) || (options.removeOrphans && isOrphan(written, each)),
    withRegistryAuth: options.withRegistryAuth,
  });
  if (!options.removeOrphans) warnOfOrphans(context, written, checked.existing);
  if (options.plan === true) {
    return planStack(context, checked, {
      changesOf: (inputs) => projectChanges(context, { ...checked, ...inputs }, deployed, options),
      prune: options.removeOrphans,
      nodes: await paths.nodeChanges(),
      objects: (await existingVolumes(context, renewed)).map((name) => removalOf("volume", name)),
    });
  }
  await paths.apply();
  await removeComposeNetworks(context, checked.planned);
  const prepared = await prepareStack(context, checked);
  await removeVolumes(context, renewed);
  await rollOut(context, prepared, deployed, options);
  await removeOldVersions(context, prepared, options.removeOrphans);
}

function withServices(project: Project, services: Services): Project {
  return { ...project, model: { ...project.model, services } };
}

function selectServices({ model }: Project, options: UpOptions): ReadonlySet<string> {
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
