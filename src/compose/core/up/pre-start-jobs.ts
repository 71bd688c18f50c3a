import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import { LABELS } from "../../../model/labels/table.ts";
import type { VolumeUse } from "../fields/read-volume.ts";
import { keyAt } from "../fields/read.ts";
import type { Dependency } from "../project/depends-on.ts";
import type { PreStartStep } from "../project/pre-start.ts";
import type { ProjectModel, ProjectService } from "../project/project-service.ts";
import type { Report } from "../report.ts";
import type { Services } from "./order.ts";
import { serviceLabelsOf } from "./service-labels.ts";

/** Container labels that complete the description of the mounts. */
const MOUNT_LABELS = [LABELS.archives.key, LABELS.directories.key, LABELS.sentFiles.key];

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

/**
 * As in Compose, a step shares its service's environment, networks and mounts. It has none of the
 * service's names, ports or labels, so it gets no traffic, and none of its limits or privileges.
 */
function stepService(service: ProjectService, step: PreStartStep): ProjectService {
  const { at, command, image = service.image, user, working_dir: folder, privileged } = step;
  const { secrets, configs, pull_policy: pullPolicy, deploy } = service;
  const volumeSetting = LABELS.volumes.find(serviceLabelsOf(service));
  const labels = [...(service.labels ?? [])].filter(([key]) => MOUNT_LABELS.includes(key));
  return {
    at,
    ...omitUndefined({ command, image, user, working_dir: folder }),
    ...omitUndefined({ secrets, configs, pull_policy: pullPolicy }),
    environment: new Map([...(service.environment ?? []), ...(step.environment ?? [])]),
    networks: new Map(
      [...(service.networks ?? [])].map(([key, use]) => [key, { ...use, aliases: [] }]),
    ),
    volumes: (service.volumes ?? []).map(withFirstSlot),
    ...(labels.length > 0 && { labels: new Map(labels) }),
    "x-skein": {
      ...(privileged === true && { [LABELS.privileged.key]: "true" }),
      ...(volumeSetting !== undefined && { [LABELS.volumes.key]: volumeSetting }),
    },
    deploy: { at, mode: "replicated-job", ...omitUndefined({ placement: deploy?.placement }) },
  };
}

/** A job has its own slots, but must prepare the volume of the service's first replica. */
function withFirstSlot(use: VolumeUse): VolumeUse {
  return use.source === undefined
    ? use
    : { ...use, source: use.source.replace("{{.Task.Slot}}", "1") };
}
