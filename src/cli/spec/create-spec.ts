import { omitUndefined } from "../../base/object/omit-undefined.ts";
import { err, ok, type Result } from "../../base/result.ts";
import type { Labels } from "../engine-api/common.ts";
import type { ContainerSpec } from "../engine-api/container.ts";
import type { ServiceSpec } from "../engine-api/service.ts";
import type { Placement, TaskSpec } from "../engine-api/task.ts";
import type { FlagValues } from "../flags/parse-flags.ts";
import type { CREATE_FLAGS } from "../flags/service-create-flags.ts";
import { withLabelFlags } from "../flags/label-flags.ts";
import { newCapabilities } from "./capabilities.ts";
import { changedUlimits } from "./changed-lists.ts";
import { withDefaultTag } from "./spec-image.ts";
import { newMode } from "./mode.ts";
import { healthcheck, resources, restartPolicy, rollbackPolicy, updatePolicy } from "./policies.ts";
import { labelPorts } from "./publish-labels.ts";
import { hasTrigger } from "../../model/task/service-mode.ts";

export type CreateFlags = FlagValues<typeof CREATE_FLAGS>;

export interface CreateRequest {
  readonly flags: CreateFlags;
  readonly image: string;
  readonly args: readonly string[];
  /** Container variables, with env files and inherited values already resolved. */
  readonly environment: readonly string[];
}

/** Builds the same spec that the Docker CLI sends for these flags. */
export function newServiceSpec(request: CreateRequest): Result<ServiceSpec, string> {
  const { flags } = request;
  const isScheduled = hasTrigger(withLabelFlags(labelsOf(flags.label ?? []), flags));
  const mode = newMode(isScheduled ? { ...flags, mode: flags.mode ?? "replicated-job" } : flags);
  if (!mode.ok) return mode;
  const container = containerSpec(request);
  if (!container.ok) return container;

  const update = updatePolicy(flags, undefined);
  const rollback = rollbackPolicy(flags, undefined);
  if ((update ?? rollback) && (mode.value.ReplicatedJob ?? mode.value.GlobalJob)) {
    return err(
      "--update-* and --rollback-* cannot be used with jobs: a job is never updated task by task",
    );
  }
  const requested = (flags.publish ?? []).flat();
  const labelled = labelPorts(requested, labelsOf(flags.label ?? []), { kept: requested });
  if (!labelled.ok) return labelled;
  const { ports, labels } = labelled.value;
  return ok({
    ...(flags.name !== undefined && { Name: flags.name }),
    Labels: withLabelFlags(labels, flags),
    TaskTemplate: taskSpec(flags, container.value),
    Mode: mode.value,
    ...omitUndefined({ UpdateConfig: update, RollbackConfig: rollback }),
    EndpointSpec: {
      Mode: flags.endpointMode ?? "vip",
      ...(ports.length > 0 && { Ports: ports }),
    },
  });
}

function taskSpec(flags: CreateFlags, container: ContainerSpec): TaskSpec {
  return {
    ContainerSpec: container,
    Resources: newResources(flags),
    ...omitUndefined({ RestartPolicy: restartPolicy(flags, undefined) }),
    Placement: placement(flags),
    ...(flags.logDriver !== undefined && {
      LogDriver: { Name: flags.logDriver, ...nonEmpty({ Options: labelsOf(flags.logOpt ?? []) }) },
    }),
    ForceUpdate: 0,
  };
}

function containerSpec(request: CreateRequest): Result<ContainerSpec, string> {
  const { flags, image, args, environment } = request;
  const health = healthcheck(flags, undefined);
  if (!health.ok) return health;
  return ok({
    Image: withDefaultTag(image),
    ...nonEmpty({
      Labels: labelsOf(flags.containerLabel ?? []),
      Command: flags.entrypoint ?? [],
      Args: args,
      Env: environment,
      Mounts: flags.mount ?? [],
      Groups: flags.group ?? [],
      Hosts: flags.host ?? [],
      Sysctls: labelsOf(flags.sysctl ?? []),
      Ulimits: changedUlimits([], flags.ulimit),
      ...newCapabilities(flags.capAdd, flags.capDrop),
    }),
    ...omitUndefined({
      Hostname: flags.hostname,
      Dir: flags.workdir,
      User: flags.user,
      StopSignal: flags.stopSignal,
      Isolation: flags.isolation,
      OomScoreAdj: flags.oomScoreAdj,
      StopGracePeriod: flags.stopGracePeriod,
      Healthcheck: health.value,
    }),
    ...(flags.tty === true && { TTY: true }),
    ...(flags.readOnly === true && { ReadOnly: true }),
    Init: flags.init ?? false,
    DNSConfig: nonEmpty({
      Nameservers: flags.dns ?? [],
      Search: flags.dnsSearch ?? [],
      Options: flags.dnsOption ?? [],
    }),
  });
}

function newResources(flags: CreateFlags): NonNullable<TaskSpec["Resources"]> {
  const { Limits: limits = {}, Reservations: reservations } = resources(flags);
  const generic = nonEmpty({ GenericResources: flags.genericResource ?? [] });
  return { Limits: limits, Reservations: { ...reservations, ...generic } };
}

function placement(flags: CreateFlags): Placement {
  const preferences = (flags.placementPref ?? []).map((SpreadDescriptor) => ({
    Spread: { SpreadDescriptor },
  }));
  return {
    ...nonEmpty({ Constraints: flags.constraint ?? [], Preferences: preferences }),
    ...(flags.replicasMaxPerNode && { MaxReplicas: flags.replicasMaxPerNode }),
  };
}

/** The last value of a repeated key wins. */
export function labelsOf(pairs: readonly (readonly [key: string, value: string])[]): Labels {
  return Object.fromEntries(pairs);
}

/** Omits empty lists and maps. */
export function nonEmpty<T extends object>(values: T): Partial<T> {
  const entries = Object.entries(values).filter(
    ([, value]) => Object.keys(value as object).length > 0, // Lists and maps only.
  );
  return Object.fromEntries(entries) as Partial<T>;
}
