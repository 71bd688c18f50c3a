import type { SiteProbeDeps } from "../../features/proxy/manager/checks/probe-site.ts";
import type { ReplicatedStore } from "../../manager/replicated-store/replicated-store.ts";
import type { RaftNode } from "../../raft/node.ts";
import type { RaftLimits, RaftTiming } from "../../raft/options.ts";
import type { NodeCredentials } from "../../rpc/credentials.ts";
import type { RpcTransport } from "../../rpc/rpc-transport.ts";
import type { ExternalSigner } from "../../system/certificates.ts";
import type { Context } from "../../system/context.ts";
import type { Dialer } from "../../system/rpc.ts";
import type { GossipSeams } from "../engine/engine-gossip.ts";
import type { ProxyDeps } from "../proxy/proxy-deps.ts";
import type { MemberFiles } from "../state/member-files.ts";
import type { NodeState, StateVersion } from "../state/state-file.ts";
import type { InitialObjects } from "./initial-objects.ts";
import type { Backups } from "../../features/backups/manager/backups.ts";
import type { StandbyFeature } from "../standby/lazy-standbys.ts";
import type { MachineIdentity } from "../state/machine-identity.ts";
import type { CompareTag } from "../../features/images/manager/tag-checks.ts";
import type { Capture } from "../../features/images/node/keep/keeper.ts";
import type { AlertOutcome, AlertRequest } from "../../model/generated/types.ts";
import type { HistoryFiles } from "../../system/storage/history-files.ts";

/** Dependencies that stay the same across restarts of this node's manager. */
export interface ManagerContext extends Context {
  readonly captureImage?: Capture | undefined;
  readonly compareTag?: CompareTag | undefined;
  readonly directory: MemberFiles;
  readonly transport: RpcTransport;
  readonly timing: RaftTiming;
  /** Overrides raft's defaults and the cluster spec. */
  readonly limits?: Partial<RaftLimits>;
  /** The leader demotes managers that are unreachable for this long. Default: never. */
  readonly deadManagerMs?: number | undefined;
  /** If absent, this manager does not join the Docker Engine gossip. */
  readonly gossip?: GossipSeams | undefined;
  /** If absent, this manager obtains no certificates for the proxy. */
  readonly loadIssuance?: ProxyDeps["loadIssuance"];
  readonly requestSite?: SiteProbeDeps["requestSite"] | undefined;
  /** Takes the advertised IP address. If absent, this manager does not notice a move. */
  readonly identifyMachine?: (address: string) => MachineIdentity;
  /** If absent, this manager keeps no incidents, events, samples or logs. */
  readonly historyFiles?: HistoryFiles | undefined;
  /** Called once backups are enabled. */
  readonly openBackups?: () => Promise<Backups>;
  /** Called once a service or volume has a standby. */
  readonly openStandby?: () => Promise<StandbyFeature>;
  /** Sends one HTTP request to the outside. A failure is part of the outcome. */
  readonly sendAlert?: (request: AlertRequest, signal: AbortSignal) => Promise<AlertOutcome>;
  /** Resolves to true if a host runs at `host:port`, even if nothing listens there. */
  readonly probeHost?: (address: string, signal: AbortSignal) => Promise<boolean>;
  /** Called when the node's state, raft status or store may have changed. Must be cheap. */
  readonly onStatusChange?: () => void;
}

/** Inputs of one start of the manager. */
export interface ManagerOptions {
  readonly dialer: Dialer;
  readonly credentials: () => NodeCredentials;
  /** Managers that can admit this node, as `host:port`. */
  readonly managers: () => readonly string[];
  /** Set on the node that creates the cluster. */
  readonly initialObjects?: InitialObjects | undefined;
  /** Makes this node the only raft member and demotes the other managers. */
  readonly forceNewCluster: boolean;
  /** Persists the addresses of the managers that a forced cluster has abandoned. */
  readonly saveFormerManagers: (addresses: readonly string[]) => void;
  readonly saveStateVersion: (version: StateVersion) => Promise<void>;
  readonly memberState: {
    readonly current: Pick<NodeState, "machine" | "hasMoved">;
    change(change: Pick<NodeState, "machine" | "hasMoved">): Promise<void>;
  };
  /** Receives the `host:port` of a leader that calls this node because it is missing. */
  readonly onInvited: (address: string) => void;
}

/** Dependencies of a manager whose port and log are open. */
export interface ManagerDeps
  extends
    Omit<ManagerContext, "transport" | "timing">,
    Pick<
      ManagerOptions,
      "dialer" | "initialObjects" | "forceNewCluster" | "saveStateVersion" | "memberState"
    >,
    Pick<NodeState, "nodeId" | "clusterId" | "listenAddress" | "advertiseAddress"> {
  readonly stateVersion: StateVersion;
  readonly store: ReplicatedStore;
  readonly raft: RaftNode;
  readonly externalSigner?: ExternalSigner;
  /** Called when a node loses permissions, so that open calls are authorized again. */
  readonly onRevoked: () => void;
}
