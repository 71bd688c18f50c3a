import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { CertificateInfo } from "../../system/certificates.ts";
import type { AgentDeps } from "../../worker/agent/agent-deps.ts";
import type { InitialObjects } from "../manager/initial-objects.ts";
import type { Manager } from "../manager/manager.ts";
import type { NodeState } from "../state/state-file.ts";
import type { StorageFailure } from "../../system/storage/storage.ts";
import type { RunManagerContext } from "./run-manager.ts";
import type { HostChecks } from "../checks/check.ts";

/** Dependencies that the member passes on to its agent. */
type ForAgent = Pick<
  AgentDeps,
  | "engine"
  | "networks"
  | "findListeners"
  | "passages"
  | "keepsVolumesPrivate"
  | "backupOrders"
  | "pools"
  | "reportUsage"
  | "followSites"
  | "onTaskChange"
  | "describe"
  | "describeWithoutEngine"
  | "onEarlierTasksRejected"
>;

export interface MemberDeps extends RunManagerContext, ForAgent {
  readonly checks?: HostChecks | undefined;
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
