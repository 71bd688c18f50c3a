import { toInteger, type Integer } from "../../../base/integer.ts";
import { OperationalError } from "../../../base/errors.ts";
import { omitUndefined } from "../../../base/object/omit-undefined.ts";
import { ContainerSpec_Isolation, PortConfig_PublishMode } from "../../../model/generated/types.ts";
import type {
  ContainerSpec,
  GenericResource,
  HealthConfig,
  PortConfig,
  Task,
} from "../../../model/generated/types.ts";
import { PROTOCOL_NAMES } from "../../../model/task/port-key.ts";
import { taskName } from "../../../model/task/task-name.ts";
import { durationMs } from "../../../model/time.ts";
import { mountOf, bindEntryOf } from "./container-mounts.ts";
import { securityOptions } from "./container-privileges.ts";
import { omitEmpty, omitZero } from "./omit-empty.ts";
import {
  PREDEFINED_LABEL,
  nameserversLabel,
  networkName,
  networkingConfig,
  nodeLocalEndpoints,
  nodeLocalOf,
  overlaysOf,
  ownNameservers,
  type JoinedNetwork,
} from "./joined-networks.ts";
import { containerSpecOf } from "../engine.ts";
import { hostSubnetsOf } from "../../../model/labels/port-addresses.ts";
import {
  requestFinder,
  requestedPort,
  restrictedHostPorts,
  taskPublication,
} from "../../../model/labels/restricted-ports.ts";
import { LABELS } from "../../../model/labels/table.ts";
import { listenAddresses, subnetText } from "../../../model/labels/schema/host-subnets.ts";
import { optionsConfig } from "../create/container-options.ts";
import { ownAddresses } from "../create/host-ports.ts";
import { STACK_LABEL } from "../../../model/labels/stack-labels.ts";
import { isHookVariable } from "../../../model/task/hooks.ts";
import { hasClient } from "../../../model/task/one-off.ts";
import {
  discoveryLabelsOf,
  oomScoreOf,
  stableHostnameOf,
} from "../../../model/task/project-habits.ts";

const SYSTEM_LABELS = "com.docker.swarm";
const NANOS_PER_MS = 1_000_000;

/** A read-only bind mount of a host file. */
export interface FileMount {
  readonly source: string;
  readonly target: string;
  /** Gives the file the container's SELinux label. */
  readonly relabel?: boolean;
}

/**
 * Builds the body of `POST /containers/create`, omitting unset values. Fields that need a newer
 * engine are still sent if the spec sets them.
 * Source: moby daemon/cluster/executor/container/container.go.
 */
export function containerConfig(
  task: Task,
  owner: string,
  files: readonly FileMount[] = [],
  joined: readonly JoinedNetwork[] = [],
  extraLabels: Readonly<Record<string, string>> = {},
): Readonly<Record<string, unknown>> {
  const spec = containerSpecOf(task);
  refuseUnsupported(task, spec, joined);
  return omitUndefined({
    Image: spec.image,
    Entrypoint: omitEmpty(spec.command),
    Cmd: omitEmpty(spec.args),
    Env: omitEmpty([
      ...spec.env.filter((entry) => !isHookVariable(entry)),
      ...resourceEnv(task.assignedGenericResources),
    ]),
    Hostname: omitZero(spec.hostname) ?? stableHostnameOf(task),
    User: omitZero(spec.user),
    WorkingDir: omitZero(spec.dir),
    Tty: omitZero(spec.tty),
    OpenStdin: omitZero(spec.openStdin),
    // Passes on the end of the input. Without it, the engine would end the output instead.
    StdinOnce: omitZero(hasClient(task)),
    StopSignal: omitZero(spec.stopSignal),
    StopTimeout: graceSeconds(spec),
    Labels: {
      ...labelsOf(task, spec, owner),
      ...extraLabels,
      ...(joined.length > 0 ? nameserversLabel(spec.dnsConfig?.nameservers ?? []) : {}),
    },
    Healthcheck: spec.healthcheck && healthcheckOf(spec.healthcheck),
    ExposedPorts: exposedPorts(hostPorts(task)),
    HostConfig: hostConfig(task, spec, files, joined),
    NetworkingConfig: networkingConfig(joined) ?? nodeLocalConfig(task),
  });
}

