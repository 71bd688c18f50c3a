import { TASK_PORT, type ProbeTarget, type ProbedPeer } from "./probed-peers.ts";

/** Bounds a node's probes in a cluster of any size. Further peers wait for a later round. */
export const PEERS_PER_ROUND = 32;
/** A peer is silent after this many unanswered probes in a row, as with heartbeats. */
const MAX_MISSES = 3;

export type PeerProbe = Pick<ProbedPeer, "nodeId" | "targets">;

interface PeerState {
  readonly peer: ProbedPeer;
  misses: number;
  /** The target that answered last. */
  responder: ProbeTarget | undefined;
}

/** Chooses the peers to probe in each round, and those to exclude from load balancing. */
export class PeerHealth {
  /** Ordered from least to most recently probed. */
  readonly #states = new Map<string, PeerState>();

  /** Keeps the results and the order of peers that are already known. New ones in `silent` start silent. */
  setPeers(peers: readonly ProbedPeer[], silent: ReadonlySet<string> = new Set()): void {
    const nodeIds = new Set(peers.map(({ nodeId }) => nodeId));
    for (const nodeId of this.#states.keys()) if (!nodeIds.has(nodeId)) this.#states.delete(nodeId);
    for (const peer of peers) {
      const initial = silent.has(peer.nodeId) ? MAX_MISSES : 0;
      const { misses = initial, responder } = this.#states.get(peer.nodeId) ?? {};
      this.#states.set(peer.nodeId, { peer, misses, responder });
    }
  }

  /**
   * Makes each peer silent at its next miss, unless it answers first. The loss of the leader already
   * shows a failure, and a wrong exclusion ends with the next answer.
   */
  suspectAll(): void {
    for (const state of this.#states.values())
      state.misses = Math.max(state.misses, MAX_MISSES - 1);
  }

  /**
   * Peers that have just missed a probe come first, and are tried on all their targets. Once a task
   * has answered, no firewall hides the tasks, so the gateways no longer count: they outlive the engine.
   */
  nextRound(): readonly PeerProbe[] {
    const states = [...this.#states.values()];
    const isSuspect = ({ misses }: PeerState): boolean => misses > 0 && misses < MAX_MISSES;
    const due = [...states.filter(isSuspect), ...states.filter((each) => !isSuspect(each))];
    return due.slice(0, PEERS_PER_ROUND).map(({ peer: { nodeId, targets }, misses, responder }) => {
      const preferred = responder ? [responder] : targets.slice(0, 1);
      const tasks = targets.filter(({ port }) => port === TASK_PORT);
      const all = responder?.port === TASK_PORT && tasks.length > 0 ? tasks : targets;
      return { nodeId, targets: misses > 0 ? all : preferred };
    });
  }

  /** `responder` is undefined if no target of the probe has answered. */
  record(nodeId: string, responder: ProbeTarget | undefined): void {
    const state = this.#states.get(nodeId);
    if (state === undefined) return;
    state.misses = responder ? 0 : state.misses + 1;
    state.responder = responder ?? state.responder;
    this.#states.delete(nodeId);
    this.#states.set(nodeId, state);
  }

  /** False if all peers are dead, this node is cut off, or a firewall drops its probes. */
  get hasAnswers(): boolean {
    return [...this.#states.values()].some((each) => each.responder && !isSilent(each));
  }

  /** The silent peers with tasks. Even if the fault is local, this node's own tasks work. */
  excluded(): ReadonlySet<string> {
    const states = [...this.#states.values()];
    const silent = states.filter((each) => isSilent(each) && each.peer.hasServingTasks);
    return new Set(silent.map(({ peer }) => peer.nodeId));
  }
}

function isSilent({ misses }: PeerState): boolean {
  return misses >= MAX_MISSES;
}
