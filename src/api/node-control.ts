import type {
  ClusterSpec,
  NodeSpec_Availability,
  Config,
  Network,
  Node,
  OverlayChange,
  Secret,
  Service,
  StoredImage,
  Task,
} from "../model/generated/types.ts";
import type { Channel, UnaryMethod } from "../system/rpc.ts";
import type { RestoreReport } from "./json/backup-json.ts";
import type { EndpointSettings } from "../model/labels/reservation.ts";
import type { Destination } from "../model/backups/location.ts";
import type { PointInTime } from "../model/backups/point-in-time.ts";
import type { HistoryHolder } from "./history/cluster-history.ts";

/** Membership state, as shown by `docker info`. */
export type LocalNodeState = "inactive" | "pending" | "active" | "error" | "locked";

export interface NodeStatus {
  readonly localState: LocalNodeState;
  /** `nodeId`, `clusterId` and `nodeAddress` are empty outside a swarm. */
  readonly nodeId: string;
  readonly clusterId: string;
  /** Advertised address, without a port. */
  readonly nodeAddress: string;
  /** True if this node is a running manager. */
  readonly controlAvailable: boolean;
  /** Error message in state `error`; empty otherwise. */
  readonly error: string;
  /** Non-fatal problem, shown by `docker info`. */
  readonly warning?: string;
  /** Names the program or kernel feature that overlay networks lack on this host. */
  readonly networkWarning?: string;
  readonly remoteManagers: readonly { readonly nodeId: string; readonly address: string }[];
}

export interface InitRequest {
  /** `host:port`; the host may be an interface's name. */
  readonly listenAddress: string;
  /** Same format. If empty, the address is detected, provided that it is unambiguous. */
  readonly advertiseAddress: string;
  /** IP address or interface for overlay traffic. Defaults to the advertised address. */
  readonly dataPathAddress?: string;
  readonly availability: NodeSpec_Availability;
  /** Already merged with the defaults. */
  readonly spec: ClusterSpec;
  readonly defaultAddressPool: readonly string[];
  readonly subnetSize: number;
  /** UDP port of overlay networks. */
  readonly dataPathPort: number;
  /** Recovers from a lost quorum using this manager's log. Only the addresses and `changes` apply. */
  readonly forceNewCluster: boolean;
  readonly changes?: ForcedChanges;
}

/** Settings sent with `forceNewCluster`, without defaults: the recovered cluster keeps all others. */
export interface ForcedChanges {
  readonly spec: (current: ClusterSpec) => ClusterSpec;
  readonly availability: NodeSpec_Availability | undefined;
  /** Settings that cannot change in an existing cluster. */
  readonly fixed: Partial<Pick<InitRequest, "defaultAddressPool" | "subnetSize" | "dataPathPort">>;
}

export interface JoinRequest {
  readonly listenAddress: string;
  readonly advertiseAddress: string;
  readonly dataPathAddress?: string;
  readonly availability: NodeSpec_Availability;
  /** Managers to try, in order, as `host` or `host:port`. */
  readonly remoteAddresses: readonly string[];
  readonly joinToken: string;
}

export interface BackupRequest {
  readonly passphrase: Uint8Array;
  /** Skips the read barrier, so that a manager without a quorum can be backed up. */
  readonly allowStale: boolean;
}

export interface RestoreRequest extends Pick<
  InitRequest,
  "listenAddress" | "advertiseAddress" | "dataPathAddress" | "availability"
> {
  readonly file: AsyncIterable<Uint8Array>;
  readonly passphrase: Uint8Array;
  /** Replaces the original cluster and keeps its nodes, instead of creating an independent copy. */
  readonly adopt: boolean;
  readonly dryRun: boolean;
}

export type RestoreOptions = Omit<RestoreRequest, "file" | "passphrase">;

export interface RestoreFromRequest extends RestoreOptions, PointInTime {
  readonly destination: Destination;
  readonly onProgress: (doneBytes: number, totalBytes: number) => void;
}

export interface ImagePushRequest {
  /** The image in this node's engine. */
  readonly source: string;
  /** Streams the output of `docker image save`, which replaces `source`. */
  readonly archive?: (() => AsyncIterable<Uint8Array>) | undefined;
  readonly name: string;
  readonly tag: string;
  /** Calls the leader on behalf of the client. */
  readonly control: <Request, Response>(
    method: UnaryMethod<Request, Response>,
    request: Request,
    signal: AbortSignal,
  ) => Promise<Response>;
  /** Receives a function that returns the current progress. */
  readonly onProgress: (read: () => PushProgress) => void;
}

export interface PushProgress {
  /** From the engine to this manager, then to a majority of the managers. */
  readonly step: "upload" | "replicate";
  readonly bytes: number;
  readonly totalBytes?: number;
}

export interface PushedImage {
  readonly image: StoredImage;
  /** Size of the blobs that this manager did not have. */
  readonly sentBytes: number;
}

