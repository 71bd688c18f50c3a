import { listNames } from "../../../base/text.ts";
import { FEATURES, hasFeature } from "../../../model/node/features.ts";
import { displayName } from "../../../model/node/node-name.ts";
import { SET_ALERTS, hasLocalWebhook } from "../../../model/status/alert-targets.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

export interface AlertFacts {
  readonly hasUrl: boolean;
  readonly hasFailed: boolean;
}

export function alertRisks(
  view: RiskView,
  { hasUrl, hasFailed }: AlertFacts,
): readonly FoundRisk[] {
  const found = hasUrl ? (hasFailed ? UNDELIVERED : undefined) : missingUrl(view);
  return found ? [found] : [];
}

/** Omits the error, because viewers read this and it names the receiver. */
const UNDELIVERED: FoundRisk = {
  key: "undelivered-alerts",
  title: "The latest alert did not arrive",
  detail: "You may not be told of the next problem either.",
  advice: "To see the cause, and try again:",
  command: "skein swarm alerts test",
};

function missingUrl({ tx, managers }: RiskView): FoundRisk | undefined {
  const nodes = managers.flatMap(({ nodeId }) => tx.nodes.get(nodeId) ?? []);
  // An older manager does not report its webhook, and blocks the command.
  if (!nodes.every((node) => hasFeature(node, FEATURES.alerts))) return undefined;
  const silent = nodes
    .filter((node) => !hasLocalWebhook(node))
    .map(displayName)
    .sort();
  if (silent.length === 0) return undefined;
  return {
    key: "alerts",
    title: "Problems would send no alert",
    detail:
      silent.length === nodes.length
        ? "A failover or a failed backup would go unnoticed."
        : `Only the leader posts, and board-webhook is missing on ${listNames(silent)}.`,
    advice: "Accept this risk if Prometheus alerts you. To post problems to a chat:",
    command: SET_ALERTS,
  };
}
