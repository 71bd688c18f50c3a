/** A pool on this host's disk. */
export interface LocalCopy {
  readonly poolId: string;
  readonly path: string;
  readonly clusterId: string;
  /** "home", "standby" or "superseded". Empty if the pool cannot be read. */
  readonly role: string;
  readonly volumes: readonly string[];
  /** The engine's volumes whose files are in the pool. */
  readonly bound: readonly string[];
  /** The copy has every write from before this time. 0 without a snapshot. */
  readonly copiedMs: number;
  readonly problem: string;
}

/** The state of the latest attempt to turn the volumes in pools into plain ones. */
export interface Release {
  /** The volume that is being copied, or "". */
  readonly volume: string;
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly released: readonly string[];
  /** Sentences about the paths of converted volumes. */
  readonly notes: readonly string[];
  /** For each pool that still has volumes: the cause, and the ways out. */
  readonly problems: readonly string[];
}

export const NO_RELEASE: Release = {
  volume: "",
  doneBytes: 0,
  totalBytes: 0,
  released: [],
  notes: [],
  problems: [],
};

export const NO_COPY: LocalCopy = {
  poolId: "",
  path: "",
  clusterId: "",
  role: "",
  volumes: [],
  bound: [],
  copiedMs: 0,
  problem: "",
};
