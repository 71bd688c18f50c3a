import {
  NodeRole,
  type Cluster,
  type Node,
  type Service,
  type ServiceSpec,
} from "../generated/types.ts";
import { imageKeyOf } from "../images/reference.ts";
import { newlyRestrictedPort } from "../labels/restricted-ports.ts";
import { LISTENER_SETTINGS, ROUTE_SETTINGS } from "../labels/rows/proxy.ts";
import type { Labels, Label } from "../labels/schema/label.ts";
import { LABELS, usesContainerOptions } from "../labels/table.ts";
import { isProxy } from "../proxy/proxy-service.ts";
import { hasHooks } from "../task/hooks.ts";
import { recordsHomes } from "../task/named-volumes.ts";
import { isDown } from "./condition.ts";
import { FEATURES, announces, type Feature } from "./features.ts";
import { isScheduledJob } from "../task/service-mode.ts";
import { listNames } from "../../base/text.ts";

/** Refuses a feature while a node would ignore or misread it. Released features are never gated. */
export interface Gate {
  readonly feature: Feature & { readonly requirement: string };
  /** If false, only managers block the feature, and the scheduler avoids workers without it. */
  readonly includesWorkers: boolean;
  /** Continues "Such a node", if it does more harm than to lack the tasks that need the feature. */
  readonly harm?: string;
  /** True if `spec` has a use of the feature that `before` does not have. */
  readonly isAddedBy: (spec: ServiceSpec | undefined, before?: ServiceSpec) => boolean;
  /** For a feature that a label of the cluster turns on for all services. */
  readonly cluster?: {
    readonly isOn: (labels: Labels | undefined) => boolean;
    /** Absent if the feature is in use even without services. */
    readonly isUsedBy?: (spec: ServiceSpec, labels: Labels | undefined) => boolean;
  };
}

