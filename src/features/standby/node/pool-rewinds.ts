export interface PointSource {
  readonly poolId: string;
  readonly pointId: string;
}

export interface Exchange {
  readonly name: string;
  /** The new volume that gets the present files. */
  readonly kept: string;
}

/** The uses of a host's points. Implemented with Btrfs, and in the simulator. */
export interface PoolRewinds {
  measure(source: PointSource, name: string, signal: AbortSignal): Promise<number>;
  /** Streams a volume of the point as a tar archive. */
  read(source: PointSource, name: string, signal: AbortSignal): AsyncIterable<Uint8Array>;
  /** Does the slow part of a rewind while the volumes are in use, and changes none. The host discards an unused result. */
  prepare(source: PointSource, names: readonly string[], signal: AbortSignal): Promise<void>;
  /** Completes or discards an interrupted rewind. */
  settle(poolId: string, signal: AbortSignal): Promise<void>;
  /**
   * Gives all volumes the point's files and returns "", or changes none and returns the reason. They keep
   * their identities. After an exception, only `settle` decides which of the two has happened.
   */
  rewind(source: PointSource, exchanges: readonly Exchange[], signal: AbortSignal): Promise<string>;
}
