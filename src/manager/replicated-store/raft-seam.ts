/** The subset of `RaftNode` that the store uses. */
export interface Proposer {
  /**
   * Appends an entry and resolves with its index once it is committed and applied locally. Rejects
   * with `unavailable` on a non-leader, and with `aborted` or `cancelled` if the outcome is
   * unknown. `local` is passed back to `apply`.
   */
  propose(data: Uint8Array, local: unknown, signal: AbortSignal): Promise<number>;
  /** True while a new leader has unapplied entries from earlier terms. */
  readonly catchingUp?: boolean;
}

/** Raft's member list. It is saved in snapshots but is opaque to the store. */
export interface RaftMembership {
  readonly members: readonly {
    readonly raftId: bigint;
    readonly nodeId: string;
    readonly address: string;
  }[];
  readonly removed: readonly bigint[];
}