export const GATES = {
  portAddresses: {
    feature: FEATURES.portAddresses,
    // Such a worker would not serve the ports of the routing mesh.
    includesWorkers: true,
    isAddedBy: (spec, before) => newlyRestrictedPort(spec, before) !== undefined,
  },
  clusterEncryption: {
    // An older leader would create plain networks, and a Docker Engine encrypts with IPsec.
    feature: FEATURES.clusterEncryption,
    includesWorkers: true,
    isAddedBy: () => false,
    cluster: { isOn: (labels) => LABELS.encrypt.read(labels) === true },
  },
  volumeHomes: {
    feature: FEATURES.volumeHomes,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      asksForHomes(spec?.annotations.labels) && !asksForHomes(before?.annotations.labels),
    cluster: { isOn: asksForHomes, isUsedBy: recordsHomes },
  },
  dataGroups: {
    feature: FEATURES.dataGroups,
    includesWorkers: false,
    isAddedBy: (spec, before) => groupsData(spec) && !groupsData(before),
  },
  canaries: {
    feature: FEATURES.canaries,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      [LABELS.canary, LABELS.promoteAfter].some(
        (row) => row.isSet(spec?.annotations.labels) && !row.isSet(before?.annotations.labels),
      ),
  },
  atMostOne: {
    feature: FEATURES.atMostOne,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      LABELS.atMostOne.read(spec?.annotations.labels) &&
      !LABELS.atMostOne.read(before?.annotations.labels),
  },
  standby: {
    // Under an older leader, the copies would age without an alert.
    feature: FEATURES.standby,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.standby),
  },
  history: {
    // An older leader would move the volumes out of their pool, which deletes the points.
    feature: FEATURES.history,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      !!LABELS.history.read(spec?.annotations.labels) &&
      !LABELS.history.read(before?.annotations.labels),
  },
  origins: {
    // An older leader would let a deployer mount such a volume.
    feature: FEATURES.origins,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      LABELS.origins.isSet(spec?.task.container?.labels) &&
      !LABELS.origins.isSet(before?.task.container?.labels),
  },
  poolSize: {
    // An older home would ignore the size, and its tasks can run nowhere else.
    feature: FEATURES.leanPools,
    includesWorkers: true,
    isAddedBy: addsLabel(LABELS.poolSize),
  },
  confirmedReplies: {
    feature: FEATURES.confirmedReplies,
    includesWorkers: true,
    harm: "refuses their writing requests if it runs the proxy",
    isAddedBy: addsLabel(LABELS.confirm),
  },
  autoscaling: {
    feature: FEATURES.autoscaling,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.scale),
  },
  containerOptions: {
    feature: FEATURES.containerOptions,
    includesWorkers: false,
    isAddedBy: (spec, before) => needsContainerOptions(spec) && !needsContainerOptions(before),
  },
  hooks: {
    // An older leader would place the tasks on nodes that ignore their hooks.
    feature: FEATURES.hooks,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      hasHooks(spec?.task.container?.labels) && !hasHooks(before?.task.container?.labels),
  },
  schedules: {
    // An older leader would run the job at once, and never again.
    feature: FEATURES.schedules,
    includesWorkers: false,
    isAddedBy: (spec, before) => isScheduledJob(spec) && !isScheduledJob(before),
  },
  runTimeouts: {
    feature: FEATURES.runTimeouts,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.scheduleTimeout),
  },
  entry: {
    // An older leader would run the job once without addresses, and leave dead hosts in DNS.
    feature: FEATURES.entry,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      [LABELS.runOn, LABELS.entryWait].some(
        (row) => row.isSet(spec?.annotations.labels) && !row.isSet(before?.annotations.labels),
      ),
  },
  entryNames: {
    // An older leader would run the job without names.
    feature: FEATURES.entryNames,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      [LABELS.entryZone, LABELS.entryNames].some(
        (row) => row.isSet(spec?.annotations.labels) && !row.isSet(before?.annotations.labels),
      ),
  },
  oneOffJobs: {
    // An older leader would start the job before its client reads the output, and never remove it.
    feature: FEATURES.oneOffJobs,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.oneOff),
  },
  imageStore: {
    feature: FEATURES.imageStore,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      imageKeyOf(spec?.task) !== undefined && imageKeyOf(before?.task) === undefined,
  },
  fixedAddresses: {
    // An older leader would assign another address.
    feature: FEATURES.fixedAddresses,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.address),
  },
  // An older leader would let a service leave the bridge's node.
  hostBridges: { feature: FEATURES.hostBridges, includesWorkers: false, isAddedBy: () => false },
  // Under an older leader, backups would stop without an alert.
  backups: { feature: FEATURES.backups, includesWorkers: false, isAddedBy: () => false },
  // An older leader would neither post nor ping.
  alerts: { feature: FEATURES.alerts, includesWorkers: false, isAddedBy: () => false },
  // The posts of an older leader would not arrive.
  chatFormats: { feature: FEATURES.chatFormats, includesWorkers: false, isAddedBy: () => false },
  // Under an older leader, no token could be revoked.
  tokens: { feature: FEATURES.tokens, includesWorkers: false, isAddedBy: () => false },
  previews: {
    // An older leader would let an admin deploy into a preview.
    feature: FEATURES.previews,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.preview),
  },
  deployers: {
    // An older leader would place their tasks on nodes without containers.
    feature: FEATURES.deployers,
    includesWorkers: false,
    isAddedBy: addsLabel(LABELS.confined),
  },
  proxy: {
    // Under an older leader, routes would stay as they are and certificates would expire.
    feature: FEATURES.proxy,
    includesWorkers: false,
    isAddedBy: () => false,
    cluster: {
      isOn: (labels) => LABELS.proxy.read(labels) === "on",
      isUsedBy: ({ annotations }) => isProxy(annotations),
    },
  },
  routeSettings: {
    // An older leader would serve protected routes to everyone. An invalid value counts: it closes them.
    feature: FEATURES.routeSettings,
    includesWorkers: false,
    isAddedBy: (spec, before) =>
      Object.values(ROUTE_SETTINGS).some(
        ({ key }) =>
          spec?.annotations.labels[key] !== undefined &&
          before?.annotations.labels[key] === undefined,
      ),
    cluster: {
      isOn: hasListenerSettings,
      isUsedBy: ({ annotations }, labels) => isProxy(annotations) && hasListenerSettings(labels),
    },
  },
} as const satisfies Readonly<Record<string, Gate>>;

function addsLabel(row: Label): Gate["isAddedBy"] {
  return (spec, before) =>
    row.isSet(spec?.annotations.labels) && !row.isSet(before?.annotations.labels);
}

function hasListenerSettings(labels: Labels | undefined): boolean {
  return (
    LABELS.proxy.isSet(labels) && Object.values(LISTENER_SETTINGS).some((row) => row.isSet(labels))
  );
}

function needsContainerOptions(spec: ServiceSpec | undefined): boolean {
  return (
    usesContainerOptions(spec?.annotations.labels) ||
    [LABELS.archives, LABELS.relabel].some((row) => row.isSet(spec?.task.container?.labels))
  );
}

function groupsData(spec: ServiceSpec | undefined): boolean {
  return (
    LABELS.volumeGroup.isSet(spec?.annotations.labels) ||
    LABELS.directories.isSet(spec?.task.container?.labels)
  );
}

function asksForHomes(labels: Labels | undefined): boolean {
  return LABELS.volumes.find(labels) === "home";
}

/** The parts of a node that a gate reads. The CLI builds them from Docker's JSON. */
export interface GatedNode {
  readonly id: string;
  readonly hostname: string;
  /** Includes a node whose promotion or demotion is in progress. */
  readonly isManager: boolean;
  readonly isDown: boolean;
  /** Engine labels of the latest session. Undefined before the first one. */
  readonly labels: Readonly<Record<string, string>> | undefined;
}

