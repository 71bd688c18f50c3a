import type { Field } from "./schema.ts";

const PACKAGES: readonly (readonly [prefix: string, replacement: string])[] = [
  ["docker.swarmkit.v1.", ""],
  ["google.protobuf.", ""],
  ["raftpb.", "Raftpb"],
  ["skein.v1.", ""],
  ["networkdb.", "Networkdb"],
  ["libnetwork.", "Libnetwork"],
];

const RENAMED_TYPES = new Map([
  ["Object", "StoreObject"], // Avoid shadowing the global `Object`.
  ["ReleaseSnapshot", "RollbackPoint"], // The message keeps its name, which is a stored kind.
]);

/** The TypeScript name of a message or an enum: `NodeSpec.Availability` is `NodeSpec_Availability`. */
export function typeName(fullName: string): string {
  for (const [prefix, replacement] of PACKAGES) {
    if (!fullName.startsWith(prefix)) continue;
    const name = `${replacement}${fullName.slice(prefix.length).replaceAll(".", "_")}`;
    return RENAMED_TYPES.get(name) ?? name;
  }
  throw new Error(`No TypeScript name for ${fullName}`);
}

const IRREGULAR: Readonly<Record<string, string>> = {
  VXLANUDPPort: "vxlanUdpPort",
  RootCA: "rootCa",
  AccessibilityRequirements: "accessibilityRequirements",
};

/** The TypeScript name of a field: lower camel case. */
export function fieldName(field: Pick<Field, "name">): string {
  const irregular = IRREGULAR[field.name];
  if (irregular !== undefined) return irregular;
  const camel = field.name.replace(/_([a-z0-9])/g, (_all, letter: string) => letter.toUpperCase());
  return camel.charAt(0).toLowerCase() + camel.slice(1);
}

/** ID fields that use the full 64-bit range, represented as bigint. */
const ID_FIELDS = new Set([
  "docker.swarmkit.v1.ManagerStatus.raft_id",
  "docker.swarmkit.v1.RaftMember.raft_id",
  "docker.swarmkit.v1.JoinResponse.raft_id",
  "docker.swarmkit.v1.JoinResponse.removed_members",
  "docker.swarmkit.v1.ResolveAddressRequest.raft_id",
  "docker.swarmkit.v1.InternalRaftRequest.id",
  "docker.swarmkit.v1.ClusterSnapshot.removed",
  "skein.v1.RaftAddress.raft_id",
  "skein.v1.RaftProbe.from",
  "raftpb.Message.to",
  "raftpb.Message.from",
  "raftpb.Message.vote",
  "raftpb.HardState.vote",
  "raftpb.ConfState.voters",
  "raftpb.ConfState.learners",
  "raftpb.ConfState.voters_outgoing",
  "raftpb.ConfState.learners_next",
  "raftpb.ConfChange.id",
  "raftpb.ConfChange.node_id",
  "raftpb.ConfChangeSingle.node_id",
]);

export function isIdField(message: string, field: Field): boolean {
  return ID_FIELDS.has(`${message}.${field.name}`);
}

/**
 * User-set 64-bit fields that may exceed 2^53 (e.g. for "no limit"), represented as number or
 * bigint.
 */
const WIDE_FIELDS = new Set([
  "docker.swarmkit.v1.ReplicatedService.replicas",
  "docker.swarmkit.v1.ReplicatedJob.max_concurrent",
  "docker.swarmkit.v1.ReplicatedJob.total_completions",
  "docker.swarmkit.v1.TaskSpec.force_update",
  "docker.swarmkit.v1.ContainerSpec.Ulimit.soft",
  "docker.swarmkit.v1.ContainerSpec.Ulimit.hard",
  "docker.swarmkit.v1.ContainerSpec.pidsLimit",
  "docker.swarmkit.v1.ContainerSpec.oom_score_adj",
  "docker.swarmkit.v1.DiscreteGenericResource.value",
  "docker.swarmkit.v1.Resources.nano_cpus",
  "docker.swarmkit.v1.Resources.memory_bytes",
  "docker.swarmkit.v1.ResourceRequirements.swap_bytes",
  "docker.swarmkit.v1.ResourceRequirements.memory_swappiness",
  "docker.swarmkit.v1.Mount.TmpfsOptions.size_bytes",
  "docker.swarmkit.v1.RestartPolicy.max_attempts",
  "docker.swarmkit.v1.UpdateConfig.parallelism",
  "docker.swarmkit.v1.Placement.max_replicas",
  "docker.swarmkit.v1.NodeCSIInfo.max_volumes_per_node",
  "docker.swarmkit.v1.CAConfig.force_rotate",
  "docker.swarmkit.v1.RootCA.last_forced_rotation",
  "docker.swarmkit.v1.OrchestrationConfig.task_history_retention_limit",
  "docker.swarmkit.v1.RaftConfig.snapshot_interval",
  "docker.swarmkit.v1.RaftConfig.keep_old_snapshots",
  "docker.swarmkit.v1.RaftConfig.log_entries_for_slow_followers",
]);

