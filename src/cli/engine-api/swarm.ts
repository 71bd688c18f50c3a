import type { Integer } from "../../base/integer.ts";
import type { Labels, Meta, TlsInfo } from "./common.ts";
import type { TaskSpec } from "./task.ts";

export interface ExternalCa {
  readonly Protocol: string;
  readonly URL: string;
  readonly CACert?: string;
  readonly Options?: Labels;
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
    readonly ExternalCAs?: readonly ExternalCa[];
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
