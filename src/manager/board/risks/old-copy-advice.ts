import { nodeName } from "../../orchestrator/explain/cluster-view.ts";
import { mayLackPages } from "../../volumes/core/copy-faults.ts";
import { standbyRecordOf } from "../../volumes/core/standby.ts";
import { STANDBYS } from "../../volumes/volume-records.ts";
import type { FoundRisk, RiskView } from "./risk-view.ts";

/** Every standby has this for a while after an upgrade, so it is no open risk. */
export function oldCopyAdvice({ tx, volumes }: RiskView): readonly FoundRisk[] {
  return STANDBYS.keys(tx).flatMap((id) => {
    const [name = ""] = STANDBYS.get(tx, id)?.names ?? [];
    const record = standbyRecordOf(volumes, name);
    const home = tx.nodes.get(volumes.homes.get(name)?.nodeId ?? "");
    if (record?.id !== id || !mayLackPages(record, home)) return [];
    const host = nodeName(tx, record.nodeId);
    return {
      key: `old-copy:${name}`,
      title: `The copy of ${record.names.join(", ")} on ${host} is from 0.4.0`,
      detail: "It can lack pages that a program wrote with direct I/O, as MySQL and MariaDB do.",
      advice: `Skein replaces it once no node has come or gone for 10 minutes. If this stays, make room on ${host} for a second copy.`,
    };
  });
}
