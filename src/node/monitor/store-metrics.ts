import type { AddressAllocator } from "../../manager/allocator/address-allocator.ts";
import { TASK_LEASES } from "../../manager/replicated-store/records/lease-records.ts";
import { isRestart } from "../../manager/orchestrator/explain/cause.ts";
import { stateOf } from "../../manager/orchestrator/task-order.ts";
import type { ChangeOf, ReadTx, Store } from "../../manager/store/store.ts";
import { NodeStatus_State, TaskState } from "../../model/generated/types.ts";
import { isDown } from "../../model/node/condition.ts";
import { taskStateName } from "../../model/task/task-state.ts";
import { timestampMs } from "../../model/time.ts";
import {
  counter,
  gauge,
  type MetricFamily,
  type Metrics,
  type Sample,
} from "../../system/metrics.ts";
import { findingMetrics } from "./finding-metrics.ts";
import { TaskCounts } from "./task-counts.ts";
import { featureConflicts } from "../../model/node/feature-gate.ts";
import { hasHoldLabel } from "../../model/node/hold.ts";
import {
  SCALING_RECORDS,
  rebalanceStateOf,
} from "../../manager/replicated-store/records/balancing-records.ts";
import { jobMetrics } from "./job-metrics.ts";
import { canaryPhase } from "../../model/status/reasons.ts";
import { CANARY_PHASES } from "../../model/status/stored-texts.ts";
import { projectMetrics } from "../../features/compose/manager/project-metrics.ts";
import { entryMetrics } from "./entry-metrics.ts";
import { volumeHistoryMetrics } from "./volume-history-metrics.ts";
import { siteMetric } from "./site-metrics.ts";
import { rewindMetrics, standbyMetrics } from "./standby-metrics.ts";
import { writerMetric } from "./writer-metrics.ts";

/** Limit of series per metric with a service or network label. The most alarming are kept. */
const MAX_SERIES = 1000;

/** Metrics of the cluster's objects. Source of the `swarm_` names: swarmkit manager/metrics. */
export class StoreMetrics {
  /** Set while this manager leads. Only then are events counted, which excludes log replay. */
  allocator: AddressAllocator | undefined;
  readonly #store: Store;
  readonly #tasks = new TaskCounts();
  readonly #restarts = new Map<string, number>();

  constructor(store: Store) {
    this.#store = store;
  }

