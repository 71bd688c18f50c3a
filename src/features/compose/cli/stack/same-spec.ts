import { ApiError } from "../../../../api/api-error.ts";
import { containerSpec } from "../../../../api/json/service-spec/container-json.ts";
import { stringifyJson } from "../../../../base/json.ts";
import { deepEqual } from "../../../../base/object/deep-equal.ts";
import { isEquivalentContainer } from "../../../../model/task/equivalent-container.ts";
import type { PortConfig } from "../../../../cli/engine-api/network.ts";
import type { ServiceSpec, UpdateConfig } from "../../../../cli/engine-api/service.ts";
import { isRecord } from "../../../../base/object/is-record.ts";

/** Compares specs after applying the daemon's defaults and replacing network IDs with names. */
export function isSameSpec(
  one: ServiceSpec,
  other: ServiceSpec,
  namesOfNetworks: ReadonlyMap<string, string>,
): boolean {
  const [first, second] = [one, other].map((spec) =>
    stringifyJson(withoutEmpty(withDefaults(spec, namesOfNetworks))),
  );
  return (
    first === second &&
    deepEqual(one.Labels ?? {}, other.Labels ?? {}) &&
    hasSameContainer(one, other)
  );
}

export function hasSameContainer(one: ServiceSpec, other: ServiceSpec): boolean {
  try {
    return isEquivalentContainer(
      containerSpec.read(one.TaskTemplate.ContainerSpec ?? {}, ""),
      containerSpec.read(other.TaskTemplate.ContainerSpec ?? {}, ""),
    );
  } catch (error) {
    if (error instanceof ApiError) return false; // A newer daemon can store values unknown here.
    throw error;
  }
}

function withDefaults(spec: ServiceSpec, namesOfNetworks: ReadonlyMap<string, string>): unknown {
  const { TaskTemplate: task, Mode: mode, EndpointSpec: endpoint, ...rest } = spec;
  const {
    Runtime: _runtime,
    ContainerSpec: _container,
    RestartPolicy: restart,
    ...template
  } = task;
  const networks = (task.Networks ?? []).map((network) => ({
    ...network,
    Target: namesOfNetworks.get(network.Target) ?? network.Target,
  }));
  const replicated = mode?.Replicated && { Replicas: mode.Replicated.Replicas ?? 1 };
  const { MaxConcurrent = 1, TotalCompletions = MaxConcurrent } = mode?.ReplicatedJob ?? {};
  const job = mode?.ReplicatedJob && { MaxConcurrent, TotalCompletions };
  return {
    ...rest,
    UpdateConfig: policyWithDefaults(spec.UpdateConfig),
    RollbackConfig: policyWithDefaults(spec.RollbackConfig),
    TaskTemplate: {
      ...template,
      Networks: networks,
      // Compared as text, so that zero is not treated as unset.
      Swap: [task.Resources?.SwapBytes, task.Resources?.MemorySwappiness].join(),
      RestartPolicy: restart && {
        ...restart,
        Condition: restart.Condition ?? "any",
        // Compared as text, so that a zero delay is not treated as unset.
        Delay: restart.Delay?.toString(),
      },
    },
    // Compare as a string, because empty objects such as `Global: {}` are significant.
    Mode: stringifyJson(replicated ?? job ?? mode),
    EndpointSpec: {
      Mode: endpoint?.Mode ?? "vip",
      Ports: (endpoint?.Ports ?? []).map(portWithDefaults),
    },
  };
}

/** Source: docker, daemon/cluster/convert. */
function policyWithDefaults(policy: UpdateConfig | undefined): UpdateConfig | undefined {
  return (
    policy && {
      ...policy,
      FailureAction: policy.FailureAction ?? "pause",
      Order: policy.Order === "" ? "stop-first" : policy.Order,
      // The daemon stores this as a 32-bit float.
      MaxFailureRatio: Math.fround(policy.MaxFailureRatio),
    }
  );
}

function portWithDefaults(port: PortConfig): PortConfig {
  return { ...port, Protocol: port.Protocol ?? "tcp", PublishMode: port.PublishMode ?? "ingress" };
}

export function withoutEmpty(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(withoutEmpty);
  if (!isRecord(value)) return value;
  const entries = Object.entries(value)
    .map(([key, each]) => [key, withoutEmpty(each)] as const)
    .filter(([, each]) => !isEmpty(each))
    .sort(([a], [b]) => (a < b ? -1 : 1));
  return Object.fromEntries(entries);
}

function isEmpty(value: unknown): boolean {
  if (typeof value === "object" && value !== null) return Object.keys(value).length === 0;
  return value === undefined || value === null || value === "" || value === 0;
}
