import { type Node, NodeRole } from "../generated/types.ts";
import type { Label, Labels } from "../labels/schema/label.ts";
import { LABELS } from "../labels/table.ts";
import {
  LEVEL_RELEASES,
  PROTOCOL_LEVELS,
  announcedLevel,
  type ProtocolLevel,
  type Release,
} from "./protocol-level.ts";

/** A capability that some nodes do not have. Managers and workers announce it with an engine label. */
export interface Feature {
  /** Noun phrase for messages. */
  readonly title: string;
  readonly label: string;
  /** Absent if the feature has a label of its own. */
  readonly level?: ProtocolLevel;
  /** First release in which every node has the feature. Absent if it depends on the host. */
  readonly since?: Release;
  /** For a label that carries data. Other labels have the value "true". */
  readonly isValid?: (value: string) => boolean;
  /** Engine label in which a node reports why it does not have the feature. */
  readonly reasonLabel?: string;
  /** What a node must run to have the feature. */
  readonly requirement?: string;
  /** True if Docker Engines have the feature without announcing it. */
  readonly inDockerEngine: boolean;
}

type ReleaseFeature = Feature & { readonly requirement: string };

export function sinceLevel(level: ProtocolLevel, title: string): ReleaseFeature {
  return { ...labelled(LEVEL_RELEASES[level], LABELS.protocolLevel, title), level };
}

/** Releases before 0.5.0 announce and read one label per feature. */
function labelled(since: Release, { key }: Label, title: string): ReleaseFeature {
  const requirement = `skeind ${since} or newer`;
  return { title, label: key, since, requirement, inDockerEngine: false };
}

