import type { Incident, LogMessage, Timestamp } from "../../model/generated/types.ts";
import type { KeptLogQuery } from "../../model/log-position.ts";
import { ApiError } from "../api-error.ts";

/** An event as `docker events` shows it. */
export interface SwarmEvent {
  readonly type: "service" | "node" | "secret" | "config" | "network" | "task" | "pool";
  readonly action: string;
  readonly id: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly time: Timestamp;
}

/** A manager's own copy of the past. Reading it needs no leader. */
export interface ClusterHistory {
  /** Oldest first. */
  incidents(): readonly Incident[];
  readonly events: {
    /** Yields at least the events in that range and `recent`, oldest first. */
    read(
      sinceMs: number,
      untilMs: number,
      recent: readonly SwarmEvent[],
    ): AsyncIterable<readonly SwarmEvent[]>;
  };
  readonly logs: {
    /** Returns undefined if the service has no lines in those stacks. */
    read(
      name: string,
      query: Pick<KeptLogQuery, "options" | "stacks">,
      signal: AbortSignal,
    ): Promise<AsyncIterable<LogMessage> | undefined>;
    /** Adds to the nodes' lines those that the nodes no longer have, or cannot send. */
    complete(
      live: AsyncIterable<LogMessage>,
      query: KeptLogQuery,
      signal: AbortSignal,
    ): AsyncIterable<LogMessage>;
  };
}

export interface HistoryHolder {
  /** Absent unless this node is a running manager. */
  readonly history?: ClusterHistory | undefined;
}

export function requireHistory(node: HistoryHolder & { control(): unknown }): ClusterHistory {
  if (node.history) return node.history;
  node.control(); // Throws the reason why this node is no manager.
  throw new ApiError(404, "This manager keeps no events, samples or logs");
}
