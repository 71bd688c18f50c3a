import { type NodeDescription, type Task } from "../../model/generated/types.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import type { AgentNetworks, ListenerFinder } from "../../worker/agent/agent-networks.ts";
import type { PassageServer } from "../../worker/agent/passages.ts";
import type { Engine } from "../../worker/engine/engine.ts";
import type { InitialObjects } from "../manager/initial-objects.ts";
import type { Manager } from "../manager/manager.ts";
import type { NodeState } from "../state/state-file.ts";
import type { Channel } from "../../system/rpc.ts";
import type { StorageFailure } from "../../system/storage/storage.ts";
import type { RunManagerContext } from "./run-manager.ts";
import type { AgentPools, BackupOrders } from "../../worker/agent/volumes/carry-out.ts";
import type { HostChecks } from "../checks/check.ts";

export interface MemberDeps extends RunManagerContext {
  readonly engine: Engine;
  readonly checks?: HostChecks | undefined;
  /** Absent if this node does not support overlay networks. */
  readonly networks?: AgentNetworks | undefined;
  readonly findListeners?: ListenerFinder | undefined;
  /** Absent if managers may not access this host's containers. */
  readonly passages?: PassageServer | undefined;
  readonly keepsVolumesPrivate?: boolean | undefined;
  readonly backupOrders?: BackupOrders;
  /** Absent if the engine has no volumes. */
  readonly pools?: AgentPools | undefined;
  /** Reports resource usage for the duration of a session. */
  readonly reportUsage?: (channel: Channel, signal: AbortSignal) => Promise<void>;
  /** Tells the node's proxies which sites are away, for the duration of a session. */
  readonly followSites?: (channel: Channel, signal: AbortSignal) => Promise<void>;
  readonly onTaskChange?: (task: Task) => void;
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  /** Fallback description while the engine is down. Absent for in-process engines. */
  readonly describeWithoutEngine?: () => NodeDescription;
  /** Set after an engine change. Called once all tasks assigned before the change are rejected. */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /** Called when the leader reports that another machine is this node. */
  readonly onCopy?: () => void;
  /**
   * Called at the first disk failure. The manager then stops, and the agent continues without its
   * journal. Without this listener, the failure stops the member.
   */
  readonly onDegraded?: (error: StorageFailure) => void;
  /** Called whenever the manager starts. The returned function is called when it stops. */
  readonly onManager?: (manager: Manager) => () => void;
}

/** The data that a member starts from: produced by `init` or `join`, or read from disk. */
export interface MemberOptions {
  readonly state: NodeState;
  readonly credentials: NodeCredentials;
  readonly facts: CertificateInfo;
  /** Seals a joining manager's keys from their first write. */
  readonly unlockKey?: Uint8Array | undefined;
  readonly initialObjects?: InitialObjects | undefined;
  /** Applies only to the first start of the manager. */
  readonly forceNewCluster?: boolean | undefined;
}
