// The waits that follow a change of a node's condition (condition.ts), in the order in which they
// apply. leases.ts and reconnect.ts derive further times from them and from the cluster's settings.

// Until a node is down.

/** Used if the cluster's spec sets no heartbeat period. */
export const HEARTBEAT_MS = 1_000;
/** A node is silent after this many periods without a heartbeat. Source: swarmkit dispatcher. */
export const MISSED_HEARTBEATS = 3;
/** A new leader marks the nodes that have not registered by then as unknown. */
export const UNKNOWN_AFTER_MS = 1_000;
/** Least time to reconnect after a broken connection. It exceeds a daemon's startup time. */
export const RECONNECT_GRACE_MS = 1_800;
/** Time for an announced restart of skeind. A rebooting host is down at once, so its writers get this later. */
export const RESTART_GRACE_MS = 15_000;

// While it is down.

/** It stays on the entry list, so that a short silence changes nothing. */
export const ENTRY_LEAVE_MS = 5_000;
/** A home that reaches no other node closes its gates. Its standby still waits for the lease. */
export const CUT_OFF_MS = 6_000;
/** Outlasts a brief interruption of the network, during which a replacement would run beside the task. */
export const SINGLE_REPLICA_PATIENCE_MS = 10_000;
/** The lease of `standby: auto`. Outlasts an election or a restart of skeind, and lets a failover end within 30 s. */
export const FAILOVER_PATIENCE_MS = 20_000;
/** Default of `skein.patience`, for tasks with data, global services and jobs. */
export const DEFAULT_PATIENCE_MS = 30_000;
/** Delays a failover in place of a lease, if no task had one. */
export const FAILOVER_SILENCE_MS = 30_000;
/** A new standby needs all data again, so a short absence of the old one is waited for. */
export const STANDBY_ABSENCE_MS = 30_000;
/** Time for a host to boot, after it has announced a reboot or a stop of skeind, or after an outage of the managers. */
export const REBOOT_MS = 180_000;
/** Its tasks are orphaned, which frees their addresses. Source: swarmkit dispatcher. */
export const ORPHAN_AFTER_MS = 24 * 3_600_000;

// After its return.

/** A home that has announced a stop of skeind is back once it is connected this much later. */
export const STOP_RETURN_MS = 5_000;
/** Replaces the default of `skein.rebalance.after` for a service that the loss of one node would stop. */
export const URGENT_REBALANCE_MS = 10_000;
/** It joins the entry list only then, so that a node that keeps failing stays out. */
export const ENTRY_RETURN_MS = 60_000;
/** A node flaps if it fails again this soon after a return, until it has been up this long. */
export const STEADY_MS = 10 * 60_000;

// Until a node is unfit.

/** One round of checks and a heartbeat. The reports of other nodes may show that the fault is everywhere. */
export const SYMPTOM_SETTLE_MS = 6_000;
/** A node relieves no other this soon after its own symptoms: a shared fault ends on one node first. */
export const CONVALESCENCE_MS = 30_000;
/** Reports on the paths of a node that has just returned may date from its absence. */
export const PATH_GRACE_MS = 20_000;
/** `count` outages within `withinMs` make it unfit, if it was down for `leastMs` in each. */
export const FLAP_RULES = [
  { count: 2, leastMs: 8_000, withinMs: 60_000 },
  { count: 4, leastMs: 2_000, withinMs: 300_000 },
] as const;

// While it is unfit.

/** A task that found no other node looks for one again at this age, by which an update has moved on. */
export const LAST_RESORT_MS = 60_000;
/** Flapping remains a symptom for this long after a return. */
export const FLAPPING_MS = 60_000;
/** Failed starts remain a symptom for this long, unless one succeeds. Only a new task can test the node. */
export const FAILED_STARTS_MS = 180_000;
/** It is fit after this long without a symptom. Each relapse doubles the time, up to `STEADY_MS`. */
export const UNFIT_RETURN_MS = 60_000;
/** Its tasks have this long to leave, before a sick node with more at stake may take its turn. */
export const UNFIT_TURN_MS = 60_000;
/** Becoming unfit again this soon counts as a relapse. */
export const RELAPSE_MS = 3_600_000;
