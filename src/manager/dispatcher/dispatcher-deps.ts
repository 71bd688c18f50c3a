import type { WeightedPeer } from "../../model/generated/types.ts";
import type { Context } from "../../system/context.ts";
import type { Store } from "../store/store.ts";

export interface DispatcherDeps extends Pick<Context, "clock" | "entropy" | "log"> {
  readonly store: Store;
  /** This manager's node id. */
  readonly nodeId: string;
  /** The managers that agents may connect to, with their selection weights. */
  readonly managers: () => readonly WeightedPeer[];
  /** Duration of this manager's recent event-loop stall. */
  readonly stallMs: () => number;
  /** True if the node is another manager and Raft cannot currently reach it. */
  readonly isLost: (nodeId: string) => boolean;
  /** Monotonic time of the last Raft message from another manager. */
  readonly lastContactMs: (nodeId: string) => number | undefined;
  /** True if Raft's contact with another manager has had a gap since the monotonic time `sinceMs`. */
  readonly wasInterrupted: (nodeId: string, sinceMs: number) => boolean;
  /** How long the cluster had no leader before this one was elected; Infinity if unknown. */
  readonly leaderlessMs: () => number;
  /**
   * True if this leader was elected by a leadership transfer, as happens on a graceful shutdown.
   */
  readonly tookOver: () => boolean;
  /** Called when a node announces that its daemon stops. The node waits for the result. */
  readonly onStopping?: (nodeId: string) => Promise<void>;
  /** If absent, stop requests are sent to agents immediately. */
  readonly stops?: StopGate;
}

/** Defers stopping a task until no node routes connections to it. */
export interface StopGate {
  isStopDeferred(taskId: string): boolean;
  /** Calls `listener` when a task may stop. Returns a function that unsubscribes. */
  onRelease(listener: (taskId: string) => void): () => void;
}
