import type { Integer } from "../base/integer.ts";
/**
 * This folder has the types of the Docker Engine API's swarm objects. Unlisted fields are
 * preserved, because specs are read, modified and sent back in full. Durations are in nanoseconds,
 * CPUs in billionths, times in RFC 3339.
 * Source: Docker Engine API 1.51.
 */

export interface Meta {
  readonly ID: string;
  /** Engines omit `Index` when it is 0. */
  readonly Version: { readonly Index?: number };
  readonly CreatedAt: string;
  readonly UpdatedAt: string;
}

export type Labels = Readonly<Record<string, string>>;

export interface Mount {
  readonly Type?: string;
  readonly Source?: string;
  readonly Target: string;
  readonly ReadOnly?: boolean;
  readonly Consistency?: string;
  readonly BindOptions?: {
    readonly Propagation?: string;
    readonly NonRecursive?: boolean;
    readonly ReadOnlyNonRecursive?: boolean;
    readonly ReadOnlyForceRecursive?: boolean;
  };
  readonly VolumeOptions?: {
    readonly NoCopy?: boolean;
    readonly Labels?: Labels;
    readonly Subpath?: string;
    readonly DriverConfig?: {
      readonly Name?: string;
      readonly Options?: Labels;
    };
  };
  readonly TmpfsOptions?: { readonly SizeBytes?: Integer; readonly Mode?: number };
}

export interface Healthcheck {
  readonly Test?: readonly string[];
  readonly Interval?: Integer;
  readonly Timeout?: Integer;
  readonly Retries?: number;
  readonly StartPeriod?: Integer;
  readonly StartInterval?: Integer;
}

export interface Ulimit {
  readonly Name: string;
  readonly Hard: Integer;
  readonly Soft: Integer;
}

export interface GenericResource {
  readonly DiscreteResourceSpec?: { readonly Kind: string; readonly Value: Integer };
  readonly NamedResourceSpec?: { readonly Kind: string; readonly Value: string };
}

interface FileTarget {
  readonly Name: string;
  readonly UID: string;
  readonly GID: string;
  readonly Mode: number;
}

export interface SecretReference {
  readonly File?: FileTarget;
  readonly SecretID: string;
  readonly SecretName: string;
}

export interface ConfigReference {
  readonly File?: FileTarget;
  /** Marks a config that the engine reads instead of mounting it in the container. */
  readonly Runtime?: Readonly<Record<string, never>>;
  readonly ConfigID: string;
  readonly ConfigName: string;
}

export interface NetworkAttachment {
  readonly Target: string;
  readonly Aliases?: readonly string[];
  readonly DriverOpts?: Labels;
}

export interface ContainerSpec {
  readonly Image?: string;
  readonly Labels?: Labels;
  readonly Command?: readonly string[];
  readonly Args?: readonly string[];
  readonly Hostname?: string;
  readonly Env?: readonly string[];
  readonly Dir?: string;
  readonly User?: string;
  readonly Groups?: readonly string[];
  readonly TTY?: boolean;
  readonly OpenStdin?: boolean;
  readonly ReadOnly?: boolean;
  readonly StopSignal?: string;
  readonly StopGracePeriod?: Integer;
  readonly Init?: boolean;
  readonly Mounts?: readonly Mount[];
  readonly Healthcheck?: Healthcheck;
  readonly Hosts?: readonly string[];
  readonly DNSConfig?: {
    readonly Nameservers?: readonly string[];
    readonly Search?: readonly string[];
    readonly Options?: readonly string[];
  };
  readonly Secrets?: readonly SecretReference[];
  readonly Configs?: readonly ConfigReference[];
  readonly CapabilityAdd?: readonly string[];
  readonly CapabilityDrop?: readonly string[];
  readonly Sysctls?: Labels;
  readonly Ulimits?: readonly Ulimit[];
  readonly Privileges?: {
    readonly CredentialSpec?: {
      readonly Config?: string;
      readonly File?: string;
      readonly Registry?: string;
    };
  };
  readonly Isolation?: string;
  readonly OomScoreAdj?: Integer;
}

export interface Limits {
  readonly NanoCPUs?: Integer;
  readonly MemoryBytes?: Integer;
  readonly Pids?: Integer;
}

export interface Reservations {
  readonly NanoCPUs?: Integer;
  readonly MemoryBytes?: Integer;
  readonly GenericResources?: readonly GenericResource[];
}

