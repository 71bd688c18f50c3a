import type { CommandContext } from "../../../../cli/command.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import type { Project } from "../files/read-project.ts";
import { serviceKeyOf } from "../../../../model/labels/stack-labels.ts";

/** Returns the name that a stack's service has in the Compose files. */
export function composeNameOf(stack: string, { Spec: spec }: Service): string {
  return serviceKeyOf(stack, spec.Name ?? "", spec.Labels);
}

export function isJobService({ Spec: { Mode: mode } }: Pick<Service, "Spec">): boolean {
  return (mode?.ReplicatedJob ?? mode?.GlobalJob) !== undefined;
}

/** True if the files do not define the service. One that a profile disables is no orphan. */
export function isOrphan({ name, model }: Project, service: Service): boolean {
  const key = composeNameOf(name, service);
  return ![key, ownerOf(key)].some(
    (each) => model.services.has(each) || model.disabledServices.has(each),
  );
}

export function isDisabled({ name, model }: Project, service: Service): boolean {
  return model.disabledServices.has(ownerOf(composeNameOf(name, service)));
}

export function warnOfOrphans(
  { stderr }: CommandContext,
  project: Project,
  existing: readonly Service[],
): void {
  const keys = existing
    .filter((each) => isOrphan(project, each))
    .map((each) => composeNameOf(project.name, each));
  if (keys.length === 0) return;
  stderr.write(
    `Keeping services that are not in the files (${keys.sort().join(", ")}): ` +
      "use --remove-orphans to remove them\n",
  );
}