export function isWideField(message: string, field: Field): boolean {
  return WIDE_FIELDS.has(`${message}.${field.name}`);
}

const POOL_MODES = "auto|manual|history";
const DIFFERENCES = "contents|metadata";
const COPY_METHODS = "pause|live|command|off";
const LEFTOVER_KINDS = "superseded|replaced|surviving|files";
const CUTOVER_PHASES = "preparing|stopping|moving|starting|watching|finishing|returning|done";

/** String fields of `skein.v1` with a fixed set of values. The comments in proto/ explain them. */
export const LISTED_FIELDS: Readonly<Record<string, string>> = {
  "AwaitedHome.cause": "stop|outage",
  "BackupProgress.step":
    "waiting|preparing|copying|uploading|saved|pruning|verifying|verified|failed|restarting|done",
  "BackupRecord.method": COPY_METHODS,
  "ContentCheck.difference": DIFFERENCES,
  "Conversion.step": "copying|done|possible|missing|prepared",
  "ConvertRequest.form": "pooled|named|plain|cleared|containers|vacant",
  "CopySource.method": COPY_METHODS,
  "Cutover.phase": CUTOVER_PHASES,
  "DataLoss.cause": "rewind|restore|failover",
  "Disk.use": "engine|state|volumes|data",
  "Incident.kind": "host|sick-host|release|service|managers|maintenance",
  "Leftover.kind": LEFTOVER_KINDS,
  "NetworkFinding.kind":
    "network|firewall|subnet|path|mtu|name|virtual address|task|forwarding|listeners|lookup|connection",
  "PoolNeeds.mode": POOL_MODES,
  "ProjectLock.cutover": CUTOVER_PHASES,
  "ProxyStatus.state": "disabled|updating|running|failed",
  "RemoveLeftoverRequest.kind": LEFTOVER_KINDS,
  "RestoreProgress.step":
    "waiting|planned|preparing|copying|switching|restored|skipped|failed|done",
  "ScalingRecord.obstacle": "maximum|samples",
  "StackProblem.field": "name|size|ipam|ports|addresses|mode|replicas|networks|role|state|driver",
  "StackProblem.kind": "networks|secrets|configs|services",
  "Standby.conflict": "older|diverged",
  "Standby.mode": POOL_MODES,
  "StandbyProgress.step": "pooling|copying|replacing",
  "StandbyStatus.difference": DIFFERENCES,
  "StandbyStatus.mode": POOL_MODES,
  "StandbyStatus.state": "missing|copying|current|behind|local",
  "TaskChange.action": "start|stop|replace|move",
  "TaskMove.state": "planned|moving|moved|cancelled|failed",
  "Trial.phase": "asking|open|passed|failed|ended",
  "VolumeCopy.role": "home|missing|superseded|other",
  "VolumeProgress.step":
    "pulling|stopping|copying|verifying|moved|waiting|drained|checking|evicting|pooling|warning|vacant|occupied|copied",
  "VolumeSummary.omissions": "sqlite|subvolumes",
};

/** Returns the union type of a string field's values, or undefined if it may hold any text. */
export function listedType(message: string, field: Field): string | undefined {
  const name = `${message}.${field.name}`.replace("skein.v1.", "");
  if (name === "VolumeOrder.action") return "OrderName | Unlisted";
  const values = LISTED_FIELDS[name]?.split("|").map((value) => `"${value}"`);
  return values && [...values, "Unlisted"].join(" | ");
}

/** The messages of bulk streams. Their bytes are passed on at once, so decoding does not copy them. */
const CHUNKS = new Set(
  [
    "BlobChunk",
    "DirectFrame",
    "DirectLinkRequest",
    "ImportVolumeRequest",
    "PassageBytes",
    "VolumeChunk",
    "VolumeReply",
  ].map((name) => `skein.v1.${name}`),
);

export function isChunk(message: string): boolean {
  return CHUNKS.has(message);
}

/**
 * Message fields that every stored object has. If a peer omits one, it is read as an empty message,
 * as SwarmKit does, so no other code has to check for it.
 */
export const REQUIRED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  Meta: ["version"],
  Node: ["meta", "spec", "status"],
  NodeSpec: ["annotations"],
  Service: ["meta", "spec"],
  ServiceSpec: ["annotations", "task"],
  Task: ["meta", "spec", "status", "annotations", "serviceAnnotations"],
  Network: ["meta", "spec"],
  NetworkSpec: ["annotations"],
  NetworkAttachment: ["network"],
  Cluster: ["meta", "spec"],
  ClusterSpec: ["annotations"],
  Secret: ["meta", "spec"],
  SecretSpec: ["annotations"],
  Config: ["meta", "spec"],
  ConfigSpec: ["annotations"],
  Volume: ["meta", "spec"],
  VolumeSpec: ["annotations"],
  Resource: ["meta", "annotations"],
  Extension: ["meta", "annotations"],
};

export function isRequiredField(message: string, field: Field): boolean {
  return REQUIRED_FIELDS[typeName(message)]?.includes(fieldName(field)) === true;
}