export interface RestartPolicy {
  readonly Condition?: string;
  readonly Delay?: Integer;
  readonly MaxAttempts?: Integer;
  readonly Window?: Integer;
}

export interface Preference {
  readonly Spread?: { readonly SpreadDescriptor: string };
}

export interface Placement {
  readonly Constraints?: readonly string[];
  readonly Preferences?: readonly Preference[];
  readonly MaxReplicas?: Integer;
  readonly Platforms?: readonly { readonly Architecture?: string; readonly OS?: string }[];
}

export interface TaskSpec {
  readonly ContainerSpec?: ContainerSpec;
  readonly Resources?: { readonly Limits?: Limits; readonly Reservations?: Reservations };
  readonly RestartPolicy?: RestartPolicy;
  readonly Placement?: Placement;
  readonly Networks?: readonly NetworkAttachment[];
  readonly LogDriver?: { readonly Name?: string; readonly Options?: Labels };
  readonly ForceUpdate?: Integer;
  readonly Runtime?: string;
}

export interface ServiceMode {
  readonly Replicated?: { readonly Replicas?: Integer };
  readonly Global?: Readonly<Record<string, never>>;
  readonly ReplicatedJob?: {
    readonly MaxConcurrent?: Integer;
    readonly TotalCompletions?: Integer;
  };
  readonly GlobalJob?: Readonly<Record<string, never>>;
}

export interface UpdateConfig {
  readonly Parallelism: Integer;
  readonly Delay?: Integer;
  readonly FailureAction?: string;
  readonly Monitor?: Integer;
  readonly MaxFailureRatio: number;
  readonly Order: string;
}

export interface PortConfig {
  readonly Name?: string;
  readonly Protocol?: string;
  readonly TargetPort?: number;
  readonly PublishedPort?: number;
  readonly PublishMode?: string;
}

export interface EndpointSpec {
  readonly Mode?: string;
  readonly Ports?: readonly PortConfig[];
}

export interface ServiceSpec {
  readonly Name?: string;
  readonly Labels?: Labels;
  readonly TaskTemplate: TaskSpec;
  readonly Mode?: ServiceMode;
  readonly UpdateConfig?: UpdateConfig;
  readonly RollbackConfig?: UpdateConfig;
  readonly Networks?: TaskSpec["Networks"];
  readonly EndpointSpec?: EndpointSpec;
}

export interface UpdateStatus {
  readonly State?: string;
  readonly StartedAt?: string;
  readonly CompletedAt?: string;
  readonly Message?: string;
}

export interface ServiceStatus {
  readonly RunningTasks: number;
  readonly DesiredTasks: number;
  readonly CompletedTasks: number;
}

export interface Service extends Meta {
  readonly Spec: ServiceSpec;
  readonly PreviousSpec?: ServiceSpec;
  readonly Endpoint?: {
    readonly Spec?: EndpointSpec;
    readonly Ports?: readonly PortConfig[];
  };
  readonly UpdateStatus?: UpdateStatus;
  readonly ServiceStatus?: ServiceStatus;
  readonly JobStatus?: {
    readonly JobIteration?: { readonly Index?: number };
    readonly LastExecution?: string;
  };
}

export interface Task extends Meta {
  readonly Spec: TaskSpec;
  readonly ServiceID: string;
  readonly Slot?: number;
  readonly NodeID?: string;
  readonly Status: {
    readonly Timestamp?: string;
    readonly State: string;
    readonly Message?: string;
    readonly Err?: string;
    readonly PortStatus?: { readonly Ports?: readonly PortConfig[] };
  };
  readonly DesiredState: string;
  readonly JobIteration?: { readonly Index?: number };
}

export interface TlsInfo {
  readonly TrustRoot?: string;
  readonly CertIssuerSubject?: string;
  readonly CertIssuerPublicKey?: string;
}

export interface NodeSpec {
  readonly Name?: string;
  readonly Labels?: Labels;
  readonly Role?: string;
  readonly Availability?: string;
}

