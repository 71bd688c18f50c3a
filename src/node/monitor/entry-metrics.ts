import { readEntryStatus } from "../../manager/control-api/services/entry.ts";
import { storedEntryList } from "../../manager/replicated-store/records/entry-records.ts";
import type { ReadTx } from "../../manager/store/store.ts";
import { gauge, type MetricFamily, type Sample } from "../../system/metrics.ts";

/** Has no series while no job uses the entry list. */
export function entryMetrics(tx: ReadTx, limit: number): readonly MetricFamily[] {
  // The time decides only how long a reboot waits.
  const status = storedEntryList(tx) && readEntryStatus(tx, 0);
  return [
    gauge(
      "skein_entry_nodes",
      "Nodes on the entry list.",
      status ? [[{}, status.nodes.filter(({ isListed }) => isListed).length]] : [],
    ),
    gauge(
      "skein_entry_outdated",
      "1 if the job has not applied the present entry addresses.",
      (status?.jobs ?? [])
        .slice(0, limit)
        .map(({ name, isApplied }): Sample => [{ service: name }, Number(!isApplied)]),
    ),
  ];
}
