/** Name and help text of each histogram. Source of the `swarm_` names: swarmkit. */
export const TIMINGS = {
  proposal: ["swarm_raft_transaction_latency_seconds", "Time to commit and apply a Raft entry."],
  snapshot: ["swarm_raft_snapshot_latency_seconds", "Time to write a snapshot."],
  write: ["swarm_store_write_tx_latency_seconds", "Time of a write transaction, with queueing."],
  batch: ["swarm_store_batch_latency_seconds", "Time to run and commit a group of transactions."],
  lock: [
    "swarm_store_memory_store_lock_duration_seconds",
    "Time that a group blocks other writes.",
  ],
  read: ["swarm_store_read_tx_latency_seconds", "Time of a read transaction."],
  taskStart: ["swarm_dispatcher_scheduling_delay_seconds", "Time from task creation to running."],
  placement: ["skein_placement_seconds", "Time from task creation to its assignment to a node."],
  eventLoop: ["skein_event_loop_delay_seconds", "Lateness of a periodic timer."],
} as const;

/** Metrics seam for events. Current values are read at scrape time instead, as `MetricFamily`. */
export interface Metrics {
  observe(timing: keyof typeof TIMINGS, ms: number): void;
  /** `route` must come from a fixed set: never pass a request's path. */
  countRequest(route: string, status: number, ms: number): void;
}

export type Sample = readonly [labels: Readonly<Record<string, string>>, value: number];

export interface MetricFamily {
  readonly type: "gauge" | "counter";
  readonly name: string;
  readonly help: string;
  readonly samples: readonly Sample[];
}

type Value = number | boolean | readonly Sample[];

export function gauge(name: string, help: string, value: Value): MetricFamily {
  const samples: readonly Sample[] = typeof value === "object" ? value : [[{}, Number(value)]];
  return { type: "gauge", name, help, samples };
}

export function counter(name: string, help: string, value: Value): MetricFamily {
  return { ...gauge(name, help, value), type: "counter" };
}
