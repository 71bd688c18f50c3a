import { increment } from "../../base/integer.ts";
import { omitUndefined } from "../../base/object/omit-undefined.ts";
import { err, ok, type Result } from "../../base/result.ts";
import { LABELS } from "../../model/labels/table.ts";
import type { ContainerSpec } from "../engine-api/container.ts";
import type { EndpointSpec, ServiceMode, ServiceSpec } from "../engine-api/service.ts";
import type { Placement, TaskSpec } from "../engine-api/task.ts";
import type { FlagValues } from "../flags/parse-flags.ts";
import type { UPDATE_FLAGS } from "../flags/service-update-flags.ts";
import { withLabelFlags } from "../flags/label-flags.ts";
import type { CliEnvironment } from "../cli-environment.ts";
import { changedCapabilities } from "./capabilities.ts";
import {
  changedDns,
  changedGenericResources,
  changedHosts,
  changedLabels,
  changedMounts,
  changedPorts,
  changedPreferences,
  changedStrings,
  changedUlimits,
  normalizeConstraint,
} from "./changed-lists.ts";
import { labelsOf, nonEmpty } from "./create-spec.ts";
import { changedEnvironment } from "./environment.ts";
import { withDefaultTag } from "./spec-image.ts";
import { healthcheck, resources, restartPolicy, rollbackPolicy, updatePolicy } from "./policies.ts";
import { labelPorts, type LabelledPorts } from "./publish-labels.ts";

export type UpdateFlags = FlagValues<typeof UPDATE_FLAGS>;

/** Applies update flags to a spec. All other fields are preserved, including unknown ones. */
export function changedServiceSpec(
  current: ServiceSpec,
  flags: UpdateFlags,
  env: CliEnvironment["env"],
): Result<ServiceSpec, string> {
  const task = changedTask(current.TaskTemplate, flags, env);
  if (!task.ok) return task;
  const mode = changedMode(current.Mode ?? {}, flags);
  if (!mode.ok) return mode;
  const published = changedPublication(current, flags);
  if (published && !published.ok) return published;
  const labels = withChosenPause(published?.value.labels ?? current.Labels, flags);
  return ok({
    ...current,
    ...omitUndefined({
      Labels: withLabelFlags(changedLabels(labels, flags.labelAdd, flags.labelRm), flags),
      UpdateConfig: updatePolicy(flags, current.UpdateConfig),
      RollbackConfig: rollbackPolicy(flags, current.RollbackConfig),
      EndpointSpec: changedEndpoint(current.EndpointSpec, flags, published?.value.ports),
    }),
    TaskTemplate: task.value,
    Mode: mode.value,
  });
}

/** A project's service otherwise counts "pause" as no choice, and is rolled back if its site breaks. */
function withChosenPause(labels: ServiceSpec["Labels"], flags: UpdateFlags): ServiceSpec["Labels"] {
  const isChosen = flags.updateFailureAction === "pause" && LABELS.composeService.isSet(labels);
  return isChosen ? { ...labels, [LABELS.composePause.key]: "true" } : labels;
}

function changedTask(
  current: TaskSpec,
  flags: UpdateFlags,
  env: CliEnvironment["env"],
): Result<TaskSpec, string> {
  const container = changedContainer(current.ContainerSpec ?? {}, flags, env);
  if (!container.ok) return container;
  const { logDriver = "", logOpt = [], force = false } = flags;
  return ok({
    ...current,
    ContainerSpec: container.value,
    ...omitUndefined({
      Resources: changedResources(current.Resources, flags),
      RestartPolicy: restartPolicy(flags, current.RestartPolicy),
      Placement: changedPlacement(current.Placement, flags),
    }),
    ...(logDriver !== "" && {
      LogDriver: { Name: logDriver, ...nonEmpty({ Options: labelsOf(logOpt) }) },
    }),
    ForceUpdate: force ? increment(current.ForceUpdate ?? 0) : (current.ForceUpdate ?? 0),
  });
}

function changedContainer(
  current: ContainerSpec,
  flags: UpdateFlags,
  env: CliEnvironment["env"],
): Result<ContainerSpec, string> {
  const health = healthcheck(flags, current.Healthcheck);
  if (!health.ok) return health;
  const { image, envAdd = [], envRm = [] } = flags;
  return ok({
    ...current,
    ...omitUndefined({
      Image: image === undefined ? undefined : withDefaultTag(image),
      Labels: changedLabels(current.Labels, flags.containerLabelAdd, flags.containerLabelRm),
      Args: flags.args,
      Command: flags.entrypoint,
      Env:
        envAdd.length + envRm.length === 0
          ? undefined
          : changedEnvironment(current.Env ?? [], envAdd, envRm, env),
      Mounts:
        (flags.mountAdd ?? flags.mountRm)
          ? changedMounts(current.Mounts, flags.mountAdd, flags.mountRm)
          : undefined,
      Dir: flags.workdir,
      User: flags.user,
      Hostname: flags.hostname,
      TTY: flags.tty,
      ReadOnly: flags.readOnly,
      Init: flags.init,
      StopSignal: flags.stopSignal,
      StopGracePeriod: flags.stopGracePeriod,
      Healthcheck: health.value,
      Isolation: flags.isolation,
      OomScoreAdj: flags.oomScoreAdj,
    }),
    ...changedRuntimeOptions(current, flags),
  });
}

