import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import { keyAt } from "../fields/read.ts";
import type { Dependency } from "../project/depends-on.ts";
import type { PreStartStep } from "../project/pre-start.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import type { Services } from "./order.ts";

/** Returns the service that a step's job belongs to, or the name itself if it is not such a job. */
export function ownerOf(name: string): string {
  return name.replace(/-pre-start-\d+$/, "");
}

function jobName(service: string, index: number): string {
  return `${service}-pre-start-${index + 1}`;
}

export function checkPreStart({ services, disabledServices }: ProjectModel, report: Report): void {
  for (const [name, service] of services) {
    const owner = ownerOf(name);
    if (owner !== name && (services.has(owner) || disabledServices.has(owner))) {
      const message = `this name is reserved for a pre_start step of ${owner}: rename the service`;
      report.error(service.at, `services.${name}`, message);
    }
    for (const [index, step] of (service.pre_start ?? []).entries()) {
      if (step.per_replica !== true) continue;
      const message = "a step runs once for all replicas: move this one into the entrypoint";
      const path = `services.${name}.pre_start.${index}.per_replica`;
      report.error(keyAt(step, "per_replica"), path, message);
    }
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

/** A step shares its service's data and networks, but not its names, ports or labels: it must get no traffic. */
function stepService(service: ProjectService, step: PreStartStep): ProjectService {
  const {
    command: _command,
    entrypoint: _entrypoint,
    hostname: _hostname,
    ports: _ports,
    pre_start: _steps,
    read_only: _readOnly,
    restart: _restart,
    ...shared
  } = service;
  const { at, command, image, user, working_dir: folder, environment = [] } = step;
  const { placement, resources } = service.deploy ?? {};
  return {
    ...shared,
    ...omitUndefined({ command, image, user, working_dir: folder }),
    at,
    environment: new Map([...(service.environment ?? []), ...environment]),
    labels: new Map([...(service.labels ?? [])].filter(([key]) => key.startsWith("skein."))),
    networks: new Map(
      [...(service.networks ?? [])].map(([key, use]) => [key, { ...use, aliases: [] }]),
    ),
    deploy: { at, mode: "replicated-job", ...omitUndefined({ placement, resources }) },
  };
}
