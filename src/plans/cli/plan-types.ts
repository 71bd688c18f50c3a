import type { NodeSpec } from "../../cli/engine-api/node.ts";
import type { ServiceSpec } from "../../cli/engine-api/service.ts";

export interface PlannedService {
  readonly Action: "create" | "update" | "rollback" | "promote" | "run";
  readonly Replace?: boolean;
  readonly DependsOn?: readonly string[];
  readonly Revision?: number;
  readonly ID?: string;
  readonly Spec?: ServiceSpec;
}

export interface PlannedNode {
  readonly ID: string;
  /** Absent for a removal. */
  readonly Spec?: NodeSpec;
  readonly Force?: boolean;
}

/** The objects of a stack that change before its services do. */
export interface StackChanges {
  readonly RemovedServiceIDs: readonly string[];
  readonly Networks?: readonly object[];
  readonly Secrets?: readonly object[];
  readonly Configs?: readonly object[];
}

export interface PlannedMove {
  readonly Name: string;
  readonly Node?: string | undefined;
  readonly Replace?: boolean | undefined;
}

export interface Changes {
  readonly Cluster?: { readonly Labels: Readonly<Record<string, string>> };
  readonly Volumes?: readonly PlannedMove[];
  readonly Nodes?: readonly PlannedNode[];
  readonly Stack?: StackChanges;
  readonly Services?: readonly PlannedService[];
}

export interface FieldChange {
  readonly Name: string;
  readonly Before: string;
  readonly After: string;
}

export interface ObjectChange {
  readonly Kind: string;
  readonly Name: string;
  readonly Action: string;
  readonly Fields?: readonly FieldChange[];
}

export interface TaskChange {
  readonly Name: string;
  /** Defaults to "replace". */
  readonly Action?: string;
  readonly From?: string;
  readonly To?: string;
  /** Present if the new task would wait. */
  readonly Reason?: string;
}

export interface Plan {
  readonly Objects: readonly ObjectChange[];
  readonly Tasks: readonly TaskChange[];
  readonly Notes: readonly string[];
}

export interface Revision {
  readonly Number: number;
  readonly CreatedAt?: string;
  readonly Author?: string;
  readonly Cause?: string;
  readonly Missing?: readonly string[];
  readonly Fields: readonly FieldChange[];
}