export interface Node extends Meta {
  readonly Spec: NodeSpec;
  readonly Description: {
    readonly Hostname?: string;
    readonly Platform?: { readonly Architecture?: string; readonly OS?: string };
    readonly Resources?: { readonly NanoCPUs?: Integer; readonly MemoryBytes?: Integer };
    readonly Engine?: {
      readonly EngineVersion?: string;
      readonly Labels?: Labels;
      readonly Plugins?: readonly { readonly Type: string; readonly Name: string }[];
    };
    readonly TLSInfo?: TlsInfo;
  };
  readonly Status: { readonly State?: string; readonly Message?: string; readonly Addr?: string };
  readonly ManagerStatus?: {
    readonly Leader?: boolean;
    readonly Reachability?: string;
    readonly Addr?: string;
  };
}

/** One node's results of a network check. */
export interface NodeFindings {
  readonly NodeID: string;
  readonly Findings: readonly {
    readonly Kind: string;
    readonly Subject: string;
    readonly OK: boolean;
    readonly Detail: string;
  }[];
}

export interface SwarmSpec {
  readonly Name?: string;
  readonly Labels?: Labels;
  readonly Orchestration?: { readonly TaskHistoryRetentionLimit?: Integer };
  readonly Raft?: {
    readonly SnapshotInterval?: Integer;
    readonly KeepOldSnapshots?: Integer;
    readonly LogEntriesForSlowFollowers?: Integer;
    readonly HeartbeatTick?: number;
    readonly ElectionTick?: number;
  };
  readonly Dispatcher?: { readonly HeartbeatPeriod?: Integer };
  readonly CAConfig?: {
    readonly NodeCertExpiry?: Integer;
    readonly SigningCACert?: string;
    readonly SigningCAKey?: string;
    readonly ForceRotate?: Integer;
  };
  readonly TaskDefaults?: { readonly LogDriver?: TaskSpec["LogDriver"] };
  readonly EncryptionConfig?: { readonly AutoLockManagers?: boolean };
}

export interface Cluster extends Meta {
  readonly Spec: SwarmSpec;
  readonly TLSInfo?: TlsInfo;
  readonly RootRotationInProgress?: boolean;
  readonly DefaultAddrPool?: readonly string[] | null;
  readonly SubnetSize?: number;
  readonly DataPathPort?: number;
}

export interface Swarm extends Cluster {
  readonly JoinTokens: { readonly Worker: string; readonly Manager: string };
}

export interface SwarmInfo {
  readonly NodeID?: string;
  readonly NodeAddr?: string;
  readonly LocalNodeState?: string;
  readonly ControlAvailable?: boolean;
  readonly Error?: string;
  readonly RemoteManagers?: readonly { readonly NodeID: string; readonly Addr: string }[] | null;
  readonly Nodes?: number;
  readonly Managers?: number;
  readonly Cluster?: Cluster;
}

export interface Info {
  readonly Name?: string;
  readonly ServerVersion?: string;
  readonly OperatingSystem?: string;
  readonly OSType?: string;
  readonly KernelVersion?: string;
  readonly Architecture?: string;
  readonly NCPU?: number;
  readonly MemTotal?: number;
  readonly DockerRootDir?: string;
  readonly Containers?: number;
  readonly ContainersRunning?: number;
  readonly ContainersPaused?: number;
  readonly ContainersStopped?: number;
  readonly Images?: number;
  readonly Swarm?: SwarmInfo;
  readonly Warnings?: readonly string[] | null;
}

export interface Version {
  readonly Version?: string;
  readonly ApiVersion?: string;
  readonly MinAPIVersion?: string;
  readonly GitCommit?: string;
  readonly Os?: string;
  readonly Arch?: string;
  readonly KernelVersion?: string;
  readonly BuildTime?: string;
  readonly Components?: readonly {
    readonly Name: string;
    readonly Version: string;
    readonly Details?: Labels;
  }[];
}

export interface Config extends Meta {
  readonly Spec: {
    readonly Name: string;
    readonly Labels?: Labels;
    /** Base64. Never returned for secrets. */
    readonly Data?: string;
    readonly Templating?: { readonly Name: string };
  };
}

export interface Secret extends Meta {
  readonly Spec: Config["Spec"] & { readonly Driver?: { readonly Name?: string } };
}

export interface NetworkSummary {
  readonly Id: string;
  readonly Name: string;
}

export interface NetworkResource extends NetworkSummary {
  readonly Created: string;
  readonly Scope: string;
  readonly Driver: string;
  readonly EnableIPv6: boolean;
  readonly Internal: boolean;
  readonly Labels?: Labels | null;
}
