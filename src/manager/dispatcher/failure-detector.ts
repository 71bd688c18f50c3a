import { NodeStatus_State, type Node, type WeightedPeer } from "../../model/generated/types.ts";
import {
  conditionOf,
  isConnected,
  isDown,
  lastFaultOf,
  serves,
} from "../../model/node/condition.ts";
import { REBOOT_MS } from "../../model/node/timers.ts";
import { timestampMs } from "../../model/time.ts";
import { TASKS_PER_TURN, forEachInTurns } from "../../system/async/pacing.ts";
import { runConcurrently } from "../../system/async/run-concurrently.ts";
import { Wake } from "../../system/async/wake.ts";
import type { Context } from "../../system/context.ts";
import type { Store } from "../store/store.ts";
import { NodeStates, type NodeEvent, type Phase } from "./core/node-states.ts";
import type { DispatcherOptions } from "./core/options.ts";
import type { ClusterFacts, RaftFacts } from "./core/timeouts.ts";
import { Liveness } from "./liveness.ts";
import { orphanTasks, writeState } from "./node-writes.ts";

export interface FailureDetectorDeps extends Pick<Context, "clock" | "log">, RaftFacts {
  readonly store: Store;
  /** This manager's node id, recorded in `appliedBy`. */
  readonly nodeId: string;
  readonly stallMs: () => number;
  readonly managers: () => readonly WeightedPeer[];
  readonly options: DispatcherOptions;
  /** The current heartbeat period. */
  readonly periodMs: () => number;
  /** Called when a node times out, before its state is written. */
  readonly onDown: (nodeId: string) => void;
}

/** Interval between checks for tasks to orphan on down nodes. */
const ORPHAN_CHECK_MS = 60_000;

/** Delay before a failed write is retried. */
const RETRY_MS = 500;

const UNKNOWN = {
  state: NodeStatus_State.UNKNOWN,
  message: "waiting for the node after a change of leader",
};
const DOWN = { state: NodeStatus_State.DOWN, message: "heartbeat failure" };

type Cause = Phase | "reboot";

const CAUSES: Readonly<Record<Cause, string>> = {
  reboot: "it did not return in time",
  heard: "its heartbeats stopped while its connection was open",
  disconnected: "its connection closed and it did not reconnect",
  restarting: "its daemon was stopped and did not return",
  switching: "it did not reconnect after its manager was interrupted",
  missing: "it did not register with the new leader",
  lost: "its manager is unreachable",
};

/** Runs the timers of `NodeStates`, and writes its verdicts: UNKNOWN, DOWN and orphaned tasks. */
export class FailureDetector {
  readonly #deps: FailureDetectorDeps;
  readonly #states: NodeStates;
  readonly #liveness: Liveness;
  /** Nodes to write as DOWN, with the wait that ran out. */
  readonly #pendingDown = new Map<string, Cause>();
  readonly #wake = new Wake();

  constructor(deps: FailureDetectorDeps) {
    this.#deps = deps;
    this.#states = new NodeStates(factsOf(deps), deps.clock.monotonicMs());
    this.#liveness = new Liveness(deps.clock, deps.stallMs, (nodeId) => this.#onDeadline(nodeId));
  }

  /** `forwardedBy` is the manager that forwarded the call, if any. */
  onHeartbeat(nodeId: string, forwardedBy?: string): void {
    this.#apply(nodeId, { kind: "heartbeat", forwardedBy });
  }

  onStopping(nodeId: string, isLasting: boolean): void {
    this.#apply(nodeId, { kind: "stopping", isLasting });
  }

  onSessionOpened(nodeId: string): void {
    this.#apply(nodeId, { kind: "sessionOpened" });
  }

  onDisconnected(nodeId: string): void {
    this.#applyToStored(nodeId, "disconnected");
  }

  /** True until the node registers with this leader, or is down. */
  isMissing(nodeId: string): boolean {
    const state = this.#states.get(nodeId);
    return state !== undefined && state.phase !== "down" && state.inherited !== undefined;
  }

  /** Drops all state of a removed node. */
  forget(nodeId: string): void {
    this.#liveness.forget(nodeId);
    this.#states.forget(nodeId);
  }

  async run(signal: AbortSignal): Promise<void> {
    const { store, clock } = this.#deps;
    try {
      const ids = store.view((tx) => tx.nodes.all()).map(({ id }) => id);
      await forEachInTurns(clock, ids, TASKS_PER_TURN, (id) => this.#inherit(id), signal);
      await runConcurrently(signal, [
        (inner) => this.#awaitMissing(ids, inner),
        (inner) => this.#markDown(inner),
        (inner) => this.#runOrphanChecks(inner),
      ]);
    } finally {
      this.#liveness.clear();
    }
  }

  #apply(nodeId: string, event: NodeEvent): void {
    const nowMs = this.#deps.clock.monotonicMs();
    const state = this.#states.apply(nodeId, event, nowMs);
    if (state === undefined) return;
    if (state.phase !== "down") {
      this.#liveness.expect(nodeId, Math.max(0, state.deadlineMs - nowMs));
      return;
    }
    if (state.after !== undefined) {
      this.#queueDown(nodeId, state.after);
      this.#deps.onDown(nodeId);
    }
    this.#awaitReboot(nodeId);
  }

