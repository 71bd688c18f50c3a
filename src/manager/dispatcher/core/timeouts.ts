import type { Node } from "../../../model/generated/types.ts";
import { isDockerEngine } from "../../../model/labels/engine-kind.ts";
import { awaitsAdoption, conditionOf } from "../../../model/node/condition.ts";
import {
  ADOPTION_LIMIT_MS,
  engineReconnectLimitMs,
  reconnectLimitMs,
} from "../../../model/node/reconnect.ts";
import type { DispatcherOptions } from "./options.ts";

/** What Raft knows about the other managers and the last election. Times are monotonic. */
export interface RaftFacts {
  /** True if the node is another manager and Raft cannot reach it. */
  readonly isLost: (nodeId: string) => boolean;
  /** Time of the last Raft message from the node's manager, if any. */
  readonly lastContactMs: (nodeId: string) => number | undefined;
  /** True if Raft's contact with the manager has had a gap since `sinceMs`. */
  readonly wasInterrupted: (managerId: string, sinceMs: number) => boolean;
  /** Time without a leader before this one; Infinity if unknown. */
  readonly leaderlessMs: () => number;
  /** True if the previous leader handed over, as it does when its daemon is stopped. */
  readonly tookOver: () => boolean;
}

/** What the failure detector reads about the cluster. */
export interface ClusterFacts extends RaftFacts {
  readonly options: DispatcherOptions;
  readonly periodMs: () => number;
  readonly nodeCount: () => number;
  readonly lostManagerCount: () => number;
}

/** From this many nodes on, reconnecting agents may have to queue for the leader. */
export const MANY_NODES = 100;
/** Added to the reconnect grace period for every `MANY_NODES` nodes. */
const QUEUE_GRACE_MS = 200;

/** No node is down after a shorter silence. Every other timeout here can only add to it. */
export function heartbeatTimeoutMs({ periodMs, options }: ClusterFacts): number {
  return periodMs() * options.missedBeats;
}

/** For a daemon that announced its stop, whose containers keep running. */
export function restartTimeoutMs(facts: ClusterFacts): number {
  return Math.max(facts.options.restartGraceMs, heartbeatTimeoutMs(facts));
}

/** A Docker Engine that disconnects is restarting or failing over, and is slow at both. */
export function reconnectTimeoutMs(facts: ClusterFacts, node: Node): number {
  if (isDockerEngine(node)) return restartTimeoutMs(facts);
  const queueMs = QUEUE_GRACE_MS * Math.floor(facts.nodeCount() / MANY_NODES);
  return facts.options.reconnectGraceMs + queueMs;
}

/** Time to replace a session after its manager died. Docker Engine does not retry that manager. */
export function failoverTimeoutMs(facts: ClusterFacts, node: Node): number {
  return isDockerEngine(node)
    ? engineReconnectLimitMs(0)
    : reconnectLimitMs(heartbeatTimeoutMs(facts));
}

/** Time to register with a new leader. `node` is as the previous leader left it. */
export function registrationTimeoutMs(facts: ClusterFacts, node: Node): number {
  const timeoutMs = heartbeatTimeoutMs(facts);
  const minMs = timeoutMs * facts.options.unknownGraceFactor;
  if (awaitsAdoption(node)) return Math.max(minMs, ADOPTION_LIMIT_MS);
  if (isDockerEngine(node))
    return Math.max(minMs, engineReconnectLimitMs(facts.lostManagerCount()));
  // An UNKNOWN node never reached the previous leader either, so its outage has no known length.
  const isUnknown = conditionOf(node) === "unknown";
  return Math.max(minMs, reconnectLimitMs(isUnknown ? Infinity : facts.leaderlessMs() + timeoutMs));
}

/**
 * Returns when the node of an unreachable manager fell silent, if that was shortly before this
 * leader's election. After a longer outage, the manager may still be reconnecting.
 */
export function lostSinceMs(
  facts: ClusterFacts,
  nodeId: string,
  electedAtMs: number,
): number | undefined {
  if (!facts.isLost(nodeId)) return undefined;
  // Followers exchange no messages, so only the previous leader has a recent contact.
  return [facts.lastContactMs(nodeId) ?? -Infinity, electedAtMs - facts.leaderlessMs()].find(
    (atMs) => electedAtMs - atMs <= heartbeatTimeoutMs(facts),
  );
}
