import { OperationalError } from "../../base/errors.ts";
import {
  NodeRole,
  type Node,
  type NodeSpec,
  type ServiceSpec,
} from "../../model/generated/types.ts";
import {
  describeUse,
  gateRefusal,
  gatedNode,
  gatesFor,
  type Gate,
} from "../../model/node/feature-gate.ts";
import { storedFeatureUses } from "../../model/node/stored-feature-uses.ts";
import { hasFeature } from "../../model/node/features.ts";
import { hasHoldLabel } from "../../model/node/hold.ts";
import { isPilot } from "../../model/node/leadership.ts";
import type { ReadTx } from "../store/store.ts";
import { precondition } from "./refuse.ts";

/** `stored` is the spec before an update. */
export function checkFeatures(
  tx: ReadTx,
  spec: ServiceSpec | undefined,
  stored?: ServiceSpec,
): void {
  checkGates(tx, gatesFor(spec, stored));
}

export function checkGates(tx: ReadTx, gates: readonly Gate[]): void {
  for (const gate of gates) {
    const refusal = gateRefusal(gate, tx.nodes.all().map(gatedNode));
    if (refusal !== undefined) precondition(refusal);
  }
}

/** A node that has not described itself is checked later, when it joins the raft group. */
export function checkPromotion(tx: ReadTx, node: Node, spec: NodeSpec): void {
  const isPromotion =
    spec.desiredRole === NodeRole.MANAGER && node.spec.desiredRole !== NodeRole.MANAGER;
  const refusal = isPromotion && node.description?.engine ? featureRefusal(tx, node) : undefined;
  if (refusal !== undefined) precondition(refusal);
}

/**
 * Returns the reason why the node must not join the raft group. Throws `unavailable`, which makes
 * the node ask again, until its agent has announced its features.
 */
export function managerRefusal(tx: ReadTx, node: Node): string | undefined {
  // The plan of a takeover or hand-back has checked the features. Its pilot has no agent to announce
  // any, and its host must be able to return, with either program.
  return isPilot(node) || hasHoldLabel(node) ? undefined : featureRefusal(tx, node);
}

function featureRefusal(tx: ReadTx, node: Node): string | undefined {
  const use = storedFeatureUses(tx).find(({ gate }) => !hasFeature(node, gate.feature));
  if (!use) return undefined;
  if (!node.description?.engine) {
    throw new OperationalError("unavailable", `Node ${node.id} has not announced its features yet`);
  }
  return (
    `${node.description.hostname} cannot become a manager: it does not support ${describeUse(use)}. ` +
    `Run ${use.gate.feature.requirement} on it first`
  );
}
