import type { CopyMark } from "../../src/features/standby/core/copy.ts";
import type { SimPoints } from "./points.ts";
import type { SimSnapshots } from "./snapshots.ts";

/** What one pool keeps on its disk. */
export interface SimPool extends SimSnapshots {
  hasVolumes: boolean;
  /** Absent in a pool of release 0.4. */
  mark?: CopyMark;
  /** The name of a file that cannot be read. */
  rot?: string;
  /** No difference from these snapshots can be sent. */
  unsendableBases?: readonly string[];
  points?: SimPoints;
}

/** The calls of `Pools` that need the engine. */
export type EngineCalls =
  | "rewinds"
  | "promote"
  | "demote"
  | "setAside"
  | "expect"
  | "adopt"
  | "expectNew"
  | "adoptNew"
  | "replace"
  | "dropIfEmpty";