/** Rejects unsupported settings instead of silently dropping them. */
function refuseUnsupported(
  task: Task,
  spec: ContainerSpec,
  joined: readonly JoinedNetwork[],
): void {
  const refuse = (reason: string): never => {
    throw new OperationalError("unimplemented", `Cannot run task "${task.id}": ${reason}`);
  };
  if (spec.isolation !== ContainerSpec_Isolation.ISOLATION_DEFAULT) {
    refuse("isolation other than the default is for Windows; this node runs Linux containers");
  }
  if (spec.privileges?.credentialSpec !== undefined) {
    refuse("credential specs are for Windows; this node runs Linux containers");
  }
  if (networkMode(task) === "host" && restrictedHostPorts(task).length > 0) {
    refuse("on the host network, the program chooses its addresses: use another network");
  }
  for (const { network } of overlaysOf(task)) {
    const { annotations, ingress } = network.spec;
    if (ingress || joined.some(({ networkId }) => networkId === network.id)) continue;
    // Only the ingress network is optional: a task is still useful without the routing mesh.
    refuse(`this node cannot attach it to overlay network "${annotations.name}"`);
  }
}

/** Returns the stop grace period, or undefined to use the default of the image or engine. */
export function graceSeconds(spec: ContainerSpec): number | undefined {
  return spec.stopGracePeriod && Math.ceil(durationMs(spec.stopGracePeriod, 0) / 1000);
}

function labelsOf(task: Task, spec: ContainerSpec, owner: string): Record<string, string> {
  const { labels } = task.serviceAnnotations;
  return {
    ...discoveryLabelsOf(task),
    ...spec.labels,
    // A deployer's image must not choose its stack.
    ...(LABELS.confined.isSet(labels) && {
      [LABELS.confined.key]: "",
      [STACK_LABEL]: labels[STACK_LABEL] ?? "",
    }),
    ...task.annotations.labels,
    [`${SYSTEM_LABELS}.task`]: "",
    [`${SYSTEM_LABELS}.task.id`]: task.id,
    [`${SYSTEM_LABELS}.task.name`]: taskName(task),
    [`${SYSTEM_LABELS}.node.id`]: task.nodeId,
    [`${SYSTEM_LABELS}.service.id`]: task.serviceId,
    [`${SYSTEM_LABELS}.service.name`]: task.serviceAnnotations.name,
    [LABELS.owner.key]: owner,
  };
}

function sum(left: Integer, right: Integer): Integer {
  return toInteger(BigInt(left) + BigInt(right));
}

function hostConfig(
  task: Task,
  spec: ContainerSpec,
  files: readonly FileMount[],
  joined: readonly JoinedNetwork[],
): Readonly<Record<string, unknown>> {
  const limits = task.spec.resources?.limits;
  const memory = omitZero(limits?.memoryBytes);
  const swap = task.spec.resources?.swapBytes;
  return omitUndefined({
    NanoCpus: omitZero(limits?.nanoCpus),
    Memory: memory,
    // Docker's value is memory plus swap; -1 means unlimited.
    MemorySwap: swap === undefined || swap < 0 ? swap : sum(swap, memory ?? 0),
    MemorySwappiness: task.spec.resources?.memorySwappiness,
    PidsLimit: omitZero(spec.pidsLimit),
    Ulimits: omitEmpty(
      spec.ulimits.map(({ name, soft, hard }) => ({ Name: name, Soft: soft, Hard: hard })),
    ),
    OomScoreAdj: omitZero(oomScoreOf(task)),
    GroupAdd: omitEmpty(spec.groups),
    CapAdd: omitEmpty(spec.capabilityAdd),
    CapDrop: omitEmpty(spec.capabilityDrop),
    ...optionsConfig(task.serviceAnnotations.labels, securityOptions(spec.privileges)),
    Sysctls: omitZero(spec.sysctls),
    ReadonlyRootfs: omitZero(spec.readOnly),
    Init: spec.init,
    Mounts: omitEmpty([
      ...spec.mounts.filter((mount) => !bindEntryOf(mount, spec)).map((mount) => mountOf(mount)),
      ...files.filter((file) => !needsBind(file)).map(fileMountOf),
    ]),
    Binds: omitEmpty([
      ...spec.mounts.flatMap((mount) => bindEntryOf(mount, spec) ?? []),
      ...files.filter(needsBind).map(({ source, target }) => `${source}:${target}:ro,Z`),
    ]),
    ExtraHosts: omitEmpty(spec.hosts.flatMap(extraHost)),
    Dns: omitEmpty(
      joined.length > 0 ? ownNameservers(joined) : (spec.dnsConfig?.nameservers ?? []),
    ),
    DnsSearch: omitEmpty(spec.dnsConfig?.search ?? []),
    DnsOptions: omitEmpty(spec.dnsConfig?.options ?? []),
    LogConfig: logConfig(task),
    PortBindings: portBindings(task),
    NetworkMode: joined[0]?.engineId ?? networkMode(task),
    RestartPolicy: { Name: "no" }, // The orchestrator replaces tasks instead.
  });
}