function changedRuntimeOptions(current: ContainerSpec, flags: UpdateFlags): ContainerSpec {
  const { capAdd, capDrop, groupAdd, groupRm, hostAdd, hostRm } = flags;
  const { sysctlAdd, sysctlRm, ulimitAdd, ulimitRm } = flags;
  return {
    ...((capAdd ?? capDrop) && changedCapabilities(current, capAdd, capDrop)),
    ...((groupAdd ?? groupRm) && { Groups: changedStrings(current.Groups, groupAdd, groupRm) }),
    ...((hostAdd ?? hostRm) && { Hosts: changedHosts(current.Hosts, hostAdd, hostRm) }),
    ...((sysctlAdd ?? sysctlRm) && {
      Sysctls: changedLabels(current.Sysctls, sysctlAdd, sysctlRm) ?? {},
    }),
    ...((ulimitAdd ?? ulimitRm) && {
      Ulimits: changedUlimits(current.Ulimits, ulimitAdd, ulimitRm),
    }),
    DNSConfig: changedDns(current.DNSConfig ?? {}, flags),
  };
}

function changedPlacement(
  current: Placement | undefined,
  flags: UpdateFlags,
): Placement | undefined {
  const { constraintAdd, constraintRm, placementPrefAdd, placementPrefRm, replicasMaxPerNode } =
    flags;
  const change = omitUndefined({
    Constraints:
      (constraintAdd ?? constraintRm)
        ? changedStrings(current?.Constraints, constraintAdd, constraintRm, normalizeConstraint)
        : undefined,
    Preferences:
      (placementPrefAdd ?? placementPrefRm)
        ? changedPreferences(current?.Preferences, placementPrefAdd, placementPrefRm)
        : undefined,
    MaxReplicas: replicasMaxPerNode,
  });
  return Object.keys(change).length === 0 ? current : { ...current, ...change };
}

function changedMode(current: ServiceMode, flags: UpdateFlags): Result<ServiceMode, string> {
  const { replicas, maxConcurrent } = flags;
  if (current.ReplicatedJob) {
    const change = omitUndefined({ TotalCompletions: replicas, MaxConcurrent: maxConcurrent });
    return ok({ ReplicatedJob: { ...current.ReplicatedJob, ...change } });
  }
  if (maxConcurrent !== undefined) {
    return err("--max-concurrent can only be used with a service in replicated-job mode");
  }
  if (replicas === undefined) return ok(current);
  if (!current.Replicated) {
    return err("--replicas can only be used with a service in replicated or replicated-job mode");
  }
  return ok({ Replicated: { ...current.Replicated, Replicas: replicas } });
}

/** Undefined if no port changes. A port that is added again without an address keeps its addresses. */
function changedPublication(
  { Labels: labels = {}, EndpointSpec: endpoint }: ServiceSpec,
  { publishAdd, publishRm }: UpdateFlags,
): Result<LabelledPorts, string> | undefined {
  if (!(publishAdd ?? publishRm)) return undefined;
  const kept = changedPorts(endpoint?.Ports, [], publishRm?.flat());
  const keptSet = new Set(kept);
  const removed = (endpoint?.Ports ?? []).filter((port) => !keptSet.has(port));
  const added = labelPorts(publishAdd?.flat() ?? [], labels, { kept, removed });
  return added.ok ? ok({ ...added.value, ports: changedPorts(kept, added.value.ports) }) : added;
}

function changedEndpoint(
  current: EndpointSpec | undefined,
  flags: UpdateFlags,
  ports: EndpointSpec["Ports"],
): EndpointSpec | undefined {
  const change = omitUndefined({ Mode: flags.endpointMode, Ports: ports });
  return Object.keys(change).length === 0 ? current : { ...current, ...change };
}

function changedResources(
  current: TaskSpec["Resources"],
  flags: UpdateFlags,
): TaskSpec["Resources"] {
  const { limitCpu, limitMemory, limitPids, reserveCpu, reserveMemory } = flags;
  const { genericResourceAdd: added, genericResourceRm: removed } = flags;
  const amounts = [limitCpu, limitMemory, limitPids, reserveCpu, reserveMemory];
  if (!(added ?? removed) && amounts.every((amount) => amount === undefined)) return current;

  const changed = resources(flags, current);
  if (!(added ?? removed)) return changed;
  const generic = current?.Reservations?.GenericResources;
  const GenericResources = changedGenericResources(generic, added, removed);
  return { ...changed, Reservations: { ...changed.Reservations, GenericResources } };
}
