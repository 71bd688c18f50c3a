import { NodeStatus_State } from "../../model/generated/types.ts";
import type { Node, WeightedPeer } from "../../model/generated/types.ts";
import { isDockerEngine } from "../../model/labels/engine-kind.ts";
import {
  ADOPTION_LIMIT_MS,
  AWAITING_ADOPTION,
  engineReconnectLimitMs,
  reconnectLimitMs,
} from "../../model/reconnect.ts";
import { timestampMs } from "../../model/time.ts";
import type { Clock } from "../../system/clock.ts";
import type { Log } from "../../system/log.ts";
import { forEachInTurns } from "../../system/async/pacing.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Store } from "../store/store.ts";
import { Liveness } from "./liveness.ts";
import { orphanTasks, writeState } from "./node-writes.ts";
import type { DispatcherOptions } from "./options.ts";

export interface FailureDetectorDeps {
  readonly store: Store;
  readonly clock: Clock;
  readonly log: Log;
  /** This manager's node id, recorded in `appliedBy`. */
  readonly nodeId: string;
  readonly stallMs: () => number;
  readonly managers: () => readonly WeightedPeer[];
  readonly isLost: (nodeId: string) => boolean;
  readonly wasInterrupted?: (nodeId: string, sinceMs: number) => boolean;
  readonly leaderlessMs: () => number;
  readonly tookOver: () => boolean;
  readonly options: DispatcherOptions;
  /** The current heartbeat period. */
  readonly periodMs: () => number;
  /** Called when a node times out, before its state is written. */
  readonly onDown: (nodeId: string) => void;
}

interface MissingNode {
  readonly node: Node;
  /** Time allowed for registering, counted from the leader change. */
  timeoutMs: number;
}

/** Interval between checks for tasks to orphan on down nodes. */
const ORPHAN_CHECK_MS = 60_000;

/** Grace period for a manager's node once Raft reports the manager unreachable. */
const LOST_GRACE_MS = 500;

/** From this many nodes on, reconnecting agents may have to queue for the leader. */
const MANY_NODES = 100;
/** Added to the reconnect grace period for every `MANY_NODES` nodes. */
const QUEUE_GRACE_MS = 200;
/** The queue after a leader change counts as drained once no node has registered for this long. */
const QUEUE_IDLE_MS = 5_000;

/** A few milliseconds of work. */
const NODES_PER_TURN = 1000;

/** Delay before a failed write is retried. */
const RETRY_MS = 500;

const UNKNOWN = {
  state: NodeStatus_State.UNKNOWN,
  message: "waiting for the node after a change of leader",
};
const DOWN = { state: NodeStatus_State.DOWN, message: "heartbeat failure" };

/**
 * Marks nodes DOWN when their heartbeats stop, and eventually orphans their tasks.
 *
 * A new leader has no sessions. Nodes that were down stay down until they register. The others get
 * a timeout that depends on the length of the outage. After a short outage, the node of a manager
 * that Raft cannot reach is marked down early. A node that registers in time keeps its tasks, so a
 * leader change alone replaces no task.
 */
export class FailureDetector {
  readonly #deps: FailureDetectorDeps;
  readonly #liveness: Liveness;
  /** Nodes that were not down under the last leader and have not registered with this one. */
  readonly #missing = new Map<string, MissingNode>();
  #leaderSinceMs = 0;
  /** Number of missing nodes that have registered. */
  #returnedCount = 0;
  /** Timeouts are deferred until this monotonic time. */
  #queueDrainedAtMs = -Infinity;
  /** The manager that forwarded a node's last heartbeat and the monotonic time of it, by node. */
  readonly #forwarders = new Map<string, { readonly id: string; readonly atMs: number }>();
  /** Monotonic time at which each node went down. */
  readonly #downSinceMs = new Map<string, number>();
  /** Nodes whose daemons are being stopped, perhaps to be restarted. */
  readonly #stopping = new Set<string>();
  /** Nodes that are failing over from a dead manager. */
  readonly #switching = new Set<string>();
  readonly #pendingDown = new Set<string>();
  readonly #wake = new Wake();

  constructor(deps: FailureDetectorDeps) {
    this.#deps = deps;
    this.#liveness = new Liveness(deps.clock, deps.stallMs, (nodeId) => this.#onTimeout(nodeId));
  }

