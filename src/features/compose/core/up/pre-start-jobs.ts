import { ownerOfStep } from "../../../../model/labels/stack-labels.ts";
import { keyAt } from "../fields/read.ts";
import type { Dependency } from "../project/depends-on.ts";
import type { PreStartStep } from "../project/pre-start.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import type { Services } from "./order.ts";
import { stepService } from "./step-service.ts";

export const ownerOf = ownerOfStep;

export function jobName(service: string, index: number): string {
  return `${service}-pre-start-${index + 1}`;
}

export function checkPreStart(model: ProjectModel, report: Report): void {
  const { services, disabledServices } = model;
  for (const [name, service] of services) {
    const owner = ownerOf(name);
    if (owner !== name && (services.has(owner) || disabledServices.has(owner))) {
      const message = `this name is reserved for a pre_start step of ${owner}: rename the service`;
      report.error(service.at, `services.${name}`, message);
    }
    for (const [index, step] of (service.pre_start ?? []).entries())
      checkStep(model, step, `services.${name}.pre_start.${index}`, report);
  }
}

function checkStep(model: ProjectModel, step: PreStartStep, path: string, report: Report): void {
  if (step.per_replica === true) {
    const message = "a step runs once for all replicas: move this one into the entrypoint";
    report.undeployable(keyAt(step, "per_replica"), `${path}.per_replica`, message);
  }
  for (const { at, type, source = "" } of step.volumes ?? []) {
    if (type === "tmpfs" || (type === "volume" && model.volumes.has(source))) continue;
    const message =
      "a step's own mount must be one of the top-level volumes: add it there, or mount it in the service";
    report.undeployable(at, `${path}.volumes`, message);
  }
}

/** Turns each `pre_start` step into a service. The next step, or the owner, waits for it to complete. */
export function withPreStartJobs(services: Services): Services {
  const expanded = new Map<string, ProjectService>();
  for (const [name, service] of services) {
    let dependencies = service.depends_on ?? new Map<string, Dependency>();
    for (const [index, step] of (service.pre_start ?? []).entries()) {
      expanded.set(jobName(name, index), {
        ...stepService(service, step),
        depends_on: dependencies,
      });
      dependencies = new Map(service.depends_on).set(jobName(name, index), {
        at: step.at,
        condition: "service_completed_successfully",
        required: true,
        restart: true,
      });
    }
    expanded.set(name, { ...service, depends_on: dependencies });
  }
  return expanded;
}
