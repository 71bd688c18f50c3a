/** A released `ClusterView` has no clusters, and cannot list its nodes. */
import type { explainSilence } from "../../src/manager/orchestrator/explain/explain-waits.ts";
import type { patienceOf } from "../../src/manager/orchestrator/restart.ts";
import { makeNode } from "../../src/model/generated/types.ts";
import { mapArguments, withDefaults, withMembers } from "../wrap.ts";

const NO_CLUSTERS = { clusters: { all: () => [] } };
/** Without another node, every task would count as pinned. */
const ANOTHER_NODE = { all: () => [makeNode()] };

export function wrapPatienceOf(current: typeof patienceOf): typeof patienceOf {
  return mapArguments(current, (view, task) => [withDefaults(view, NO_CLUSTERS), task]);
}

export function wrapExplainSilence(current: typeof explainSilence): typeof explainSilence {
  return mapArguments(current, (view, task) => [
    withMembers(view, { nodes: withDefaults(view.nodes, ANOTHER_NODE) }),
    task,
  ]);
}
