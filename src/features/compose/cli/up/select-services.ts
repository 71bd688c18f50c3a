import { nearest } from "../../../../base/notation/nearest.ts";
import { refuse } from "../../../../cli/command.ts";
import { withDependencies, type Services } from "../../core/up/order.ts";
import { ownerOf } from "../../core/up/pre-start-jobs.ts";
import type { Project } from "../files/read-project.ts";
import type { UpOptions } from "./up-options.ts";

/** Returns these services and their `pre_start` jobs. */
export function withSteps({ model }: Project, keys: ReadonlySet<string>): Services {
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
