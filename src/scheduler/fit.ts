import type { Task } from "../model/generated/types.ts";
import type { Check } from "./filter.ts";
import { FILTERS } from "./filters.ts";
import type { NodeInfo } from "./node-info.ts";
import type { WaitReason } from "../model/status/stored-texts.ts";

export function checksOf(task: Task): readonly Check[] {
  return FILTERS.flatMap((filter) => filter(task) ?? []);
}

export function admitsAll(checks: readonly Check[], node: NodeInfo): boolean {
  for (const check of checks) {
    if (!check.admits(node)) return false;
  }
  return true;
}

/** Reason why a task cannot be scheduled. */
export interface Explanation {
  /** Swarm's message, such as `insufficient resources on 3 nodes; missing plugin on 1 node`. */
  readonly text: string;
  /** Detail added by Skein, such as `worker2 lacks 512 MiB of memory`. */
  readonly detail: string;
  /** From the last check that failed: it rejected the nodes that came closest. */
  readonly reason: WaitReason;
}

/** Groups nodes by their first failed check and lists the reasons, most frequent first. */
export function explain(checks: readonly Check[], nodes: readonly NodeInfo[]): Explanation {
  const rejected = checks.map((check) => ({ check, nodes: [] as NodeInfo[] }));
  for (const node of nodes) {
    rejected.find(({ check }) => !check.admits(node))?.nodes.push(node);
  }
  const failed = rejected.filter((one) => one.nodes.length > 0);
  const reason = failed.flatMap(({ check }) => check.reason ?? []).at(-1) ?? "no_node";
  failed.sort((left, right) => right.nodes.length - left.nodes.length);
  return {
    reason,
    text: failed.map((one) => one.check.explain(one.nodes.length)).join("; "),
    detail: failed.flatMap((one) => one.check.detail?.(one.nodes) ?? []).join("; "),
  };
}

/** Formats the status error of an unschedulable task. */
export function noSuitableNode({ text, detail }: Explanation): string {
  if (text === "") return "no suitable node";
  return detail === "" ? `no suitable node (${text})` : `no suitable node (${text}): ${detail}`;
}
