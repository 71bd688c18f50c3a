import type { Counter } from "../base/object/counter.ts";
import type { Task } from "../model/generated/types.ts";
import type { NodeInfo } from "./node-info.ts";
import type { WaitReason } from "../model/status/stored-texts.ts";

/** One requirement of a task, prepared once and evaluated for each node. */
export interface Check {
  readonly reason?: WaitReason;
  admits(node: NodeInfo): boolean;
  /** Returns Swarm's rejection message. Tools match on its text. */
  explain(nodeCount: number): string;
  /** Returns additional detail about the rejected nodes, such as the amount of missing memory. */
  detail?(nodes: readonly NodeInfo[]): string | undefined;
  /** True if placing a task on a node can change the result of `admits` for that node. */
  readonly changesWithTasks: boolean;
}

/** Creates the check for a task. Returns undefined if the filter does not apply. */
export type Filter = (task: Task) => Check | undefined;

/** Limits one task to some nodes, for a reason that its spec alone does not give. */
export interface Restriction {
  readonly admits: (nodeId: string) => boolean;
  /** Returns the task's error. `unfit` says why the admitted nodes fail the filters. */
  readonly explain: (unfit: string) => string;
  /** Counts the task's peers by the id of the node that has their data. It scans all volumes. */
  readonly peerHomes?: (() => Counter) | undefined;
  /** Orders the ids of all nodes, the best first. It decides among those with equally many peers. */
  readonly preference?: () => readonly string[];
}
