import {
  type NodeDescription,
  type SessionMessage,
  type Task,
} from "../../model/generated/types.ts";
import { attemptTimeoutMs } from "../../model/node/reconnect.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import type { Storage } from "../../system/storage/storage.ts";
import type { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { Engine } from "../engine/engine.ts";
import type { AgentNetworks, ListenerFinder } from "./agent-networks.ts";
import type { CutOffWatchDeps } from "./tasks/cut-off-watch.ts";
import type { DependencyStore } from "./tasks/dependency-store.ts";
import type { PassageServer } from "./passages.ts";
import type { StandaloneNetworks } from "./standalone/standalone-networks.ts";
import type { ShutDown } from "./shut-down.ts";
import type { SymptomReporter } from "./symptom-reporter.ts";
import type { AgentPools, BackupOrders } from "./volumes/carry-out.ts";
import type { LinkServer } from "./direct/link-server.ts";

export interface AgentOptions {
  /** Deadline of each call to a manager. Source: swarmkit agent. */
  readonly rpcTimeoutMs: number;
  /** Initial deadline for opening a session. It grows after each failure. */
  readonly openTimeoutMs: number;
  /** Heartbeat deadline, in heartbeat periods. Clamped between 1 s and `rpcTimeoutMs`. */
  readonly beatTimeoutPeriods: number;
  /** Polling interval for changes to the node description. Source: swarmkit agent. */
  readonly describeEveryMs: number;
}

export const AGENT_DEFAULTS: AgentOptions = {
  rpcTimeoutMs: 5_000,
  openTimeoutMs: attemptTimeoutMs(0),
  beatTimeoutPeriods: 1.5,
  describeEveryMs: 20_000,
};

export interface AgentDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly dialer: Pick<Dialer, "certified">;
  /** True if Docker's manager answered the latest call of `dialer` to `address`. */
  readonly isDockerManager?: (address: string) => boolean;
  readonly probeHost?: CutOffWatchDeps["probeHost"];
  /** Initial manager addresses (`host:port`). Addresses received later are stored on disk. */
  readonly managers: readonly string[];
  /** Returns a channel to this node's own manager, if it runs one. That manager is tried first. */
  readonly ownManager?: () => Channel | undefined;
  /** This node's `host:port`. A starting agent tries it last: its manager has no leader yet. */
  readonly ownAddress?: string;
  readonly engine: Engine;
  readonly storage: Storage;
  /**
   * Set if the engine type has changed. Called once all tasks assigned before the change are
   * rejected.
   */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /**
   * Absent if this node does not support overlay networks. Tasks that use one are then rejected.
   */
  readonly networks?: AgentNetworks | undefined;
  readonly findListeners?: ListenerFinder | undefined;
  /** Absent if remote access to this host's containers is disabled. */
  readonly passages?: PassageServer | undefined;
  /** True if managers must not read this host's volumes. */
  readonly keepsVolumesPrivate?: boolean | undefined;
  /** Absent if this node can never serve the cluster port. */
  readonly linkServer?: LinkServer | undefined;
  readonly backupOrders?: BackupOrders;
  readonly pools?: AgentPools | undefined;
  /** Reports resource usage for the duration of a session. */
  readonly reportUsage?: (channel: Channel, signal: AbortSignal) => Promise<void>;
  /** Tells the node's proxies which sites are away, for the duration of a session. */
  readonly followSites?: (channel: Channel, signal: AbortSignal) => Promise<void>;
  readonly onTaskChange?: (task: Task) => void;
  /** Sent with every heartbeat. */
  readonly symptoms?: SymptomReporter | undefined;
  readonly dependencies: DependencyStore;
  /** Returns the node description to send to the managers. */
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  /**
   * Fallback description while the engine is unreachable. Absent if the engine runs in this
   * process.
   */
  readonly describeWithoutEngine?: (() => NodeDescription) | undefined;
  /** Set this when the description changes, so that it is sent before the next poll. */
  readonly described?: Wake;
  /**
   * Called with each session message: managers, root certificate, keys, and this node with its
   * role. `channel` closes with the session.
   */
  readonly onSession: (message: SessionMessage, channel: Channel) => void;
  /** Called with the error whenever a session fails or cannot be opened. */
  readonly onNoSession?: (error: unknown) => void;
  /** Called once the journal is read, with a function that returns the current tasks. */
  readonly onTasksLoaded: (tasks: () => readonly Task[]) => void;
  /** Called once the journal is read, with a function that adds a manager's `host:port`. */
  readonly onManagersLoaded: (add: (address: string) => void) => void;
  /** Called once standalone containers can be attached. */
  readonly onStandalone: (standalone: StandaloneNetworks) => void;
  /** Called with functions that prepare a shutdown of the host, and a stop of only the daemon. */
  readonly onStarted?: (shutDown: ShutDown, prolongLeases: () => Promise<void>) => void;
  readonly options?: Partial<AgentOptions>;
}