  #queueDown(nodeId: string, cause: Cause): void {
    this.#pendingDown.set(nodeId, cause);
    this.#wake.set();
  }

  #awaitReboot(nodeId: string): void {
    if (conditionOf(this.#findNode(nodeId)) !== "rebooting") return;
    const waitMs = this.#rebootWaitMs(nodeId);
    if (waitMs > 0) this.#liveness.expect(nodeId, waitMs);
    else this.#queueDown(nodeId, "reboot");
  }

  #onDeadline(nodeId: string): void {
    if (this.#states.get(nodeId)?.phase === "down") this.#awaitReboot(nodeId);
    else this.#applyToStored(nodeId, "deadline");
  }

  #applyToStored(nodeId: string, kind: "disconnected" | "deadline"): void {
    const node = this.#findNode(nodeId);
    if (node) this.#apply(nodeId, { kind, node });
    else this.forget(nodeId);
  }

  #findNode(nodeId: string): Node | undefined {
    return this.#deps.store.view((tx) => tx.nodes.get(nodeId));
  }

  #inherit(nodeId: string): void {
    const node = this.#findNode(nodeId);
    if (node === undefined) return;
    // The time is not recorded, so use the node's last update as an upper bound.
    const wallMs = this.#deps.clock.wallMs();
    const agoMs = Math.max(0, wallMs - (timestampMs(node.meta.updatedAt) || wallMs));
    // A node that is down for a reported fault must register like any other, or it becomes silent.
    const downForMs = isDown(node) && !isConnected(node) ? agoMs : undefined;
    this.#apply(nodeId, { kind: "inherited", node, downForMs });
  }

  #isSilent(nodeId: string): boolean {
    return this.#states.get(nodeId)?.phase === "down" && this.#rebootWaitMs(nodeId) <= 0;
  }

  /** Returns the time that a host without heartbeats has left for its announced reboot. */
  #rebootWaitMs(nodeId: string): number {
    const state = this.#states.get(nodeId);
    if (state?.phase !== "down" || conditionOf(this.#findNode(nodeId)) !== "rebooting") return 0;
    return state.sinceMs + REBOOT_MS - this.#deps.clock.monotonicMs();
  }

  /** Marks nodes that have not registered as UNKNOWN, until they do or are marked down. */
  async #awaitMissing(nodeIds: readonly string[], signal: AbortSignal): Promise<void> {
    const { clock, options } = this.#deps;
    const recheck = (nodeId: string): void => this.#apply(nodeId, { kind: "recheck" });
    for (let ids = nodeIds; ids.length > 0; ids = ids.filter((id) => this.isMissing(id))) {
      await clock.sleep(options.unknownAfterMs, signal);
      if (signal.aborted) return;
      await forEachInTurns(clock, ids, TASKS_PER_TURN, recheck, signal);
      await this.#writeUnknown(ids, signal);
    }
  }

  async #writeUnknown(nodeIds: readonly string[], signal: AbortSignal): Promise<void> {
    const { store, log } = this.#deps;
    const ids = nodeIds.filter((id) => {
      const node = this.#findNode(id);
      // The mark must not give traffic to a node that had none.
      return this.isMissing(id) && serves(node) && conditionOf(node) !== "unknown";
    });
    try {
      await writeState(store, ids, UNKNOWN, (id) => this.isMissing(id));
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
      const pending = new Map(this.#pendingDown);
      this.#pendingDown.clear();
      try {
        await writeState(store, [...pending.keys()], DOWN, (id) => this.#isSilent(id));
        for (const [nodeId, cause] of pending) this.#logDown(nodeId, cause);
      } catch (error) {
        if (signal.aborted) return;
        log.warn("nodes not marked down", { count: pending.size, retryInMs: RETRY_MS, error });
        for (const [nodeId, cause] of pending) this.#pendingDown.set(nodeId, cause);
        await clock.sleep(RETRY_MS, signal);
        this.#wake.set();
      }
    }
  }

  #logDown(nodeId: string, cause: Cause): void {
    const node = this.#findNode(nodeId);
    if (!node || !isDown(node)) return; // It returned before the write.
    const hostname = node.description?.hostname ?? "";
    // A node with a failed disk reports that and disconnects.
    const fault = lastFaultOf(node);
    const reason =
      fault === undefined ? CAUSES[cause] : `it reported "${fault}", then ${CAUSES[cause]}`;
    this.#deps.log.warn("node down", { nodeId, hostname, reason });
  }

  async #runOrphanChecks(signal: AbortSignal): Promise<void> {
    const { store, clock, log, nodeId: managerId, options } = this.#deps;
    for (;;) {
      await clock.sleep(ORPHAN_CHECK_MS, signal);
      if (signal.aborted) return;
      for (const [nodeId, state] of this.#states.entries()) {
        if (state.phase !== "down") continue;
        if (clock.monotonicMs() - state.sinceMs < options.orphanAfterMs) continue;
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

function factsOf(deps: FailureDetectorDeps): ClusterFacts {
  const { store, managers, isLost } = deps;
  return {
    ...deps,
    nodeCount: () => store.view((tx) => tx.nodes.size),
    lostManagerCount: () => managers().filter(({ peer }) => isLost(peer?.nodeId ?? "")).length,
  };
}
