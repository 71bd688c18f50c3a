import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { nearest } from "../../../base/notation/nearest.ts";
import { refuse, type CommandContext } from "../../command.ts";
import { isJob, withLifecycles } from "../../compose/rollout/lifecycle.ts";
import { withDependencies, type Services } from "../../compose/rollout/order.ts";
import { ownerOf, withPreStartJobs } from "../../compose/rollout/pre-start-jobs.ts";
import type { Labels } from "../../engine-api/common.ts";
import type { Service } from "../../engine-api/service.ts";
import { filterQuery } from "../../flags/filter-flag.ts";
import { checkStack } from "../deploy/check-stack.ts";
import { prepareStack, removeOldVersions } from "../deploy/stack-objects.ts";
import type { Project } from "../project/read-project.ts";
import { isJobService, isOrphan, keyOf, warnOfOrphans } from "./project-services.ts";
import { rollOut, type RolloutOptions } from "./rollout.ts";
import { colocateVolumeUsers } from "./shared-volumes.ts";

export interface UpOptions extends RolloutOptions {
  /** Names of the services to deploy. Empty for all. */
  readonly services: readonly string[];
  readonly noDeps: boolean;
  readonly removeOrphans: boolean;
}

/** Deploys a project as a stack, in dependency order. Resolves when its services are ready. */
export async function upProject(
  context: CommandContext,
  written: Project,
  options: UpOptions,
): Promise<void> {
  const selected = selectServices(written, options);
  await refuseBesideCompose(context, written.name);

  // These steps see all services, so that a spec does not depend on which of them are selected.
  let project = written;
  project = withServices(project, withLifecycles(withPreStartJobs(project.model.services)));
  project = await colocateVolumeUsers(context, project);

  const deployed = new Map(
    [...project.model.services].filter(([key]) => selected.has(ownerOf(key)) || selected.has(key)),
  );
  const isReplaced = (service: Service): boolean => {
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
  const prepared = await prepareStack(context, checked);
  await rollOut(context, prepared, deployed, options);
  await removeOldVersions(context, prepared, options.removeOrphans);
}

function withServices(project: Project, services: Services): Project {
  return { ...project, model: { ...project.model, services } };
}

function selectServices({ model }: Project, options: UpOptions): ReadonlySet<string> {
  const all = [...model.services.keys()];
  for (const name of options.services.filter((each) => !all.includes(each))) {
    if (model.disabledServices.has(name)) {
      refuse(`service ${name} is disabled: enable one of its profiles with --profile`);
    }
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

interface ContainerSummary {
  readonly Names: readonly string[];
  readonly Labels: Labels;
}

/** Both would write to the same volumes. Only the engine of the connected node can be asked. */
async function refuseBesideCompose({ client }: CommandContext, project: string): Promise<void> {
  const filters = filterQuery([["label", `com.docker.compose.project=${project}`]]);
  const running = await client.get<ContainerSummary[]>("/containers/json", { filters });
  const names = running
    // A task inherits the project's label from an image that docker compose has built.
    .filter(({ Labels: labels }) => labels[STACK_LABEL] === undefined)
    .map(({ Names: [name = ""] }) => name.replace(/^\//, ""));
  if (names.length === 0) return;
  refuse(
    `project ${project} is running under docker compose (${names.sort().join(", ")}): ` +
      "stop it with 'docker compose down', without -v, and its volumes will be used",
  );
}