export function gatedNode(node: Node): GatedNode {
  const { id, description, role, spec } = node;
  return {
    id,
    hostname: description?.hostname ?? "",
    isManager: role === NodeRole.MANAGER || spec.desiredRole === NodeRole.MANAGER,
    isDown: isDown(node),
    labels: description?.engine?.labels,
  };
}

/** Returns the gates that a change from `before` to `spec` must pass. Existing uses may stay. */
export function gatesFor(spec: ServiceSpec | undefined, before?: ServiceSpec): readonly Gate[] {
  return Object.values<Gate>(GATES).filter((gate) => gate.isAddedBy(spec, before));
}

/** Returns the gates that a change of the cluster's labels must pass. */
export function clusterGatesFor(labels: Labels, before: Labels): readonly Gate[] {
  return Object.values<Gate>(GATES).filter(
    ({ cluster }) => cluster?.isOn(labels) === true && !cluster.isOn(before),
  );
}

/** False for a node that has not described itself yet. */
export function isUnsupported(gate: Gate, { isManager, labels }: GatedNode): boolean {
  if (labels === undefined) return false;
  return (isManager || gate.includesWorkers) && !announces(labels, gate.feature);
}

/**
 * Returns the reason why the feature cannot be used yet. A node that is down counts with its latest
 * description. A manager without one could be of any release, so it also blocks the feature.
 */
export function gateRefusal(gate: Gate, nodes: readonly GatedNode[]): string | undefined {
  const blocking = nodes.filter(
    (node) => isUnsupported(gate, node) || (node.isManager && node.labels === undefined),
  );
  if (blocking.length === 0) return undefined;
  const { title, requirement } = gate.feature;
  const fix = gate.includesWorkers ? "remove it from the swarm" : "demote it";
  return `cannot use ${title}: not supported by ${listOfNodes(blocking)}. Run ${requirement} on each, or ${fix}`;
}

export interface FeatureUse {
  readonly gate: Gate;
  readonly serviceNames: readonly string[];
}

export function featureUses(
  services: readonly Service[],
  cluster?: Cluster,
): readonly FeatureUse[] {
  const labels = cluster?.spec.annotations.labels;
  return Object.values<Gate>(GATES).flatMap((gate) => {
    if (!gate.cluster?.isUsedBy && gate.cluster?.isOn(labels))
      return { gate, serviceNames: ["the swarm"] };
    const users = services.filter(
      ({ spec }) => gate.isAddedBy(spec) || gate.cluster?.isUsedBy?.(spec, labels),
    );
    const serviceNames = users.map(({ spec }) => spec.annotations.name);
    return users.length === 0 ? [] : { gate, serviceNames };
  });
}

export function describeUse({ gate, serviceNames }: FeatureUse): string {
  return `${gate.feature.title} (used by ${listNames(serviceNames.toSorted())})`;
}

/** Nodes that joined, or were downgraded, after a feature came into use. */
export interface FeatureConflict {
  readonly feature: Feature;
  readonly nodeIds: readonly string[];
  readonly warning: string;
}

export function conflictOf(
  use: FeatureUse,
  all: readonly GatedNode[],
): FeatureConflict | undefined {
  const { feature, harm = "gets no tasks that need it" } = use.gate;
  const nodes = all.filter((node) => isUnsupported(use.gate, node));
  if (nodes.length === 0) return undefined;
  const risk = nodes.some(({ isManager }) => isManager)
    ? ", and a manager ignores the setting while it leads"
    : "";
  const warning =
    `no support for ${describeUse(use)} on ${listOfNodes(nodes)}. Such a node ${harm}${risk}. ` +
    `Run ${feature.requirement} on each, or remove it from the swarm`;
  return { feature, nodeIds: nodes.map(({ id }) => id), warning };
}

/** Reads the nodes only if one of the services uses a gated feature. */
export function featureConflicts(
  services: readonly Service[],
  readNodes: () => readonly Node[],
  cluster: Cluster | undefined,
): readonly FeatureConflict[] {
  return featureUses(services, cluster).flatMap(
    (use) => conflictOf(use, readNodes().map(gatedNode)) ?? [],
  );
}

/** Managers come first, so that many old workers do not hide them. */
function listOfNodes(nodes: readonly GatedNode[]): string {
  const names = nodes.map(({ id, hostname, isManager, isDown, labels }) => {
    const state = labels === undefined ? " (not connected yet)" : isDown ? " (down)" : "";
    return `${isManager ? "manager" : "worker"} ${hostname === "" ? id : hostname}${state}`;
  });
  return listNames(names.sort());
}
