import { ownerOf } from "../up/pre-start-jobs.ts";
import type { Service } from "../../../../cli/engine-api/service.ts";
import { serviceKeyOf } from "../../../../model/labels/stack-labels.ts";
import type { NamedModel } from "./project-service.ts";

/** Returns the name that a stack's service has in the Compose files. */
export function composeNameOf(stack: string, { Spec: spec }: Service): string {
  return serviceKeyOf(stack, spec.Name ?? "", spec.Labels);
}

export function isJobService({ Spec: { Mode: mode } }: Pick<Service, "Spec">): boolean {
  return (mode?.ReplicatedJob ?? mode?.GlobalJob) !== undefined;
}

/** True if the files do not define the service. One that a profile disables is no orphan. */
export function isOrphan({ name, model }: NamedModel, service: Service): boolean {
  const key = composeNameOf(name, service);
  return ![key, ownerOf(key)].some(
    (each) => model.services.has(each) || model.disabledServices.has(each),
  );
}

export function isDisabled({ name, model }: NamedModel, service: Service): boolean {
  return model.disabledServices.has(ownerOf(composeNameOf(name, service)));
}

export function orphanNotes(project: NamedModel, existing: readonly Service[]): readonly string[] {
  const keys = existing.flatMap((each) =>
    isOrphan(project, each) ? composeNameOf(project.name, each) : [],
  );
  const note = `Keeping services that are not in the files (${keys.sort().join(", ")}): use --remove-orphans to remove them`;
  return keys.length > 0 ? [note] : [];
}
