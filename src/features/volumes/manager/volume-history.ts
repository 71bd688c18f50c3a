import type { Node, Point } from "../../../model/generated/types.ts";
import type { Labels } from "../../../model/labels/schema/label.ts";
import type { CommandCall } from "./command-call.ts";

export interface VolumePoint {
  readonly name: string;
  readonly point: Point;
}

export interface PointCopy extends VolumePoint {
  readonly newName: string;
  readonly labels: Labels;
  /** If empty, the leader chooses. */
  readonly nodeId: string;
}

export interface RewindPlan {
  readonly node: Node;
  /** The services that will restart. */
  readonly services: readonly string[];
}

export interface CopyPlan {
  readonly node: Node;
  readonly bytes: number;
  readonly run: (onBytes: (doneBytes: number) => void) => Promise<void>;
}

/** The points of pooled volumes, as restores use them. src/features/standby implements it. */
export interface VolumeHistory {
  /** Oldest first. */
  list(call: CommandCall, name: string): Promise<readonly Point[]>;
  /** Throws if `rewind` would be refused. */
  planRewind(call: CommandCall, target: VolumePoint): RewindPlan;
  /** Shortens the stop of a following `rewind`, and changes no volume. Throws like `planRewind`. */
  prepareRewind(call: CommandCall, targets: readonly VolumePoint[]): Promise<void>;
  /** Takes a point of stopped volumes, if it can. `rewind` does so itself. */
  keepBeforeRestore(call: CommandCall, names: readonly string[]): Promise<void>;
  /** Returns the volumes with the replaced data, by name. Once begun, it continues without the caller. */
  rewind(call: CommandCall, targets: readonly VolumePoint[]): Promise<Record<string, string>>;
  planCopy(call: CommandCall, copy: PointCopy): Promise<CopyPlan>;
}

export type OpenHistory = () => Promise<VolumeHistory>;
