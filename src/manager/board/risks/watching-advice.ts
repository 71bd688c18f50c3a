import { LABELS } from "../../../model/labels/table.ts";
import { FEATURES, managersHave } from "../../../model/node/features.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

const PING: FoundRisk = {
  key: "ping",
  title: "A dead cluster would send no alert",
  detail: "Only the managers post, so nothing reports that they are all off or offline.",
  advice: "Accept this if a monitor checks your site. To ping a monitor that expects it:",
  command: "skein swarm alerts set --ping URL",
};

const KEPT_LOGS: FoundRisk = {
  key: "kept-logs",
  title: "Logs are lost with their task or node",
  detail: "After a failure, the output that explains it may be gone.",
  advice: "To keep it on the managers, unencrypted:",
  command: "skein swarm update --keep-logs 7d",
};

/** Advises the settings that must be made before a failure. An older manager blocks their commands. */
export function watchingAdvice({ tx }: RiskView, hasPing: boolean): readonly FoundRisk[] {
  const nodes = tx.nodes.all();
  const keepsLogs = LABELS.keepLogs.isSet(tx.clusters.all()[0]?.spec.annotations.labels);
  return [
    ...(!hasPing && managersHave(nodes, FEATURES.alerts) ? [PING] : []),
    ...(!keepsLogs && managersHave(nodes, FEATURES.keptLogs) ? [KEPT_LOGS] : []),
  ];
}