  /** Call once. Returns a function that unsubscribes. */
  watch(metrics: Metrics): () => void {
    for (const task of this.#store.view((tx) => tx.tasks.all())) this.#tasks.add(task, 1);
    return this.#store.onCommit(({ changes }) => {
      for (const change of changes) {
        const { kind, action, object } = change;
        if (kind === "service" && action === "remove") this.#restarts.delete(object.id);
        if (change.kind !== "task") continue;
        if (change.action === "update") this.#tasks.add(change.previous, -1);
        this.#tasks.add(change.object, action === "remove" ? -1 : 1);
        if (this.allocator) this.#recordEvent(change, metrics);
      }
    });
  }

  collect(): readonly MetricFamily[] {
    const { pendingByReason, pullsByState, byTrouble } = this.#tasks;
    const troubled = [...byTrouble].map(([reason, count]): Sample => [{ reason }, count]);
    const pending = [...pendingByReason].map(([reason, count]): Sample => [{ reason }, count]);
    const pulls = [...pullsByState].map(([state, count]): Sample => [{ state }, count]);
    return this.#store.view((tx) => [
      gauge("swarm_manager_nodes", "Nodes by state.", nodesByState(tx)),
      gauge(
        "skein_held_nodes",
        "Nodes in a reboot, takeover or hand-back.",
        tx.nodes.all().filter(hasHoldLabel).length,
      ),
      gauge(
        "swarm_manager_tasks_total",
        "Tasks by state, including ended ones.",
        this.#tasksByState(tx),
      ),
      ...(["services", "networks", "secrets", "configs"] as const).map((table) =>
        gauge(`swarm_manager_${table}_total`, `Number of ${table}.`, tx[table].size),
      ),
      ...findingMetrics(tx.nodes.all(), MAX_SERIES),
      gauge("skein_pending_tasks", "Tasks that wait for a node or an address.", pending),
      gauge("skein_troubled_tasks", "Running tasks that are unhealthy or silent.", troubled),
      gauge("skein_update_pulls", "Pulls ahead of updates, one per service and node.", pulls),
      gauge("skein_canary_updates", "Updates that are not promoted yet.", canariesByPhase(tx)),
      gauge("skein_task_leases", "Leases of at-most-one tasks.", TASK_LEASES.keys(tx).length),
      gauge("skein_gated_leases", "Leases whose end closes a network.", leaseCount(tx, "isGated")),
      gauge("skein_waived_leases", "Leases without a copy to promote.", leaseCount(tx, "waiver")),
      gauge(
        "skein_autoscaling_blocked",
        "Services that cannot follow their load.",
        blockedScaling(tx),
      ),
      gauge(
        "skein_rebalancing_tasks",
        "Tasks that rebalancing is moving.",
        rebalanceStateOf(tx).moves.filter(({ state }) => state === "moving").length,
      ),
      ...(this.allocator ? this.#collectAsLeader(tx, this.allocator) : []),
    ]);
  }

  /** Tasks that were running when their node went down have the state `lost`. */
  #tasksByState(tx: ReadTx): readonly Sample[] {
    const { byState, runningByNode } = this.#tasks;
    const lost = tx.nodes
      .all()
      .filter(isDown)
      .reduce((sum, { id }) => sum + (runningByNode.get(id) ?? 0), 0);
    const samples = [...byState].map(([state, count]): Sample => [
      { state: taskStateName(state) },
      state === TaskState.RUNNING ? count - lost : count,
    ]);
    return [...samples, [{ state: "lost" }, lost]];
  }

  #collectAsLeader(tx: ReadTx, allocator: AddressAllocator): readonly MetricFamily[] {
    const restarts = tx.services
      .all()
      .map(({ id, spec }): Sample => [
        { service: spec.annotations.name },
        this.#restarts.get(id) ?? 0,
      ])
      .sort((a, b) => b[1] - a[1])
      .slice(0, MAX_SERIES);
    const free = tx.networks
      .all()
      .filter(({ id }) => allocator.has(id))
      .map(({ id, spec }): Sample => [
        { network: spec.annotations.name },
        allocator.scarcestFreeCount(id),
      ])
      .sort((a, b) => a[1] - b[1])
      .slice(0, MAX_SERIES);
    const conflicts = featureConflicts(
      tx.services.all(),
      () => tx.nodes.all(),
      tx.clusters.all()[0],
    );
    return [
      ...jobMetrics(tx, MAX_SERIES),
      ...entryMetrics(tx, MAX_SERIES),
      writerMetric(tx),
      siteMetric(tx, MAX_SERIES),
      projectMetrics(tx),
      ...standbyMetrics(tx, MAX_SERIES),
      ...volumeHistoryMetrics(tx, MAX_SERIES),
      ...rewindMetrics(tx, MAX_SERIES),
      counter("skein_service_restarts_total", "Ended tasks that this manager replaced.", restarts),
      gauge("skein_network_free_addresses", "Free addresses in the fuller IP family.", free),
      gauge(
        "skein_feature_unsupported_nodes",
        "Nodes that lack a feature that is in use.",
        new Set(conflicts.flatMap(({ nodeIds }) => nodeIds)).size,
      ),
    ];
  }

  #recordEvent(change: ChangeOf<"task">, metrics: Metrics): void {
    const { serviceId, meta } = change.object;
    if (change.action === "create" && isRestart(change.object)) {
      this.#restarts.set(serviceId, (this.#restarts.get(serviceId) ?? 0) + 1);
    }
    const state = stateOf(change.object);
    if (change.action !== "update" || stateOf(change.previous) === state) return;
    const ageMs = timestampMs(meta.updatedAt) - timestampMs(meta.createdAt);
    if (state === TaskState.ASSIGNED) metrics.observe("placement", ageMs);
    if (state === TaskState.RUNNING) metrics.observe("taskStart", ageMs);
  }
}

function canariesByPhase(tx: ReadTx): readonly Sample[] {
  const phases = tx.services.all().map(({ updateStatus }) => canaryPhase(updateStatus));
  return CANARY_PHASES.map((phase) => [{ phase }, phases.filter((each) => each === phase).length]);
}

function nodesByState(tx: ReadTx): readonly Sample[] {
  const states = tx.nodes.all().map(({ status }) => status.state);
  return Object.entries(NodeStatus_State).map(([name, state]) => [
    { state: name.toLowerCase() },
    states.filter((each) => each === state).length,
  ]);
}

function blockedScaling(tx: ReadTx): readonly Sample[] {
  const obstacles = SCALING_RECORDS.keys(tx).map((id) => SCALING_RECORDS.get(tx, id)?.obstacle);
  return ["maximum", "samples"].map((reason) => [
    { reason },
    obstacles.filter((each) => each === reason).length,
  ]);
}

function leaseCount(tx: ReadTx, field: "isGated" | "waiver"): number {
  return TASK_LEASES.keys(tx).filter((taskId) => TASK_LEASES.get(tx, taskId)?.[field]).length;
}