/** Host details for `/info` and `/version`. */
export interface HostInfo {
  readonly hostname: string;
  readonly operatingSystem: string;
  readonly kernelVersion: string;
  readonly architecture: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly engine: "docker" | "process";
}

/** The API's view of the node: swarm membership and access to the managers. */
export interface NodeControl extends HistoryHolder {
  status(): NodeStatus;
  host(): HostInfo;
  /** Resolves once a restarted manager serves requests, has failed or takes too long. Never rejects. */
  ready(signal: AbortSignal): Promise<void>;
  /** Defaults for settings that `init` omits. */
  readonly defaultClusterSpec: ClusterSpec;
  /** Creates a single-node cluster and returns the node id. */
  init(request: InitRequest, signal: AbortSignal): Promise<string>;
  join(request: JoinRequest, signal: AbortSignal): Promise<void>;
  leave(options: { readonly force: boolean }, signal: AbortSignal): Promise<void>;
  /**
   * Unlocks a restarted manager. Returns false for the wrong key. Throws `invalidArgument` if the
   * key is malformed, and `failedPrecondition` if the node is not locked.
   */
  unlock(unlockKey: string, signal: AbortSignal): Promise<boolean>;
  /**
   * Returns a channel to the leader. Throws `unavailable`, with Docker's message, if this node is
   * not a manager or there is no leader.
   */
  control(): Channel;
  /** Returns the agent's channel, for calls that workers may make. Throws `unavailable` without a session. */
  sessionChannel(): Channel;
  /**
   * Subscribes to cluster changes, delivered while this node is a manager that has caught up. The
   * listener must only record them. Returns a function that unsubscribes.
   */
  watch(listener: (change: ClusterChange) => void): () => void;
  /** Returns an encrypted backup file with every write acknowledged before the call. */
  backup(request: BackupRequest, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>>;
  /** Like `init`, with the contents of a backup. */
  restore(
    request: RestoreRequest | RestoreFromRequest,
    signal: AbortSignal,
  ): Promise<RestoreReport>;
  /** Resolves once a majority of the managers has the image. */
  pushImage(request: ImagePushRequest, signal: AbortSignal): Promise<PushedImage>;
  /** Adds `host:port` to the managers that this node's agent tries. */
  rejoin(address: string): void;
  /** Like `watch`, for created and updated tasks of services. */
  watchTasks(listener: (change: TaskChange) => void): () => void;
  /** Tasks of this node, from its journal. Available without a manager. */
  assignedTasks(): readonly Task[];
  /** Returns undefined outside a swarm, and on a node without overlay support. */
  attachments(): ContainerAttachments | undefined;
  /** Waits while `attachments` is undefined only because the agent is starting. */
  attachmentsReady(signal: AbortSignal): Promise<void>;
  /** Returns undefined unless this node is on the overlay. Available without a manager. */
  networkMembers(networkId: string): NetworkMembers | undefined;
  /** Socket path of the Docker Engine; undefined if the node has none. */
  engineSocket(): string | undefined;
  /** Runs a client's pull, and counts its image among those that this node has pulled for tasks. */
  recordPull(image: string, pull: () => Promise<void>): Promise<void>;
  /** Counts the cache of a build that has just ended as Skein's own. */
  recordBuild(durationMs: number): Promise<void>;
  /** Fetches `path`, such as `/info`, from the engine. Returns undefined if no engine responds. */
  askEngine(
    path: string,
    signal: AbortSignal,
  ): Promise<Readonly<Record<string, unknown>> | undefined>;
}

export interface TaskChange {
  readonly task: Task;
  /** Undefined for a new task. */
  readonly previous: Task | undefined;
  /** Hostname of the task's node. */
  readonly hostname: string | undefined;
}

/** Object kinds that produce the same events as in Docker. */
interface EventObjects {
  readonly service: Service;
  readonly node: Node;
  readonly secret: Secret;
  readonly config: Config;
  readonly network: Network;
}

export type ClusterChange = ObjectChange | PoolDeletion;

export type ObjectChange = {
  readonly [K in keyof EventObjects]: {
    readonly kind: K;
    /** Current state, or the last state of a removed object. */
    readonly object: EventObjects[K];
    readonly action: "create" | "update" | "remove";
    /** State before an update. */
    readonly previous?: EventObjects[K] | undefined;
    /** Cause of a change that the leader made automatically. */
    readonly reason?: string | undefined;
  };
}[keyof EventObjects];

interface PoolDeletion {
  readonly kind: "pool";
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
}

export type NetworkMembers = Pick<OverlayChange, "peers" | "services" | "endpoints">;

/** Connects standalone containers to overlays. Implemented by the agent's `StandaloneNetworks`. */
export interface ContainerAttachments {
  start<T>(container: string, start: () => Promise<T>): Promise<T>;
  stop<T>(container: string, stop: () => Promise<T>): Promise<T>;
  connect(container: string, network: string, settings: EndpointSettings): Promise<void>;
  disconnect(container: string, references: readonly string[]): Promise<boolean>;
  networkName(id: string): Promise<string | undefined>;
  releaseUnused(networkId: string): Promise<void>;
}
