import { assert, unreachable } from "../../../base/assert.ts";
import type { Node } from "../../../model/generated/types.ts";
import {
  MANY_NODES,
  failoverTimeoutMs,
  heartbeatTimeoutMs,
  lostSinceMs,
  reconnectTimeoutMs,
  registrationTimeoutMs,
  restartTimeoutMs,
  type ClusterFacts,
} from "./timeouts.ts";

/** Why a leader waits for a node. Each phase ends in `down` at its deadline. */
export type Phase =
  /** Sends heartbeats. */
  | "heard"
  /** Its connection has closed. */
  | "disconnected"
  /** Its daemon announced a stop, or handed over the leadership. */
  | "restarting"
  /** The manager that forwarded its heartbeats was interrupted. */
  | "switching"
  /** Has not registered with this leader. */
  | "missing"
  /** Missing, and Raft cannot reach its manager. */
  | "lost";

export interface AwaitedNode {
  readonly phase: Phase;
  readonly deadlineMs: number;
  /** The node as this leader found it. Present until the node registers. */
  readonly inherited?: Node | undefined;
  /** The manager that forwarded the last heartbeat, and when. */
  readonly forwarder?: { readonly id: string; readonly atMs: number } | undefined;
  /** When its daemon last announced a stop. */
  readonly stoppingMs?: number | undefined;
}

export interface DownNode {
  readonly phase: "down";
  readonly sinceMs: number;
  /** The phase that timed out. Absent if the node was down before this leader. */
  readonly after?: Phase;
}

export type NodeState = AwaitedNode | DownNode;

export type NodeEvent =
  /** A new leader found the node in the store. `downForMs` is present if it is down. */
  | { readonly kind: "inherited"; readonly node: Node; readonly downForMs?: number | undefined }
  | { readonly kind: "sessionOpened" }
  | { readonly kind: "heartbeat"; readonly forwardedBy?: string | undefined }
  | { readonly kind: "disconnected"; readonly node: Node }
  | { readonly kind: "stopping"; readonly isLasting?: boolean }
  /** Raft may have changed its view of which managers are reachable. */
  | { readonly kind: "recheck" }
  | { readonly kind: "deadline"; readonly node: Node };

/** The queue after a leader change counts as drained once no node has registered for this long. */
const QUEUE_IDLE_MS = 5_000;
/** A daemon exits this soon after its announcement. Until then its agent may reconnect, as after a handover. */
const STOP_MS = 3_000;

/**
 * The failure detector's state machine: one state per node, for one term of leadership. The caller
 * sends `deadline` when a state's deadline has passed.
 */
export class NodeStates {
  readonly #facts: ClusterFacts;
  readonly #electedAtMs: number;
  readonly #states = new Map<string, NodeState>();
  /** Number of missing nodes that have registered. */
  #returnedCount = 0;
  /** Deadlines are deferred until this time. */
  #queueDrainedAtMs = -Infinity;

  constructor(facts: ClusterFacts, electedAtMs: number) {
    this.#facts = facts;
    this.#electedAtMs = electedAtMs;
  }

  get(nodeId: string): NodeState | undefined {
    return this.#states.get(nodeId);
  }

  entries(): Iterable<readonly [string, NodeState]> {
    return this.#states.entries();
  }

  forget(nodeId: string): void {
    this.#states.delete(nodeId);
  }

  /** Returns the node's new state, or undefined if the event changed nothing. */
  apply(nodeId: string, event: NodeEvent, nowMs: number): NodeState | undefined {
    const next = this.#next(this.#states.get(nodeId), event, nowMs);
    if (next === undefined) return undefined;
    const isNewlyDown = next.phase === "down" && next.after !== undefined;
    assert(!isNewlyDown || event.kind === "deadline", "only a deadline takes a node down");
    this.#states.set(nodeId, next);
    return next;
  }

