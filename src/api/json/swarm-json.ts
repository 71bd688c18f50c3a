import {
  ExternalCA_CAProtocol,
  makeAnnotations,
  makeCAConfig,
  makeClusterSpec,
  makeDispatcherConfig,
  makeEncryptionConfig,
  makeExternalCA,
  makeOrchestrationConfig,
  makeRaftConfig,
  makeTaskDefaults,
  type CAConfig,
  type Cluster,
  type ClusterSpec,
  type DispatcherConfig,
  type Driver,
  type Duration,
  type EncryptionConfig,
  type ExternalCA,
  type NodeTLSInfo,
  type OrchestrationConfig,
  type RaftConfig,
  type TaskDefaults,
} from "../../model/generated/types.ts";
import { tlsInfoOf } from "./tls-info.ts";
import { driver } from "./driver-json.ts";
import { always, named, nullable, omitEmpty, record, type JsonCodec } from "./codec/json-codec.ts";
import { metaFields, metaShape, type MetaShape } from "./meta-json.ts";
import { tlsInfo } from "./node-json.ts";
import {
  choice,
  duration,
  flag,
  int64IfSet,
  listOf,
  text,
  textBytes,
  textMap,
  uint32,
  uint64,
  uint64IfSet,
} from "./codec/values.ts";

type Patch<T> = { readonly [K in Exclude<keyof T, "unknownFields">]?: T[K] | undefined };

const identity = <T>(fields: T): T => fields;

const raft: JsonCodec<Patch<RaftConfig>> = record<Patch<RaftConfig>>(identity, {
  snapshotInterval: omitEmpty("SnapshotInterval", uint64),
  keepOldSnapshots: omitEmpty("KeepOldSnapshots", uint64IfSet),
  logEntriesForSlowFollowers: omitEmpty("LogEntriesForSlowFollowers", uint64),
  electionTick: always("ElectionTick", uint32),
  heartbeatTick: always("HeartbeatTick", uint32),
});

const externalCa: JsonCodec<ExternalCA> = record(makeExternalCA, {
  protocol: always(
    "Protocol",
    choice(
      { cfssl: ExternalCA_CAProtocol.CFSSL },
      { unknown: (word) => `invalid protocol: ${JSON.stringify(word)}`, caseless: true },
    ),
  ),
  url: always("URL", text),
  options: omitEmpty("Options", textMap),
  caCert: always("CACert", textBytes),
});

/**
 * The signing certificate and key are write-only. Otherwise clients would send back a certificate
 * without its key.
 */
const caConfig: JsonCodec<Patch<CAConfig>> = record<Patch<CAConfig>>(identity, {
  nodeCertExpiry: omitEmpty("NodeCertExpiry", duration),
  externalCas: omitEmpty("ExternalCAs", listOf(externalCa)),
  signingCaCert: omitEmpty("SigningCACert", { ...textBytes, isEmpty: () => true }),
  signingCaKey: omitEmpty("SigningCAKey", { ...textBytes, isEmpty: () => true }),
  forceRotate: omitEmpty("ForceRotate", uint64),
});

/** Swarm spec from a request. Omitted fields keep their current values. */
export interface SwarmSpec {
  readonly name?: string | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly orchestration?: Patch<OrchestrationConfig> | undefined;
  readonly raft?: Patch<RaftConfig> | undefined;
  readonly dispatcher?: Patch<DispatcherConfig> | undefined;
  readonly caConfig?: Patch<CAConfig> | undefined;
  readonly taskDefaults?: { readonly logDriver?: Driver | undefined } | undefined;
  readonly encryption?: Patch<EncryptionConfig> | undefined;
}

export const swarmSpec: JsonCodec<SwarmSpec> = named(
  "SwarmSpec",
  record<SwarmSpec>(identity, {
    name: omitEmpty("Name", text),
    labels: always("Labels", textMap),
    orchestration: always(
      "Orchestration",
      record<Patch<OrchestrationConfig>>(identity, {
        taskHistoryRetentionLimit: omitEmpty("TaskHistoryRetentionLimit", int64IfSet),
      }),
    ),
    raft: always("Raft", raft),
    dispatcher: always(
      "Dispatcher",
      record<Patch<DispatcherConfig>>(identity, {
        heartbeatPeriod: omitEmpty("HeartbeatPeriod", duration),
      }),
    ),
    caConfig: always("CAConfig", caConfig),
    taskDefaults: always(
      "TaskDefaults",
      record<Patch<TaskDefaults>>(identity, { logDriver: omitEmpty("LogDriver", driver) }),
    ),
    encryption: always(
      "EncryptionConfig",
      record<Patch<EncryptionConfig>>(identity, {
        autoLockManagers: always("AutoLockManagers", flag),
      }),
    ),
  }),
);

/**
 * Applies `spec` to `base`. As in Docker, zero means "unchanged" where it is not a valid setting.
 */