export const FEATURES = {
  encryption: {
    title: "network encryption",
    label: LABELS.wireGuardKey.key,
    // Exactly 32 bytes in base64. Strict, because peers' keys are written to a configuration file.
    isValid: (key: string) => /^[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=$/.test(key),
    reasonLabel: LABELS.encryptionMissing.key,
    inDockerEngine: true,
  },
  meshIpv6: {
    title: "IPv6 addresses on the ingress network",
    label: LABELS.meshIpv6.key,
    inDockerEngine: false,
  },
  ipv6Only: {
    title: "networks without IPv4",
    label: LABELS.ipv6Only.key,
    requirement: "skeind on Docker Engine 28 or newer",
    inDockerEngine: false,
  },
  portAddresses: labelled("0.2.0", LABELS.portAddresses, "ports on chosen addresses"),
  earlyPulls: labelled("0.2.0", LABELS.earlyPulls, "pulls ahead of an update"),
  canaries: labelled("0.2.0", LABELS.canarySupport, "canaries"),
  volumeHomes: labelled("0.2.0", LABELS.volumeHomes, "homes for volumes"),
  atMostOne: labelled("0.2.0", LABELS.leases, "at-most-one tasks"),
  autoscaling: labelled("0.2.0", LABELS.loadReports, "autoscaling"),
  containerOptions: labelled("0.2.0", LABELS.containerOptions, "container options"),
  schedules: labelled("0.2.0", LABELS.scheduleSupport, "scheduled jobs"),
  imageStore: labelled("0.2.0", LABELS.imageStore, "images of the cluster's store"),
  tokens: labelled("0.2.0", LABELS.tokenSupport, "API tokens"),
  deployers: labelled("0.2.0", LABELS.deployerSupport, "services of deployers"),
  proxy: labelled("0.2.0", LABELS.proxySupport, "the HTTPS proxy"),
  clusterEncryption: labelled("0.3.0", LABELS.encryptSupport, "encryption of all networks"),
  sharedPorts: labelled("0.3.0", LABELS.sharedPorts, "one port for several services"),
  dataGroups: labelled("0.3.0", LABELS.dataGroups, "homes for directories and groups"),
  twoPassMoves: labelled("0.3.0", LABELS.twoPassMoves, "moves in two passes"),
  runTimeouts: labelled("0.3.0", LABELS.runTimeoutSupport, "time limits for runs"),
  oneOffJobs: labelled("0.3.0", LABELS.oneOffSupport, "one-off jobs"),
  cleanup: labelled("0.3.0", LABELS.cleanupSupport, "cleanup of images and logs"),
  backups: labelled("0.3.0", LABELS.backupSupport, "backups of volumes"),
  routeSettings: labelled(
    "0.3.0",
    LABELS.routeSettingsSupport,
    "settings for routes and load balancers",
  ),
  standby: labelled("0.4.0", LABELS.standbySupport, "standby copies"),
  hooks: labelled("0.4.0", LABELS.hookSupport, "post_start and pre_stop hooks"),
  entry: labelled("0.4.0", LABELS.entrySupport, "jobs for the entry list"),
  stopTimeouts: labelled("0.4.0", LABELS.stopTimeoutSupport, "timeouts for stopping a project"),
  // Each further feature is a row of `sinceLevel`.
  silenceAfterFault: sinceLevel(1, "noticing that a faulty or rebooting node is off"),
  alerts: sinceLevel(1, "alerts of the cluster"),
  taskHealth: sinceLevel(1, "early checks and avoidance of hung replicas"),
  projectPools: sinceLevel(1, "one pool for a project"),
  leaseWaivers: sinceLevel(1, "waived leases"),
  copyMarks: sinceLevel(1, "comparisons and checks of standby copies"),
  /** Includes the order that confirms an unchanged pool. */
  leanPools: sinceLevel(1, "sizes of pools"),
  symptoms: sinceLevel(1, "healing of unfit hosts"),
  history: sinceLevel(1, "history of volumes"),
  directCopies: sinceLevel(1, "direct moves and rounds"),
  exactCopies: sinceLevel(1, "checked differences for standbys"),
  entryNames: sinceLevel(1, "DNS names from routes"),
  keptLogs: sinceLevel(1, "kept logs"),
  origins: sinceLevel(1, "standbys of directories"),
  keptImages: sinceLevel(1, "kept images"),
  volumeCopies: sinceLevel(1, "copies between volumes"),
  chatFormats: sinceLevel(2, "chat formats and logins for alerts"),
  contentChecks: sinceLevel(2, "comparisons of the contents of standbys"),
  fills: sinceLevel(2, "new standbys beside the rounds"),
  preparedRewinds: sinceLevel(2, "prepared rewinds"),
  probes: sinceLevel(2, "probes of sites and releases"),
  leftovers: sinceLevel(2, "removal of leftovers"),
  cutovers: sinceLevel(2, "cutovers by the leader"),
  waits: sinceLevel(2, "waiting requests"),
  tokenPort: sinceLevel(2, "the cluster's port for tokens"),
  confirmedReplies: sinceLevel(2, "confirmed replies"),
  previews: sinceLevel(2, "tokens for previews"),
  adoptions: sinceLevel(3, "adoptions by the leader"),
  trials: sinceLevel(3, "trials of releases"),
  liveRelocations: sinceLevel(3, "copies into a pool beside its rounds"),
  pooledRestores: sinceLevel(3, "restores into a pool"),
  compressedCopies: sinceLevel(3, "compressed moves and rounds"),
  fixedAddresses: sinceLevel(3, "fixed addresses"),
  hostBridges: sinceLevel(3, "services on a host's bridge"),
} as const satisfies Readonly<Record<string, Feature>>;

/** The features that every node of this release announces. */
export const RELEASE_FEATURES: readonly Feature[] = Object.values<Feature>(FEATURES).filter(
  ({ since }) => since !== undefined,
);

/** Returns the engine labels that announce the features. A level needs all features up to it. */
export function featureLabels(features: readonly Feature[]): Labels {
  const missing = RELEASE_FEATURES.filter((each) => !features.includes(each));
  const reached = PROTOCOL_LEVELS.findLast((each) =>
    missing.every(({ level = 0 }) => level > each),
  );
  const withLabels = features.filter(({ level }) => level === undefined);
  return {
    ...Object.fromEntries(withLabels.map(({ label }) => [label, "true"])),
    ...(reached !== undefined && { [LABELS.protocolLevel.key]: String(reached) }),
  };
}

export function announces(labels: Labels, feature: Feature): boolean {
  if (feature.level !== undefined) return announcedLevel(labels) >= feature.level;
  if (feature.inDockerEngine && LABELS.version.read(labels) === undefined) return true;
  const value = labels[feature.label];
  return value !== undefined && (feature.isValid?.(value) ?? value === "true");
}

/** False for a node that has not described itself yet. */
export function hasFeature(node: Node | undefined, feature: Feature): boolean {
  const labels = node?.description?.engine?.labels;
  return labels !== undefined && announces(labels, feature);
}

/** True if every node that could become the leader has the feature. */
export function managersHave(nodes: readonly Node[], feature: Feature): boolean {
  return nodes.every((node) => node.role !== NodeRole.MANAGER || hasFeature(node, feature));
}