  /** Resets the node's timeout. `forwardedBy` is the manager that forwarded the call, if any. */
  onHeartbeat(nodeId: string, forwardedBy?: string): void {
    if (forwardedBy === undefined) this.#forwarders.delete(nodeId);
    else this.#forwarders.set(nodeId, { id: forwardedBy, atMs: this.#deps.clock.monotonicMs() });
    // A last heartbeat may arrive after the announcement.
    if (!this.#stopping.has(nodeId)) this.#liveness.expect(nodeId, this.#heartbeatTimeoutMs());
    if (this.#missing.delete(nodeId) && ++this.#returnedCount >= MANY_NODES)
      this.#queueDrainedAtMs = this.#deps.clock.monotonicMs() + QUEUE_IDLE_MS;
    this.#switching.delete(nodeId);
    this.#downSinceMs.delete(nodeId);
  }

  /**
   * Extends the timeout when the node's daemon announces a shutdown, because its containers keep
   * running.
   */
  onStopping(nodeId: string): void {
    this.#stopping.add(nodeId);
    this.#liveness.expect(nodeId, this.#deps.options.restartGraceMs);
  }

  onSessionOpened(nodeId: string): void {
    this.#stopping.delete(nodeId);
  }

  onDisconnected(nodeId: string): void {
    const { store, options } = this.#deps;
    if (this.#stopping.has(nodeId)) return;
    const node = store.view((tx) => tx.nodes.get(nodeId));
    if (!node || !isDockerEngine(node)) {
      const queueMs = QUEUE_GRACE_MS * Math.floor(store.view((tx) => tx.nodes.size) / MANY_NODES);
      this.#liveness.shortenDeadline(nodeId, options.reconnectGraceMs + queueMs);
      return;
    }
    // A Docker Engine that disconnects is restarting or failing over. A dead machine would time out
    // instead.
    if (!this.#switching.has(nodeId)) this.#liveness.expect(nodeId, options.restartGraceMs);
  }

  /** Drops all state of a removed node. */
  forget(nodeId: string): void {
    this.#liveness.forget(nodeId);
    this.#forwarders.delete(nodeId);
    this.#missing.delete(nodeId);
    this.#downSinceMs.delete(nodeId);
    this.#stopping.delete(nodeId);
    this.#switching.delete(nodeId);
  }

  async run(signal: AbortSignal): Promise<void> {
    try {
      await this.#takeOver(signal);
      await runConcurrently(signal, [
        (inner) => this.#awaitMissing(inner),
        (inner) => this.#markDown(inner),
        (inner) => this.#runOrphanChecks(inner),
      ]);
    } finally {
      this.#liveness.clear();
    }
  }

  #heartbeatTimeoutMs(): number {
    return this.#deps.periodMs() * this.#deps.options.missedBeats;
  }

  /** How long a node has to register with a new leader. */
  #registrationTimeoutMs(node: Node): number {
    const { options, managers, isLost, leaderlessMs } = this.#deps;
    const minMs = this.#heartbeatTimeoutMs() * options.unknownGraceFactor;
    if (node.status?.message === AWAITING_ADOPTION) return Math.max(minMs, ADOPTION_LIMIT_MS);
    if (isDockerEngine(node)) {
      const dead = managers().filter(({ peer }) => isLost(peer?.nodeId ?? ""));
      return Math.max(minMs, engineReconnectLimitMs(dead.length));
    }
    // An UNKNOWN node never reached the previous leader either, so its outage has no known length.
    const isUnknown = node.status?.state === UNKNOWN.state;
    const outageMs = isUnknown ? Infinity : leaderlessMs() + this.#heartbeatTimeoutMs();
    return Math.max(minMs, reconnectLimitMs(outageMs));
  }

  /** How long a node may need to replace its session after its manager died. */
  #failoverTimeoutMs(nodeId: string): number {
    const node = this.#deps.store.view((tx) => tx.nodes.get(nodeId));
    // Docker Engine does not retry the manager that it has just lost.
    return node && isDockerEngine(node)
      ? engineReconnectLimitMs(0)
      : reconnectLimitMs(this.#heartbeatTimeoutMs());
  }

  #takeOver(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    this.#leaderSinceMs = clock.monotonicMs();
    const expect = ({ id }: Node): void => {
      // The node may have registered or been removed in an earlier turn.
      const node = store.view((tx) => tx.nodes.get(id));
      if (node && !this.#liveness.has(id)) this.#expectNode(node);
    };
    const nodes = store.view((tx) => tx.nodes.all());
    return forEachInTurns(clock, nodes, NODES_PER_TURN, expect, signal);
  }

  #expectNode(node: Node): void {
    const { clock } = this.#deps;
    const { id, status, meta } = node;
    if (status?.state === NodeStatus_State.DOWN) {
      // The time is not recorded, so use the node's last update as an upper bound.
      const sinceWallMs = timestampMs(meta?.updatedAt) || clock.wallMs();
      const agoMs = Math.max(0, clock.wallMs() - sinceWallMs);
      this.#downSinceMs.set(id, clock.monotonicMs() - agoMs);
    } else {
      const timeoutMs = this.#registrationTimeoutMs(node);
      this.#missing.set(id, { node, timeoutMs });
      this.#liveness.expect(id, timeoutMs);
    }
  }

  #onTimeout(nodeId: string): void {
    if (this.#deps.clock.monotonicMs() < this.#queueDrainedAtMs && !this.#deps.isLost(nodeId)) {
      this.#liveness.expect(nodeId, QUEUE_IDLE_MS);
      return;
    }
    const forwarder = this.#forwarders.get(nodeId);
    this.#forwarders.delete(nodeId);
    const wasInterrupted = this.#deps.wasInterrupted ?? this.#deps.isLost;
    if (forwarder !== undefined && wasInterrupted(forwarder.id, forwarder.atMs)) {
      // The forwarding manager may have caused the silence, even if it is back or Raft has not
      // given it up yet. Allow the node time to fail over.
      this.#switching.add(nodeId);
      this.#liveness.expect(nodeId, this.#failoverTimeoutMs(nodeId));
      return;
    }
    this.#missing.delete(nodeId);
    this.#stopping.delete(nodeId);
    this.#switching.delete(nodeId);
    this.#downSinceMs.set(nodeId, this.#deps.clock.monotonicMs());
    this.#pendingDown.add(nodeId);
    this.#wake.set();
    this.#deps.onDown(nodeId);
  }

