import type { NodeDescription, SessionMessage } from "../../model/generated/types.ts";
import { attemptTimeoutMs } from "../../model/reconnect.ts";
import type { Clock } from "../../system/clock.ts";
import type { Entropy } from "../../system/entropy.ts";
import type { Log } from "../../system/log.ts";
import type { Channel, Dialer } from "../../system/rpc.ts";
import type { Storage } from "../../system/storage/storage.ts";
import type { Wake } from "../../system/async/wake.ts";
import type { Engine } from "../engine/engine.ts";
import type { AgentNetworks } from "./agent-networks.ts";
import type { DependencyStore } from "./tasks/dependency-store.ts";
import type { PassageServer } from "./passages.ts";

/** How the agent times things. */
export interface AgentOptions {
  /** A call that takes longer has failed. Source: swarmkit agent. */
  readonly rpcTimeoutMs: number;
  /** Opening a session may take this long, and longer after failures. */
  readonly openTimeoutMs: number;
  /** A beat is lost after this many periods, but not before `rpcTimeoutMs` is over or a second. */
  readonly beatTimeoutPeriods: number;
  /** What the node can run is looked at this often. Source: swarmkit agent. */
  readonly describeEveryMs: number;
}

export const AGENT_DEFAULTS: AgentOptions = {
  rpcTimeoutMs: 5_000,
  openTimeoutMs: attemptTimeoutMs(0),
  beatTimeoutPeriods: 1.5,
  describeEveryMs: 20_000,
};

/** What the agent needs of the node it is part of. */
export interface AgentDeps {
  readonly dialer: Pick<Dialer, "certified">;
  /** Managers to begin with, `host:port`; those that the cluster names later are kept on disk. */
  readonly managers: readonly string[];
  /** Channel to this node's own manager, while it runs one; it is asked first. */
  readonly ownManager?: () => Channel | undefined;
  readonly engine: Engine;
  readonly storage: Storage;
  /** Set if the engine's kind was changed; called once all tasks that were assigned before are rejected. */
  readonly onEarlierTasksRejected?: (() => void) | undefined;
  /** Absent where this node carries no networks: tasks on some are refused. */
  readonly networks?: AgentNetworks | undefined;
  /** Absent where this host's containers are not to be reached through managers. */
  readonly passages?: PassageServer | undefined;
  /** Where the engine finds secrets and configs. */
  readonly held: DependencyStore;
  readonly clock: Clock;
  readonly entropy: Entropy;
  readonly log: Log;
  /** This node as its managers shall know it. */
  readonly describe: (signal: AbortSignal) => Promise<NodeDescription>;
  /** Description while the engine does not answer; absent where the engine is part of this process. */
  readonly describeWithoutEngine?: (() => NodeDescription) | undefined;
  /** Set when `describe` has something new to say, which is otherwise noticed later. */
  readonly described?: Wake;
  /** A manager's word on the session: managers, root, keys, and this node with its role. */
  readonly onSession: (message: SessionMessage) => void;
  /** Why there is no session, each time that one fails or cannot be had. */
  readonly onNoSession?: (error: unknown) => void;
  readonly options?: Partial<AgentOptions>;
}