  #next(state: NodeState | undefined, event: NodeEvent, nowMs: number): NodeState | undefined {
    const awaited = state?.phase === "down" ? undefined : state;
    switch (event.kind) {
      case "inherited":
        // The node may have registered while the leader was still scanning the store.
        return state ? undefined : this.#inherit(event.node, event.downForMs, nowMs);
      case "sessionOpened":
        return this.#hear(awaited, undefined, nowMs);
      case "heartbeat":
        // A last heartbeat may arrive after the announcement.
        if (awaited?.phase === "restarting" && !awaited.inherited) return undefined;
        return this.#hear(awaited, event.forwardedBy, nowMs);
      case "disconnected":
        return awaited?.phase === "heard"
          ? this.#disconnect(awaited, event.node, nowMs)
          : undefined;
      case "stopping":
        return awaited && this.#stop(awaited, event.isLasting === true, nowMs);
      case "recheck":
        return awaited && this.#recheck(awaited, nowMs);
      case "deadline":
        return awaited && this.#expire(awaited, event.node, nowMs);
      default:
        return unreachable(event);
    }
  }

  #inherit(node: Node, downForMs: number | undefined, nowMs: number): NodeState {
    if (downForMs !== undefined) return { phase: "down", sinceMs: nowMs - downForMs };
    const deadlineMs = this.#electedAtMs + registrationTimeoutMs(this.#facts, node);
    return { phase: "missing", deadlineMs, inherited: node };
  }

  #hear(state: AwaitedNode | undefined, forwardedBy: string | undefined, nowMs: number): NodeState {
    if (state?.inherited && ++this.#returnedCount >= MANY_NODES)
      this.#queueDrainedAtMs = nowMs + QUEUE_IDLE_MS;
    const forwarder = forwardedBy === undefined ? undefined : { id: forwardedBy, atMs: nowMs };
    const deadlineMs = nowMs + heartbeatTimeoutMs(this.#facts);
    return { phase: "heard", deadlineMs, forwarder, stoppingMs: state?.stoppingMs };
  }

  /** A daemon that will not return counts as silent from now on. */
  #stop(state: AwaitedNode, isLasting: boolean, nowMs: number): NodeState {
    if (isLasting)
      return { phase: "restarting", deadlineMs: nowMs + heartbeatTimeoutMs(this.#facts) };
    const deadlineMs = nowMs + restartTimeoutMs(this.#facts);
    return extended({ ...state, stoppingMs: nowMs }, "restarting", deadlineMs);
  }

  #disconnect(state: AwaitedNode, node: Node, nowMs: number): NodeState {
    const { stoppingMs = -Infinity } = state;
    if (nowMs - stoppingMs < STOP_MS)
      return extended(state, "restarting", stoppingMs + restartTimeoutMs(this.#facts));
    return extended(state, "disconnected", nowMs + reconnectTimeoutMs(this.#facts, node));
  }

  /** A new leader learns only after a while which managers answer. The deadline moves either way. */
  #recheck(state: AwaitedNode, nowMs: number): AwaitedNode | undefined {
    const { inherited, phase } = state;
    if (inherited === undefined || phase === "restarting") return undefined;
    const sinceMs = lostSinceMs(this.#facts, inherited.id, this.#electedAtMs);
    if (sinceMs !== undefined && this.#facts.tookOver())
      return { phase: "restarting", deadlineMs: nowMs + restartTimeoutMs(this.#facts), inherited };
    const deadlineMs =
      sinceMs === undefined
        ? this.#electedAtMs + registrationTimeoutMs(this.#facts, inherited)
        : sinceMs + heartbeatTimeoutMs(this.#facts);
    if (deadlineMs === state.deadlineMs) return undefined;
    return { phase: sinceMs === undefined ? "missing" : "lost", deadlineMs, inherited };
  }

  #expire(state: AwaitedNode, node: Node, nowMs: number): NodeState {
    const rechecked = this.#recheck(state, nowMs);
    if (rechecked && rechecked.deadlineMs > nowMs) return rechecked;
    if (nowMs < this.#queueDrainedAtMs && !this.#facts.isLost(node.id))
      return { ...state, deadlineMs: nowMs + QUEUE_IDLE_MS };
    // The forwarding manager may have caused the silence, even if Raft has not given it up yet.
    // That does not apply to the node's own manager, which fails together with it.
    const { forwarder } = state;
    if (
      forwarder &&
      forwarder.id !== node.id &&
      this.#facts.wasInterrupted(forwarder.id, forwarder.atMs)
    )
      return { phase: "switching", deadlineMs: nowMs + failoverTimeoutMs(this.#facts, node) };
    return { phase: "down", sinceMs: nowMs, after: state.phase };
  }
}

function extended(state: AwaitedNode, phase: Phase, deadlineMs: number): AwaitedNode {
  return { ...state, phase, deadlineMs: Math.max(state.deadlineMs, deadlineMs) };
}
