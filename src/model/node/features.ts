import type { Node } from "../generated/types.ts";
import type { Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";

/** A capability that some nodes do not have. Managers and workers announce it with an engine label. */
export interface Feature {
  /** Noun phrase for messages. */
  readonly title: string;
  readonly label: string;
  /** For a label that carries data. Other labels have the value "true". */
  readonly isValid?: (value: string) => boolean;
  /** Engine label in which a node reports why it does not have the feature. */
  readonly reasonLabel?: string;
  /** What a node must run to have the feature. */
  readonly requirement?: string;
  /** False if every node of this release has the feature. */
  readonly dependsOnHost: boolean;
  /** True if Docker Engines have the feature without announcing it. */
  readonly inDockerEngine: boolean;
}

export const FEATURES = {
  encryption: {
    title: "network encryption",
    label: LABELS.wireGuardKey.key,
    // Exactly 32 bytes in base64. Strict, because peers' keys are written to a configuration file.
    isValid: (key: string) => /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/.test(key),
    reasonLabel: LABELS.encryptionMissing.key,
    dependsOnHost: true,
    inDockerEngine: true,
  },
  clusterEncryption: {
    title: "encryption of all networks",
    label: LABELS.encryptSupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  meshIpv6: {
    title: "IPv6 addresses on the ingress network",
    label: LABELS.meshIpv6.key,
    dependsOnHost: true,
    inDockerEngine: false,
  },
  ipv6Only: {
    title: "networks without IPv4",
    label: LABELS.ipv6Only.key,
    requirement: "skeind on Docker Engine 28 or newer",
    dependsOnHost: true,
    inDockerEngine: false,
  },
  portAddresses: {
    title: "ports on chosen addresses",
    label: LABELS.portAddresses.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  sharedPorts: {
    title: "one port for several services",
    label: LABELS.sharedPorts.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  earlyPulls: {
    title: "pulls ahead of an update",
    label: LABELS.earlyPulls.key,
    dependsOnHost: false,
    inDockerEngine: false,
  },
  canaries: {
    title: "canaries",
    label: LABELS.canarySupport.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  volumeHomes: {
    title: "homes for volumes",
    label: LABELS.volumeHomes.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  dataGroups: {
    title: "homes for directories and groups",
    label: LABELS.dataGroups.key,
    requirement: "skeind 0.3.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  twoPassMoves: {
    title: "moves in two passes",
    label: LABELS.twoPassMoves.key,
    requirement: "skeind 0.3.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  atMostOne: {
    title: "at-most-one tasks",
    label: LABELS.leases.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  standby: {
    title: "standby copies",
    label: LABELS.standbySupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  autoscaling: {
    title: "autoscaling",
    label: LABELS.loadReports.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  containerOptions: {
    title: "container options",
    label: LABELS.containerOptions.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  hooks: {
    title: "post_start and pre_stop hooks",
    label: LABELS.hookSupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  schedules: {
    title: "scheduled jobs",
    label: LABELS.scheduleSupport.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  runTimeouts: {
    title: "time limits for runs",
    label: LABELS.runTimeoutSupport.key,
    requirement: "skeind 0.3.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  entry: {
    title: "jobs for the entry list",
    label: LABELS.entrySupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  oneOffJobs: {
    title: "one-off jobs",
    label: LABELS.oneOffSupport.key,
    requirement: "skeind 0.3.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  stopTimeouts: {
    title: "timeouts for stopping a project",
    label: LABELS.stopTimeoutSupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  imageStore: {
    title: "images of the cluster's store",
    label: LABELS.imageStore.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  cleanup: {
    title: "cleanup of images and logs",
    label: LABELS.cleanupSupport.key,
    requirement: "skeind 0.3.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  backups: {
    title: "backups of volumes",
    label: LABELS.backupSupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  tokens: {
    title: "API tokens",
    label: LABELS.tokenSupport.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  deployers: {
    title: "services of deployers",
    label: LABELS.deployerSupport.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  proxy: {
    title: "the HTTPS proxy",
    label: LABELS.proxySupport.key,
    requirement: "skeind 0.2.0 or newer",
    dependsOnHost: false,
    inDockerEngine: false,
  },
  routeSettings: {
    title: "settings for routes and load balancers",
    label: LABELS.routeSettingsSupport.key,
    requirement: "the latest skeind",
    dependsOnHost: false,
    inDockerEngine: false,
  },
} as const satisfies Readonly<Record<string, Feature>>;

/** The features that every node of this release announces. */
export const RELEASE_FEATURES: readonly Feature[] = Object.values(FEATURES).filter(
  ({ dependsOnHost }) => !dependsOnHost,
);

/** Returns the engine labels that announce the features. */
export function featureLabels(features: readonly Feature[]): Labels {
  return Object.fromEntries(features.map(({ label }) => [label, "true"]));
}

export function announces(labels: Labels, feature: Feature): boolean {
  if (feature.inDockerEngine && LABELS.version.read(labels) === undefined) return true;
  const value = labels[feature.label];
  return value !== undefined && (feature.isValid?.(value) ?? value === "true");
}

/** False for a node that has not described itself yet. */
export function hasFeature(node: Node | undefined, feature: Feature): boolean {
  const labels = node?.description?.engine?.labels;
  return labels !== undefined && announces(labels, feature);
}
