import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { mayLackPages } from "../../volumes/core/copy-faults.ts";
import { standbyRecordOf, standbyStatuses } from "../../volumes/core/standby.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

/** Every standby has this for a while after an upgrade, so it is no open risk. */
export function oldCopyAdvice({ tx, volumes }: RiskView): readonly FoundRisk[] {
  return [...standbyStatuses(volumes).keys()].flatMap((name) => {
    const record = standbyRecordOf(volumes, name);
    const home = tx.nodes.get(volumes.homes.get(name)?.nodeId ?? "");
    if (!record?.names.includes(name) || !mayLackPages(record, home)) return [];
    const host = nodeName(tx, record.nodeId);
    return {
      key: `old-copy:${name}`,
      title: `The copy of ${record.names.join(", ")} on ${host} is from 0.4.0`,
      detail: "It can lack pages that a program wrote with direct I/O, as MySQL and MariaDB do.",
      advice: `Skein replaces it once no node has come or gone for 10 minutes. If this stays, make room on ${host} for a second copy.`,
    };
  });
}