/** Only `Binds` can relabel a file, and its syntax cannot express a path with a colon. */
function needsBind({ source, target, relabel = false }: FileMount): boolean {
  return relabel && !`${source}${target}`.includes(":");
}

function fileMountOf({ source, target }: FileMount): Readonly<Record<string, unknown>> {
  return { Type: "bind", Source: source, Target: target, ReadOnly: true };
}

/** Exposes the assigned generic resources as environment variables. */
function resourceEnv(resources: readonly GenericResource[]): string[] {
  const values = new Map<string, string[]>();
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
    const kind = named?.kind ?? discrete?.kind ?? "";
    const value = named?.value ?? String(discrete?.value ?? 0);
    values.set(kind, [...(values.get(kind) ?? []), value]);
  }
  return [...values].map(
    ([kind, each]) => `DOCKER_RESOURCE_${kind.toUpperCase()}=${each.join(",")}`,
  );
}

function healthcheckOf(health: HealthConfig): Readonly<Record<string, unknown>> {
  const nanos = (duration: HealthConfig["interval"]): number | undefined =>
    duration && Math.round(durationMs(duration, 0) * NANOS_PER_MS);
  return omitUndefined({
    Test: omitEmpty(health.test),
    Interval: nanos(health.interval),
    Timeout: nanos(health.timeout),
    StartPeriod: nanos(health.startPeriod),
    StartInterval: nanos(health.startInterval),
    Retries: omitZero(health.retries),
  });
}

/** Converts an /etc/hosts line (`address name alias…`) to Docker's `name:address` entries. */
function extraHost(line: string): string[] {
  const [address, ...names] = line.trim().split(/\s+/);
  return names.map((name) => `${name}:${address ?? ""}`);
}

function logConfig(task: Task): Readonly<Record<string, unknown>> | undefined {
  const driver = task.logDriver ?? task.spec.logDriver;
  return driver && { Type: driver.name, Config: driver.options };
}

/** Returns the name of the first network of a task without overlays. */
function networkMode(task: Task): string | undefined {
  const annotations = task.networks[0]?.network.spec.annotations;
  if (annotations?.labels[PREDEFINED_LABEL] === "true") return annotations.name;
  return nodeLocalOf(task).map(networkName)[0];
}

function nodeLocalConfig(task: Task): Readonly<Record<string, unknown>> | undefined {
  const first = nodeLocalOf(task).find((each) => networkName(each) === networkMode(task));
  return first && { EndpointsConfig: nodeLocalEndpoints([first]) };
}

function hostPorts(task: Task): readonly PortConfig[] {
  const ports = task.endpoint?.ports ?? [];
  const candidates = ports.length > 0 ? ports : (task.endpoint?.spec?.ports ?? []);
  return candidates.filter(({ publishMode }) => publishMode === PortConfig_PublishMode.HOST);
}

function exposedPorts(ports: readonly PortConfig[]): Record<string, object> | undefined {
  return omitZero(Object.fromEntries(ports.map((port) => [exposedPort(port), {}])));
}

function portBindings(task: Task): Record<string, object> | undefined {
  const bindings: Record<string, { HostIp?: string; HostPort?: string }[]> = {};
  const hostsOf = hostFinder(task);
  for (const port of hostPorts(task)) {
    // Without a published port, the engine picks a free one.
    const binding = port.publishedPort === 0 ? {} : { HostPort: String(port.publishedPort) };
    const all = hostsOf(port)?.map((HostIp) => ({ HostIp, ...binding })) ?? [binding];
    bindings[exposedPort(port)] = [...(bindings[exposedPort(port)] ?? []), ...all];
  }
  return omitZero(bindings);
}

/** Returns a function that lists this node's addresses for a port, or undefined for all addresses. */
function hostFinder(task: Task): (port: PortConfig) => readonly string[] | undefined {
  if (restrictedHostPorts(task).length === 0) return () => undefined;
  const { labels, ports } = taskPublication(task);
  const [findRequest, own] = [requestFinder(ports), ownAddresses()];
  return (port) => {
    const subnets = hostSubnetsOf(labels, requestedPort(findRequest(port) ?? port));
    const hosts = subnets && listenAddresses(subnets, own);
    if (hosts?.length !== 0) return hosts;
    throw new OperationalError(
      "failedPrecondition",
      `Cannot publish port ${exposedPort(port)}: this node has no address in [${subnets?.map(subnetText).join(", ")}]. ` +
        `Correct the label ${LABELS.publish.key}, or add a constraint that avoids this node`,
    );
  };
}

/** The engine's name for a container's port, such as `80/tcp`. */
function exposedPort({ targetPort, protocol }: PortConfig): string {
  return `${targetPort}/${PROTOCOL_NAMES[protocol]}`;
}