export function mergedSpec(spec: SwarmSpec, base: ClusterSpec): ClusterSpec {
  const annotations = makeAnnotations(base.annotations);
  return makeClusterSpec({
    ...base,
    annotations: {
      ...annotations,
      name: spec.name === undefined || spec.name === "" ? annotations.name : spec.name,
      labels: spec.labels ?? annotations.labels,
    },
    orchestration: makeOrchestrationConfig({
      ...base.orchestration,
      ...definedFields(spec.orchestration),
    }),
    raft: makeRaftConfig({ ...base.raft, ...positiveFields(spec.raft) }),
    dispatcher: makeDispatcherConfig({
      heartbeatPeriod:
        nonZeroDuration(spec.dispatcher?.heartbeatPeriod) ?? base.dispatcher?.heartbeatPeriod,
    }),
    caConfig: mergedCa(spec.caConfig ?? {}, base.caConfig),
    taskDefaults: spec.taskDefaults ? makeTaskDefaults(spec.taskDefaults) : base.taskDefaults,
    encryptionConfig: makeEncryptionConfig({
      autoLockManagers: spec.encryption?.autoLockManagers ?? false,
    }),
  });
}

function mergedCa(ca: Patch<CAConfig>, base: CAConfig | undefined): CAConfig {
  const last = base?.forceRotate ?? 0;
  return makeCAConfig({
    nodeCertExpiry: nonZeroDuration(ca.nodeCertExpiry) ?? base?.nodeCertExpiry,
    externalCas: ca.externalCas ?? [],
    ...(ca.signingCaCert && { signingCaCert: ca.signingCaCert }),
    ...(ca.signingCaKey && { signingCaKey: ca.signingCaKey }),
    // Changing this counter starts a root rotation, so keep it if the client omits it.
    forceRotate: ca.forceRotate === undefined || ca.forceRotate === 0 ? last : ca.forceRotate,
  });
}

type Present<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

function definedFields<T extends object>(patch: T | undefined): Present<T> {
  return Object.fromEntries(
    Object.entries(patch ?? {}).filter(([, value]) => value !== undefined),
  ) as Present<T>;
}

function positiveFields({
  keepOldSnapshots,
  ...numbers
}: Patch<RaftConfig> = {}): Partial<RaftConfig> {
  const positive = Object.entries(numbers).filter(([, value]) => value !== undefined && value > 0);
  return { ...Object.fromEntries(positive), ...definedFields({ keepOldSnapshots }) };
}

function nonZeroDuration(span: Duration | undefined): Duration | undefined {
  return span && !duration.isEmpty(span) ? span : undefined;
}

interface SwarmShape extends MetaShape {
  readonly id: string;
  readonly spec: SwarmSpec;
  readonly tlsInfo: NodeTLSInfo;
  readonly rootRotationInProgress: boolean;
  readonly defaultAddressPool?: readonly string[] | undefined;
  readonly subnetSize: number;
  readonly dataPathPort: number;
}

const clusterShape: JsonCodec<SwarmShape> = record<SwarmShape>(
  (fields) => ({
    id: "",
    ...metaShape(undefined),
    spec: {},
    tlsInfo: tlsInfoOf(undefined),
    rootRotationInProgress: false,
    subnetSize: 0,
    dataPathPort: 0,
    ...fields,
  }),
  {
    id: always("ID", text),
    ...metaFields,
    spec: always("Spec", swarmSpec),
    tlsInfo: always("TLSInfo", tlsInfo),
    rootRotationInProgress: always("RootRotationInProgress", flag),
    defaultAddressPool: nullable("DefaultAddrPool", listOf(text)),
    subnetSize: always("SubnetSize", uint32),
    dataPathPort: always("DataPathPort", uint32),
  },
);

export const clusterDescription = clusterShape.schema;

/** Formats the cluster for `docker info`. */
export function clusterInfo(cluster: Cluster): Readonly<Record<string, unknown>> {
  const { defaultAddressPool } = cluster;
  const json = clusterShape.write({
    id: cluster.id,
    ...metaShape(cluster.meta),
    spec: specShape(cluster.spec),
    tlsInfo: tlsInfoOf(cluster.rootCa),
    rootRotationInProgress: cluster.rootCa?.rootRotation !== undefined,
    defaultAddressPool: defaultAddressPool.length === 0 ? undefined : defaultAddressPool,
    subnetSize: cluster.subnetSize,
    dataPathPort: cluster.vxlanUdpPort,
  });
  return json as Readonly<Record<string, unknown>>;
}

/** Formats the cluster for `GET /swarm`, including the join tokens. */
export function swarm(cluster: Cluster): Readonly<Record<string, unknown>> {
  const { worker = "", manager = "" } = cluster.rootCa?.joinTokens ?? {};
  return { ...clusterInfo(cluster), JoinTokens: { Worker: worker, Manager: manager } };
}

function specShape(spec: ClusterSpec): SwarmSpec {
  return {
    name: spec.annotations.name,
    labels: spec.annotations.labels,
    orchestration: makeOrchestrationConfig(spec.orchestration),
    raft: makeRaftConfig(spec.raft),
    dispatcher: makeDispatcherConfig(spec.dispatcher),
    caConfig: makeCAConfig(spec.caConfig),
    taskDefaults: makeTaskDefaults(spec.taskDefaults),
    encryption: makeEncryptionConfig(spec.encryptionConfig),
  };
}
