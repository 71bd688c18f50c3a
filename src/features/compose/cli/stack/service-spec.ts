import { omitUndefined } from "../../../../base/object/omit-undefined.ts";
import type { Deploy } from "../../core/fields/read-deploy.ts";
import { NO_STANDBY } from "../../core/fields/read-labels.ts";
import type { ComposeService } from "../../core/fields/read-service.ts";
import { scopedName } from "../../core/model.ts";
import type { NetworkAttachment } from "../../../../cli/engine-api/network.ts";
import type { ServiceMode, ServiceSpec, UpdateConfig } from "../../../../cli/engine-api/service.ts";
import type { RestartPolicy, TaskSpec } from "../../../../cli/engine-api/task.ts";
import { nonEmpty } from "../../../../cli/spec/create-spec.ts";
import { containerSpec, type StackContext } from "./container-spec.ts";
import { stackLabels } from "./stack-labels.ts";
import { labelPorts, type LabelledPorts } from "../../../../cli/spec/publish-labels.ts";
import { ExitError } from "../../../../cli/exit.ts";
import { IMAGE_LABEL, serviceNameOf } from "../../../../model/labels/stack-labels.ts";
import { LABELS } from "../../../../model/labels/table.ts";

/** The engine's built-in networks, which do not support service aliases. */
const PREDEFINED = new Set(["host", "bridge", "none", "default"]);
const DEFAULT_NETWORK = "default";

/**
 * Builds the same spec that the Docker CLI sends for this Compose service.
 * Source: docker, cli/compose/convert/service.go.
 */
export function stackServiceSpec(
  name: string,
  service: ComposeService,
  context: StackContext,
): ServiceSpec {
  const { deploy, image = "" } = service;
  const { labels, ports } = stackPublication(context.stack, service);
  const { isProject } = context.model;
  return {
    Name: isProject ? serviceNameOf(context.stack, name) : `${context.stack}_${name}`,
    Labels: {
      ...labels,
      [IMAGE_LABEL]: image,
      ...(isProject && { [LABELS.composeService.key]: name }),
      ...(isProject && choosesVirtualIp(deploy) && { [LABELS.composeVirtualIp.key]: "true" }),
      ...(isProject && service.oom_score_adj === 0 && { [LABELS.composeOomZero.key]: "true" }),
      ...(isProject &&
        deploy?.update_config?.failure_action === "pause" && { [LABELS.composePause.key]: "true" }),
    },
    TaskTemplate: taskSpec(name, service, context),
    Mode: serviceMode(deploy),
    ...omitUndefined({
      UpdateConfig: updateConfig(deploy?.update_config),
      RollbackConfig: updateConfig(deploy?.rollback_config),
    }),
    EndpointSpec: omitUndefined({
      Mode: deploy?.endpoint_mode,
      Ports: ports.length > 0 ? ports : undefined,
    }),
  };
}

/** A spec cannot tell this choice from the default. */
function choosesVirtualIp({
  endpoint_mode: choice,
  mode = "replicated",
}: Partial<Deploy> = {}): boolean {
  return choice === "vip" && mode === "replicated";
}

function taskSpec(name: string, service: ComposeService, context: StackContext): TaskSpec {
  const { deploy, logging } = service;
  const { placement } = deploy ?? {};
  const preferences = (placement?.preferences ?? []).map(({ spread = "" }) => ({
    Spread: { SpreadDescriptor: spread },
  }));
  return {
    ContainerSpec: containerSpec(name, service, context),
    Resources: { ...resourcesOf(deploy), ...swapOf(service) },
    ...omitUndefined({ RestartPolicy: restartPolicy(service) }),
    Placement: {
      ...nonEmpty({ Constraints: placement?.constraints ?? [], Preferences: preferences }),
      ...omitUndefined({ MaxReplicas: placement?.max_replicas_per_node }),
    },
    ...(logging && {
      LogDriver: {
        ...omitUndefined({ Name: logging.driver }),
        ...nonEmpty({ Options: Object.fromEntries(logging.options ?? []) }),
      },
    }),
    Networks: networksOf(name, service, context),
    ForceUpdate: 0,
  };
}

/** A service without networks is attached to the stack's default network. */
function networksOf(
  name: string,
  { networks }: ComposeService,
  { stack, model, missingNetworks }: StackContext,
): readonly NetworkAttachment[] {
  const uses =
    networks && networks.size > 0 ? [...networks] : [[DEFAULT_NETWORK, undefined] as const];
  return uses
    .map(([key, use]) => {
      const network = model.networks.get(key);
      const target = network ? scopedName(stack, key, network) : `${stack}_${key}`;
      const aliases = [...(use?.aliases ?? []), ...(PREDEFINED.has(target) ? [] : [name])];
      return {
        Target: target,
        ...nonEmpty({ Aliases: aliases, DriverOpts: Object.fromEntries(use?.driver_opts ?? []) }),
      };
    })
    .filter(({ Target: target }) => !missingNetworks.has(target))
    .sort((a, b) => (a.Target < b.Target ? -1 : 1));
}

