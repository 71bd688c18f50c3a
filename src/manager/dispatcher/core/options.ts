import {
  HEARTBEAT_MS,
  MISSED_HEARTBEATS,
  ORPHAN_AFTER_MS,
  RECONNECT_GRACE_MS,
  RESTART_GRACE_MS,
  UNKNOWN_AFTER_MS,
} from "../../../model/node/timers.ts";

/** Dispatcher timeouts and limits. The defaults are tuned for Skein nodes. */
export interface DispatcherOptions {
  /** Used if the cluster spec sets no heartbeat period. */
  readonly heartbeatPeriodMs: number;
  /** Random deviation as a fraction of the period, to spread heartbeats out. */
  readonly heartbeatJitter: number;
  /** A node is down after this many periods without a heartbeat. Source: swarmkit dispatcher. */
  readonly missedBeats: number;
  /**
   * Least time allowed for reconnecting after a connection breaks. It exceeds a daemon's startup
   * time, even if the heartbeat timeout does not.
   */
  readonly reconnectGraceMs: number;
  /**
   * Replaces `reconnectGraceMs` after an announced shutdown and for Docker Engines, which restart
   * slowly.
   */
  readonly restartGraceMs: number;
  /**
   * Multiplies the heartbeat timeout for nodes that have not registered with a new leader. An
   * outage can extend the wait further (`model/node/reconnect.ts`).
   */
  readonly unknownGraceFactor: number;
  /** Delay before a new leader marks unregistered nodes UNKNOWN. */
  readonly unknownAfterMs: number;
  /** Time a node must be down before its tasks are orphaned. Source: swarmkit dispatcher. */
  readonly orphanAfterMs: number;
  /**
   * Limit per node within `registrationWindowMs`. Further registrations fail with `unavailable`.
   */
  readonly maxRegistrations: number;
  readonly registrationWindowMs: number;
  /** Batching window for task status writes. */
  readonly statusFlushMs: number;
  /** Queue limit. Further statuses fail with `resourceExhausted`. */
  readonly maxPendingStatuses: number;
  /** Larger batches are split into several transactions. */
  readonly maxStatusesPerWrite: number;
  /** Batching window for assignment changes sent to one agent. */
  readonly assignmentBatchMs: number;
  /** Larger incremental updates are split into several messages. */
  readonly maxChangesPerMessage: number;
}

export const DISPATCHER_DEFAULTS: DispatcherOptions = {
  heartbeatPeriodMs: HEARTBEAT_MS,
  heartbeatJitter: 0.1,
  missedBeats: MISSED_HEARTBEATS,
  reconnectGraceMs: RECONNECT_GRACE_MS,
  restartGraceMs: RESTART_GRACE_MS,
  unknownGraceFactor: 3,
  unknownAfterMs: UNKNOWN_AFTER_MS,
  orphanAfterMs: ORPHAN_AFTER_MS,
  maxRegistrations: 32,
  registrationWindowMs: 8_000,
  statusFlushMs: 20,
  maxPendingStatuses: 10_000,
  maxStatusesPerWrite: 200,
  assignmentBatchMs: 10,
  maxChangesPerMessage: 500,
};
