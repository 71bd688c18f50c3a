import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import type { ContainerSpec, Mount } from "../../../../cli/engine-api/container.ts";
import type { ServiceSpec } from "../../../../cli/engine-api/service.ts";
import { changedEnvironment } from "../../../../cli/spec/environment.ts";
import type { LabelledPorts } from "../../../../cli/spec/publish-labels.ts";
import { withoutTemplates } from "../../core/project/process.ts";
import { anonymousVolumeName, templateOf } from "../../core/project/volumes.ts";
import type { Labels } from "../../../../model/labels/schema/label.ts";
import { IMAGE_LABEL, STACK_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS, usesContainerOptions } from "../../../../model/labels/table.ts";
import type { Streams } from "./attach.ts";

export interface OneOff extends Streams {
  readonly stack: string;
  /** The service in the files. */
  readonly key: string;
  /** The job, without the project's prefix. */
  readonly name: string;
  readonly command: readonly string[];
  readonly env: readonly string[];
  readonly detach?: boolean;
  readonly interactive?: boolean;
  readonly entrypoint?: readonly string[];
  readonly label?: readonly (readonly [string, string])[];
  readonly servicePorts?: boolean;
  readonly published?: LabelledPorts | undefined;
  /** They replace the service's mounts and files with the same targets. */
  readonly mounts?: readonly Mount[];
  readonly useAliases?: boolean;
  readonly user?: string;
  readonly workdir?: string;
  /** False if the files set none. One that `up` has chosen is the service's name, and would hide the service. */
  readonly hasHostname?: boolean;
  /** Node on which the service runs with its mounts. */
  readonly nodeId?: string | undefined;
}

/** Turns a service into a job that runs once, with its data but without its traffic. */
export function oneOffSpec(spec: ServiceSpec, run: OneOff): ServiceSpec {
  const { TaskTemplate: task } = spec;
  const { Constraints: constraints = [] } = task.Placement ?? {};
  // The scheduler finds such data, also if it moves before the job starts.
  const hasHome =
    LABELS.directories.isSet(task.ContainerSpec?.Labels) || LABELS.volumeGroup.isSet(spec.Labels);
  const isPinned = !hasHome || run.mounts?.some(({ Type: type }) => type === "bind") === true;
  const isKept = (key: string, value: string): boolean =>
    [STACK_LABEL, IMAGE_LABEL, LABELS.backupMethod.key].includes(key) ||
    key.startsWith(LABELS.volumes.key) ||
    usesContainerOptions({ [key]: value }) ||
    (run.servicePorts === true && LABELS.publish.matches(key));
  return {
    Name: serviceNameOf(run.stack, run.name),
    Labels: {
      ...filterLabels(spec.Labels, isKept),
      ...run.published?.labels,
      // Gives the volume a home.
      ...(run.mounts?.some(({ Type, Source }) => Type === "volume" && Source) === true && {
        [LABELS.sharedVolumes.key]: "true",
      }),
      [LABELS.oneOff.key]: run.detach === true ? "detached" : "attached",
    },
    Mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 1 } },
    ...(run.servicePorts === true && { EndpointSpec: { ...spec.EndpointSpec } }),
    ...(run.published && { EndpointSpec: { Ports: run.published.ports } }),
    TaskTemplate: {
      ...task,
      ContainerSpec: containerOf(spec, run),
      RestartPolicy: { Condition: "none" },
      // The node may have no room for a second reservation of the service's size.
      Resources: {
        ...task.Resources,
        Reservations: { ...task.Resources?.Reservations, NanoCPUs: 0, MemoryBytes: 0 },
      },
      Placement: {
        ...task.Placement,
        Constraints: [
          ...constraints,
          ...(run.nodeId && isPinned ? [`node.id==${run.nodeId}`] : []),
        ],
      },
      Networks: (task.Networks ?? []).map((network) =>
        run.useAliases === true ? network : { ...network, Aliases: [] },
      ),
      // A dump would also fill the node's disk, in a log that is removed with the job.
      ...(run.detach !== true && !run.hasTty && { LogDriver: { Name: "none" } }),
    },
  };
}

function containerOf(
  { Name: name = "", Mode: mode, TaskTemplate: task }: ServiceSpec,
  run: OneOff,
): ContainerSpec {
  const { ContainerSpec: container = {} } = task;
  const { entrypoint, command, mounts = [] } = run;
  const isFree = (target?: string): boolean => mounts.every((each) => each.Target !== target);
  return {
    ...container,
    ...omitUndefined({ User: run.user, Dir: run.workdir }),
    ...(run.hasHostname === false && { Hostname: "" }),
    // The engine treats one empty word as no entrypoint.
    ...(entrypoint && { Command: entrypoint.length > 0 ? entrypoint : [""], Args: [] }),
    ...(command.length > 0 && { Args: command }),
    Env: changedEnvironment(container.Env ?? [], run.env.map(withoutTemplates), [], {}),
    // Other labels would make a proxy such as Traefik send requests to the job.
    Labels: {
      ...filterLabels(container.Labels, (key) => key === STACK_LABEL || key.startsWith("skein.")),
      ...Object.fromEntries(run.label ?? []),
    },
    Healthcheck: { Test: ["NONE"] },
    TTY: run.hasTty,
    // Also without a client, so that a detached shell keeps running.
    OpenStdin: run.interactive ?? true,
    Configs: (container.Configs ?? []).filter(({ File: file }) => isFree(file?.Name)),
    Secrets: (container.Secrets ?? []).filter(({ File: file }) => isFree(file?.Name)),
    Mounts: (container.Mounts ?? [])
      .filter((each) => isFree(each.Target))
      .concat(mounts)
      .map(({ Source: source = "", ...mount }) => {
        // As in Compose, anonymous volumes start empty. A job mounts its own without the template.
        const template = mode?.ReplicatedJob ? templateOf(source) : source;
        if (template === anonymousVolumeName(run.stack, run.key, mount.Target)) return mount;
        const Source = source.replace("{{.Task.Slot}}", "1").replace("{{.Service.Name}}", name);
        return { ...mount, Source };
      }),
  };
}

function filterLabels(
  labels: Labels | undefined,
  isKept: (key: string, value: string) => boolean,
): Labels {
  return Object.fromEntries(Object.entries(labels ?? {}).filter((entry) => isKept(...entry)));
}