function serviceMode({ mode = "replicated", replicas }: Partial<Deploy> = {}): ServiceMode {
  switch (mode) {
    case "global":
      return { Global: {} };
    case "global-job":
      return { GlobalJob: {} };
    case "replicated-job":
      return {
        ReplicatedJob: omitUndefined({ MaxConcurrent: replicas, TotalCompletions: replicas }),
      };
    case "replicated":
      return { Replicated: omitUndefined({ Replicas: replicas }) };
  }
}

function updateConfig(policy: Deploy["update_config"]): UpdateConfig | undefined {
  if (policy === undefined) return undefined;
  return {
    Parallelism: policy.parallelism ?? 1,
    MaxFailureRatio: policy.max_failure_ratio ?? 0,
    ...omitUndefined({
      Delay: policy.delay,
      FailureAction: policy.failure_action,
      Monitor: policy.monitor,
    }),
    Order: policy.order ?? "",
  };
}

function resourcesOf(deploy: Deploy | undefined): NonNullable<TaskSpec["Resources"]> {
  const { limits, reservations } = deploy?.resources ?? {};
  const generic = (reservations?.generic_resources ?? []).map(
    ({ discrete_resource_spec: spec }) => ({
      DiscreteResourceSpec: { Kind: spec?.kind ?? "", Value: spec?.value ?? 0 },
    }),
  );
  return {
    ...(limits && {
      Limits: omitUndefined({
        NanoCPUs: limits.cpus,
        MemoryBytes: limits.memory,
        Pids: limits.pids,
      }),
    }),
    ...(reservations && {
      Reservations: {
        ...omitUndefined({ NanoCPUs: reservations.cpus, MemoryBytes: reservations.memory }),
        ...nonEmpty({ GenericResources: generic }),
      },
    }),
  };
}

/** Keys that only the service of a project has. */
interface SwapKeys {
  readonly memswap_limit?: number;
  readonly mem_swappiness?: number;
}

/** `memswap_limit` is memory plus swap, or -1 for unlimited swap. */
function swapOf(service: ComposeService & SwapKeys): NonNullable<TaskSpec["Resources"]> {
  const { deploy, memswap_limit: total, mem_swappiness: swappiness } = service;
  const memory = deploy?.resources?.limits?.memory ?? 0;
  return omitUndefined({
    SwapBytes: total === undefined || total === -1 ? total : total - memory,
    MemorySwappiness: swappiness,
  });
}

/** Uses `deploy.restart_policy`, falling back to `restart` like Docker. */
function restartPolicy({ deploy, restart = "no" }: ComposeService): RestartPolicy | undefined {
  const policy = deploy?.restart_policy;
  if (policy) {
    return omitUndefined({
      Condition: policy.condition,
      Delay: policy.delay,
      MaxAttempts: policy.max_attempts,
      Window: policy.window,
    });
  }
  const [word = "", attempts] = restart.split(":");
  if (word === "always" || word === "unless-stopped") return { Condition: "any" };
  if (word !== "on-failure") return undefined;
  return {
    Condition: "on-failure",
    ...(attempts !== undefined && { MaxAttempts: Number(attempts) }),
  };
}

/** Returns the service's ports, and its labels with those for the ports' host addresses. */
export function stackPublication(
  stack: string,
  { deploy, ports = [], "x-skein": written = {} }: ComposeService,
): LabelledPorts {
  const { [LABELS.standby.key]: standby, ...others } = written;
  const settings = standby === NO_STANDBY ? others : written;
  const configs = ports
    .map(({ name, protocol, target, published, mode, address }) => ({
      ...omitUndefined({ Name: name }),
      Protocol: protocol,
      TargetPort: target,
      ...omitUndefined({ PublishedPort: published }),
      PublishMode: mode,
      ...(address !== undefined && { Addresses: [address] }),
    }))
    .sort((a, b) => (a.PublishedPort ?? 0) - (b.PublishedPort ?? 0));
  const labels = { ...stackLabels(stack, deploy?.labels), ...settings };
  const labelled = labelPorts(configs, labels, { kept: configs });
  if (!labelled.ok) throw new ExitError(labelled.error);
  return labelled.value;
}
