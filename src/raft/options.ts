import type { Context } from "../system/context.ts";
import type { Dialer } from "../system/rpc.ts";
import type { Storage } from "../system/storage/storage.ts";
import type { CompactionLimits } from "./disk/compaction.ts";
import type { Epoch } from "./core/epoch.ts";
import type { StateMachine } from "./state-machine.ts";

/** Heartbeat and election timing. Should be the same on all of Skein's members. */
export interface RaftTiming {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
  /** Election timeout. Randomized between this value and twice this value. */
  readonly electionTicks: number;
  /** Docker's managers answer pre-votes, but request none. */
  readonly preVote: boolean;
}

/**
 * Timing for Skein-only clusters: failover takes about half a second. More frequent heartbeats
 * would barely shorten it, and they dominate an idle manager's CPU use.
 */
export const FAST_TIMING: RaftTiming = {
  tickMs: 50,
  heartbeatTicks: 2,
  electionTicks: 6,
  preVote: true,
};

/** Timing while a member is Docker's. Source: swarmkit manager/state/raft/raft.go. */
export const DOCKER_TIMING: RaftTiming = {
  tickMs: 1000,
  heartbeatTicks: 1,
  electionTicks: 10,
  preVote: true,
};

/** The timing in effect: Docker's while a member is Docker's, and otherwise the configured one. */
export class GroupTiming implements RaftTiming {
  readonly #configured: RaftTiming;
  #current: RaftTiming;

  constructor(configured: RaftTiming) {
    this.#configured = this.#current = configured;
  }

  get tickMs(): number {
    return this.#current.tickMs;
  }

  get heartbeatTicks(): number {
    return this.#current.heartbeatTicks;
  }

  get electionTicks(): number {
    return this.#current.electionTicks;
  }

  get preVote(): boolean {
    return this.#current.preVote;
  }

  get isDockers(): boolean {
    return this.#current === DOCKER_TIMING;
  }

  /** Returns true if the timing has changed. */
  follow(hasDockerMember: boolean): boolean {
    const previous = this.#current;
    this.#current = hasDockerMember ? DOCKER_TIMING : this.#configured;
    return this.#current !== previous;
  }
}

export interface RaftLimits extends CompactionLimits {
  /** Total size of pending proposals. Further ones fail with `resourceExhausted`. */
  readonly maxProposalBytes: number;
  /** Size limit of one proposal, which must fit in a 4 MiB gRPC message. */
  readonly maxEntryBytes: number;
  /** Size limit of the entries in one append. */
  readonly maxMessageBytes: number;
  /** Per-follower limits on unacknowledged appends. */
  readonly maxInflightMessages: number;
  readonly maxInflightBytes: number;
}

/** Source of `snapshotInterval` and `keptEntries`: swarmkit DefaultRaftConfig. */
export const DEFAULT_LIMITS: RaftLimits = {
  maxProposalBytes: 32 << 20,
  maxEntryBytes: 3 << 20,
  maxMessageBytes: 256 << 10,
  maxInflightMessages: 256,
  maxInflightBytes: 64 << 20,
  snapshotInterval: 10_000,
  snapshotBytes: 64 << 20,
  keptEntries: 500,
  keptBytes: 16 << 20,
};

/** Force-new-cluster state that a node stores outside its log. */
export interface EpochOptions {
  /** Highest epoch seen. The node never joins a lower one, and forces only a higher one. */
  readonly seenEpoch: Epoch;
  /** Cluster id required in certificates, since clusters can share a root. Unchecked if absent. */
  readonly organization: string;
  /** Addresses (`host:port`) of the managers removed by force-new-cluster. */
  readonly formerManagers: readonly string[];
  /** Called with the full list when a peer reports additional former managers. */
  readonly onFormerManagers: (addresses: readonly string[]) => void;
  /**
   * Addresses (`host:port`) of unreachable nodes. Any of them may be a manager of the replaced
   * cluster, because roles can have changed on both sides since the split.
   */
  readonly lostNodes: () => readonly string[];
  /** This manager's advertised `host:port`. */
  readonly address: string;
}

export interface RaftNodeOptions extends Pick<Context, "clock" | "entropy" | "log"> {
  /** Keys that begin with "raft/" are reserved for raft. The caller closes the storage. */
  readonly storage: Storage;
  readonly dialer: Dialer;
  readonly stateMachine: StateMachine;
  /** Applies while no member is Docker's. */
  readonly timing?: RaftTiming;
  /** Tells if a node runs Docker's manager, for members that have not answered this one yet. */
  readonly isDockerNode?: (nodeId: string) => boolean;
  /** This member's `host:port`. If set, members keep their addresses in the group up to date. */
  readonly address?: string;
  /** Raises the election timeout to the largest multiple that does not exceed the result. */
  readonly minElectionMs?: () => number;
  readonly limits?: Partial<RaftLimits>;
  /** Extra manager addresses (`host:port`) to query while this member has no leader. */
  readonly managers?: () => readonly string[];
  readonly epochs?: Partial<EpochOptions>;
}
