import type { Labels } from "../../../model/labels/schema/label.ts";
import type { Lineage } from "./lineage.ts";

/** The facts that a pool's layout does not show. A pool of release 0.4 gets them with its next round. */
export interface CopyMark {
  /** The cluster that used the pool last, or "". */
  readonly clusterId: string;
  /** Volumes that another copy has replaced. */
  readonly supersededNames: readonly string[];
  /** The lineage, under its stored name. Undefined until the pool has been a home under this release. */
  readonly history: Lineage | undefined;
  /** What the latest check could not read, or "". */
  readonly damage: string;
  /** The file system's count of failed reads after that check. */
  readonly errorCount: number;
  /** True from a promotion until just before the first task starts. */
  readonly isUnused: boolean;
  /** The size that the user has set for the pool of a home, or 0. */
  readonly minBytes: number;
}

export const NO_MARK: CopyMark = {
  clusterId: "",
  supersededNames: [],
  history: undefined,
  damage: "",
  errorCount: 0,
  isUnused: false,
  minBytes: 0,
};

export interface CopiedVolume {
  readonly name: string;
  /** Another node may have written them. */
  readonly labels: Labels;
  readonly isSuperseded: boolean;
}

/** A pool as its own disk describes it, without an engine or a cluster. */
export interface Copy extends Pick<CopyMark, "clusterId" | "damage"> {
  readonly poolId: string;
  readonly role: "home" | "standby" | "superseded";
  /** Sorted. Empty until a standby's first copy is complete. */
  readonly volumes: readonly CopiedVolume[];
  /** The newest snapshot that it has taken or received, or "". */
  readonly snapshot: string;
  /** It has every write from before this time, by the leader's clock, or 0. A home may have later ones. */
  readonly copiedMs: number;
}
