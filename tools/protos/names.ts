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
