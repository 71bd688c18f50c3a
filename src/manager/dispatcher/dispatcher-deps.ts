import type { WeightedPeer } from "../../model/generated/types.ts";
import type { Context } from "../../system/context.ts";
import type { Store } from "../store/store.ts";
import type { RaftFacts } from "./core/timeouts.ts";

export interface DispatcherDeps extends Pick<Context, "clock" | "entropy" | "log">, RaftFacts {
  readonly store: Store;
  /** This manager's node id. */
  readonly nodeId: string;
  /** The managers that agents may connect to, with their selection weights. */
  readonly managers: () => readonly WeightedPeer[];
  /** Duration of this manager's recent event-loop stall. */
  readonly stallMs: () => number;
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
