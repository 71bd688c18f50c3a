import type { NodeSpec } from "../engine-api/node.ts";
import type { ServiceSpec } from "../engine-api/service.ts";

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
