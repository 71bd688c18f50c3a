import {
  PortConfig_PublishMode,
  UpdateConfig_UpdateOrder,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import { labelsSetBy, serviceLabelWarnings } from "../../model/labels/schema/checks.ts";
import { supportChecks, supportWarnings } from "../../model/labels/schema/support-warnings.ts";
import { singleWriterStorage, twoWritersWarning } from "../../model/task/single-writer.ts";
import {
  publicationOf,
  requestFinder,
  requestedPort,
  restrictedPorts,
} from "../../model/labels/restricted-ports.ts";
import { LABELS } from "../../model/labels/table.ts";
import { gatedNode } from "../../model/node/feature-gate.ts";
import { routesOf, routeKey } from "../../model/proxy/routes.ts";
import { proxySettings } from "../../model/proxy/settings.ts";
import { ControlService } from "../../wire/generated/services.ts";
import type { ControlCall } from "../control-client.ts";
import { allNetworks } from "../networks/find-network.ts";
import { targetsOf } from "../networks/predefined-ids.ts";
import { overrideWarnings } from "../../model/labels/autoscaling.ts";
import { findPortConflicts, type IsFreed } from "./port-conflicts.ts";
import { listNames } from "../../base/text.ts";
import { deploysPreview } from "../../model/access/rules/patterns.ts";
import { ignoredInPreview, previewSpec } from "../../model/access/rules/preview-settings.ts";
import { stackOf } from "../../model/access/rules/scope.ts";
import type { ApiRequest } from "../http/request.ts";

/** Returns the `Warnings` of a create or update response. Docker sends null instead of an empty list. */
export function serviceWarnings(
  spec: ServiceSpec | undefined,
  before?: ServiceSpec,
  others: readonly string[] = [],
): readonly string[] | null {
  if (!spec) return null;
  const warnings = [
    ...startFirstWarnings(spec),
    ...drainWarnings(spec),
    ...serviceLabelWarnings(spec),
    ...openedPortWarnings(spec, before),
    ...others,
  ];
  const name = spec.annotations.name;
  return warnings.length === 0 ? null : warnings.map((text) => `service ${name}: ${text}`);
}

/** Call it before the service is written, so that a failure here does not hide a successful write. */
async function isolationWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const own = targetsOf(spec);
  const { ports } = publicationOf(spec);
  const isOnMesh = ports.some(({ publishMode }) => publishMode === PortConfig_PublishMode.INGRESS);
  if (!isOnMesh || own.length === 0) return [];
  const all = await allNetworks(control, signal);
  // In a plan, a network may not exist yet.
  if (!own.every((target) => all.some(({ id }) => id === target))) return [];
  const open = all.filter((each) => !each.spec.internal);
  if (open.some(({ id }) => own.includes(id)) || !open.some((each) => each.spec.ingress)) return [];
  return [
    "all of its networks are internal, but a port on the routing mesh also connects it to the ingress network, " +
      "through which it reaches its host and other machines. To keep it isolated, publish the port on a proxy service",
  ];
}

/** Docker's CLI drops the host addresses of a Compose file, and with them the labels. */
function openedPortWarnings(spec: ServiceSpec, before: ServiceSpec | undefined): readonly string[] {
  const publication = publicationOf(spec);
  const findBefore = requestFinder(restrictedPorts(publicationOf(before)));
  const restricted = new Set(restrictedPorts(publication));
  const opened = publication.ports.find((port) => findBefore(port) && !restricted.has(port));
  if (!opened) return [];
  const { published, target, protocol } = requestedPort(opened);
  return [
    `port ${published === 0 ? "" : `${published}:`}${target}/${protocol} is now open on all addresses, ` +
      `because its label ${LABELS.publish.key} changed. To undo that, roll the service back`,
  ];
}

function startFirstWarnings(spec: ServiceSpec): readonly string[] {
  const storage = singleWriterStorageOf(spec);
  const policies = (["update", "rollback"] as const).filter(
    (policy) => spec[policy]?.order === UpdateConfig_UpdateOrder.START_FIRST,
  );
  if (storage.length === 0 || policies.length === 0) return [];
  return [twoWritersWarning(policies, storage)];
}

/** A drain does not replace the tasks of a global service. */
function drainWarnings(spec: ServiceSpec): readonly string[] {
  if (!spec.replicated || LABELS.drain.read(spec.annotations.labels) !== "start-first") return [];
  const storage = singleWriterStorageOf(spec);
  if (storage.length === 0) return [];
  return [
    `with the label ${LABELS.drain.key}=start-first, a drain starts the new task on another node while the old task ` +
      `still writes ${storage.join(" and ")}, which can corrupt a database on network storage. ` +
      `Use ${LABELS.drain.key}=stop-first, or a read-only mount`,
  ];
}

