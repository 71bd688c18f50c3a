import { architectureOf, differInArchitecture } from "../../../model/node/architecture.ts";
import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { standbyRecordOf } from "../../volumes/core/standby.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

export function architectureRisks({ tx, volumes }: RiskView): readonly FoundRisk[] {
  return volumes.homes.all().flatMap(({ name, nodeId }) => {
    const record = standbyRecordOf(volumes, name);
    if (!record?.names.includes(name)) return [];
    const home = tx.nodes.get(nodeId);
    const standby = tx.nodes.get(record.nodeId);
    if (!differInArchitecture(home, standby)) return [];
    const own = architectureOf(home);
    return {
      key: `architecture:${name}`,
      title: `The standby of ${name} has another architecture`,
      detail: `${nodeName(tx, nodeId)} is ${own}, and ${nodeName(tx, record.nodeId)} is ${architectureOf(standby)}. After a failover, a database can misread its indexes and miss rows.`,
      advice: `Provide a second ${own} node, and give the services the constraint "node.platform.arch==${own}". Accept this risk if the files are portable.`,
    };
  });
}