  /** Marks nodes that have not registered as UNKNOWN, until they do or are marked down. */
  async #awaitMissing(signal: AbortSignal): Promise<void> {
    const { clock, options } = this.#deps;
    while (this.#missing.size > 0) {
      await clock.sleep(options.unknownAfterMs, signal);
      if (signal.aborted) return;
      const shorten = (missing: MissingNode): void => this.#shortenWait(missing);
      await forEachInTurns(clock, this.#missing.values(), NODES_PER_TURN, shorten, signal);
      await this.#writeUnknown(signal);
    }
  }

  /** Recomputes the timeout now that Raft has determined which managers are reachable. */
  #shortenWait(missing: MissingNode): void {
    const { clock, isLost, leaderlessMs, tookOver } = this.#deps;
    const { node } = missing;
    if (this.#stopping.has(node.id)) return;
    // After a longer outage the managers themselves may still be reconnecting.
    if (isLost(node.id) && leaderlessMs() <= this.#heartbeatTimeoutMs()) {
      // After a leadership transfer, the daemon may be restarting while its containers run.
      if (tookOver()) this.onStopping(node.id);
      else this.#liveness.shortenDeadline(node.id, LOST_GRACE_MS);
      return;
    }
    const timeoutMs = this.#registrationTimeoutMs(node);
    if (timeoutMs >= missing.timeoutMs) return;
    missing.timeoutMs = timeoutMs;
    const waitedMs = clock.monotonicMs() - this.#leaderSinceMs;
    this.#liveness.shortenDeadline(node.id, Math.max(0, timeoutMs - waitedMs));
  }

  async #writeUnknown(signal: AbortSignal): Promise<void> {
    const { store, log } = this.#deps;
    try {
      const isUnwritten = ({ id, status }: Node): boolean =>
        this.#missing.has(id) && status?.state !== UNKNOWN.state;
      const nodes = store.view((tx) => tx.nodes.all()).filter(isUnwritten);
      const ids = nodes.map(({ id }) => id);
      if (ids.length === 0) return;
      await writeState(store, ids, UNKNOWN, (nodeId) => this.#missing.has(nodeId));
    } catch (error) {
      // Not fatal: the nodes' timeouts still apply.
      if (!signal.aborted) log.warn("nodes not marked unknown", { error });
    }
  }

  async #markDown(signal: AbortSignal): Promise<void> {
    const { store, clock, log } = this.#deps;
    for (;;) {
      await this.#wake.wait(signal);
      if (signal.aborted) return;
      const nodeIds = [...this.#pendingDown];
      this.#pendingDown.clear();
      try {
        await writeState(store, nodeIds, DOWN, (nodeId) => this.#downSinceMs.has(nodeId));
        for (const nodeId of nodeIds) log.warn("node down", { nodeId });
      } catch (error) {
        if (signal.aborted) return;
        log.warn("nodes not marked down", { count: nodeIds.length, retryInMs: RETRY_MS, error });
        for (const nodeId of nodeIds) this.#pendingDown.add(nodeId);
        await clock.sleep(RETRY_MS, signal);
        this.#wake.set();
      }
    }
  }

  async #runOrphanChecks(signal: AbortSignal): Promise<void> {
    const { store, clock, log, nodeId: managerId, options } = this.#deps;
    for (;;) {
      await clock.sleep(ORPHAN_CHECK_MS, signal);
      if (signal.aborted) return;
      for (const [nodeId, sinceMs] of [...this.#downSinceMs]) {
        if (clock.monotonicMs() - sinceMs < options.orphanAfterMs) continue;
        try {
          const count = await orphanTasks(store, nodeId, { managerId, wallMs: clock.wallMs() });
          if (count > 0) log.warn("orphaned the tasks of a down node", { nodeId, count });
        } catch (error) {
          if (signal.aborted) return;
          log.warn("failed to orphan the tasks of a down node", { nodeId, error });
        }
      }
    }
  }
}