function singleWriterStorageOf(spec: ServiceSpec): readonly string[] {
  const replicas = spec.global ? 1 : Number(spec.replicated?.replicas ?? 0);
  return singleWriterStorage(spec.task, replicas);
}

/** Returns the warnings that depend on other objects of the cluster. */
export async function clusterWarnings(
  { control, caller, signal }: Pick<ApiRequest, "control" | "caller" | "signal">,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
): Promise<readonly string[]> {
  const isPreview = spec !== undefined && deploysPreview(caller.stacks, stackOf(spec.annotations));
  const ignored = isPreview
    ? ignoredInPreview(spec.annotations.labels, [before?.annotations.labels ?? {}])
    : [];
  const effective = isPreview ? previewSpec(spec, before) : spec;
  return [
    ...(ignored.length > 0
      ? [`a preview ignores ${listNames(ignored.map(({ key }) => key))}`]
      : []),
    ...scalingWarnings(spec, before),
    ...(await environmentWarnings(control, effective, before, signal)),
  ];
}

/** Returns those about networks, the proxy and nodes. */
export async function environmentWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
  isFreed?: IsFreed,
): Promise<readonly string[]> {
  return [
    ...(await isolationWarnings(control, spec, signal)),
    ...(await routeWarnings(control, spec, before, signal)),
    ...(await waitingRouteWarnings(control, spec, before, signal)),
    ...(await findPortConflicts(control, spec, before, signal, isFreed)),
    ...(await nodeWarnings(control, spec, before, signal)),
    ...(await standbyWarnings(control, spec, before, signal)),
  ];
}

/** Warns if the autoscaler overrides a changed count, or if its other labels have no effect. */
function scalingWarnings(
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
): readonly string[] {
  if (!spec) return [];
  const { labels } = spec.annotations;
  const range = LABELS.scale.read(labels);
  if (!range) {
    const target = [LABELS.scaleCpu, LABELS.scaleMemory].find((row) => row.isSet(labels));
    return target
      ? [`${target.key} has no effect without a range, such as ${LABELS.scale.key}=2..10`]
      : [];
  }
  return before ? overrideWarnings(spec, before) : [];
}

/** Warns if new routes have no effect yet. */
async function routeWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  if (routesOf(spec).length === 0) return [];
  if (targetsOf(spec).length === 0) {
    return [
      "its routes do not work, because it is on no overlay network. Add one with --network or --network-add",
    ];
  }
  if (routesOf(before).length > 0) return [];
  const { clusters } = await control(ControlService.ListClusters, {}, signal);
  return proxySettings(clusters[0]) ? [] : ['its routes take effect after "skein proxy enable"'];
}

async function waitingRouteWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const kept = routesOf(before).map(routeKey);
  const added = routesOf(spec)
    .map(routeKey)
    .filter((key) => !kept.includes(key));
  if (added.length === 0) return [];
  const { services } = await control(ControlService.ListServices, {}, signal);
  return services
    .filter((other) => other.spec.annotations.name !== spec?.annotations.name)
    .flatMap(({ spec: other }) =>
      routesOf(other)
        .map(routeKey)
        .filter((key) => added.includes(key))
        .map((key) => `${key} moves here once it is removed from ${other.annotations.name}`),
    );
}

/** Warns if the change sets a label that some nodes would ignore or misread. */
async function nodeWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const changed = labelsSetBy(spec?.annotations.labels ?? {}, before?.annotations.labels ?? {});
  const checks = supportChecks("service", changed);
  if (checks.length === 0) return [];
  const { nodes } = await control(ControlService.ListNodes, {}, signal);
  return supportWarnings(checks, nodes.map(gatedNode));
}

/** Warns if a new standby cannot work in this cluster, or would make the service less available. */
async function standbyWarnings(
  control: ControlCall,
  spec: ServiceSpec | undefined,
  before: ServiceSpec | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const mode = spec?.replicated && LABELS.standby.read(spec.annotations.labels);
  if (mode === undefined || mode === LABELS.standby.read(before?.annotations.labels)) return [];
  const { nodes } = await control(ControlService.ListNodes, {}, signal);
  if (nodes.length === 1)
    return ['it gets its standby once the cluster has a second node: run "skein node add"'];
  if (mode !== "auto" || nodes.map(gatedNode).filter(({ isManager }) => isManager).length >= 3)
    return [];
  return [
    "with standby auto and fewer than three managers, the loss of a manager stops it on any node. Add managers, or use standby manual",
  ];
}
